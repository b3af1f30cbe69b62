package target

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger/bookmark"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// WorldObserved brings the state of the branch and of the watches. The shell sends it when the target has news.
type WorldObserved struct{ World World }

func (e WorldObserved) fold(s *State) {
	w := e.World
	s.tellRejection(w.Branch)
	s.tellNews(w.Branch)
	s.followStays(w)
	s.tellOverwrites()
	s.tellJournal(w.Branch)
	s.beginComparison(w)
	s.confirmDeletions(w)
	s.checkApply(w)
}

// tellNews turns the news of the ledger into Events.
func (s *State) tellNews(b Branch) {
	var dropped []v1alpha1.CommittedEdit
	for _, r := range s.Ledger.DrainNews() {
		switch {
		case r.IsWatched():
			s.tell(editWatched(r))
		case r.State == v1alpha1.EditRefused && len(s.out.Refused) == ledger.MaxRecords:
			s.out.Unreported++
		case r.State == v1alpha1.EditRefused && r.Refusal.Yielded:
			s.out.Refused = append(s.out.Refused, r)
			s.tellYielded(r)
		case r.State == v1alpha1.EditRefused:
			s.out.Refused = append(s.out.Refused, r)
			s.missRefused(r)
			s.tell(s.spec.editRefused(r, s.spec.stayOutlook(r)))
		case r.State == v1alpha1.EditDropped:
			dropped = slices.Insert(dropped, 0, r.Commit)
		case r.Commit.Helm != nil && r.Commit.Helm.Failure != "":
			s.tell(upgradeFailed(r.Commit))
		default:
			s.tell(lineOfBot(r.Intent.Object, r.Commit))
		}
	}
	s.out.Notices = append(s.out.Notices, editsDropped(dropped, b.Name)...)
}

const (
	// readReleasesOftenFor is how long after an apply the HelmReleases are read at each tick.
	readReleasesOftenFor = time.Minute
	readReleasesEvery    = 10 * time.Second // after that time
)

// slowPush is how long a push may take without a status write. Most end sooner, and their commit needs a write anyway.
const slowPush = time.Second

// samples are taken at ticks, so that a stream of edits does not cause a status write for each of them.
type samples struct {
	waiting        []v1alpha1.WaitingEdit
	count          int32
	moreWaiting    int32     // objects that waiting lacks
	pushingSince   time.Time // since when edits wait to be pushed; zero if none does
	pushIsSlow     bool
	refused        bool      // the last Report had refused or temporary edits
	appliedAt      time.Time // when Spec.Applied last changed
	releasesReadAt time.Time
	staysDueAt     time.Time // when a stay next changes by itself; zero if no edit stays
}

// freshWaiting is how many objects a report lists whose edits have waited for less than a minute. Most of those are about to be pushed.
const freshWaiting = 20

// listedWaiting returns the first of the waiting objects, which are sorted from the oldest on.
func listedWaiting(all []v1alpha1.WaitingEdit, now time.Time) []v1alpha1.WaitingEdit {
	n := min(len(all), freshWaiting)
	for n < min(len(all), v1alpha1.MaxWaitingEdits) && now.Sub(all[n].Since.Time) >= time.Minute {
		n++
	}
	return all[:n]
}

// Ticked says that a second has passed.
type Ticked struct{}

func (Ticked) fold(s *State) {
	if !s.stopping {
		s.beginValuesSearch()
	}
	all, count := s.Ledger.Waiting()
	waiting := listedWaiting(all, s.now)
	s.sampled.moreWaiting = int32(len(all) - len(waiting))
	pushIsSlow := !s.sampled.pushingSince.IsZero() && s.now.Sub(s.sampled.pushingSince) >= slowPush
	s.out.News = count != s.sampled.count || !slices.Equal(waiting, s.sampled.waiting) || pushIsSlow != s.sampled.pushIsSlow || s.staysAreDue()
	s.out.News = s.out.News || s.isTakingOver() // nothing else tells that the old GitTarget is ready, or gone
	s.sampled.waiting, s.sampled.count, s.sampled.pushIsSlow = waiting, count, pushIsSlow
	if s.now.Sub(s.sampled.appliedAt) <= readReleasesOftenFor || s.now.Sub(s.sampled.releasesReadAt) >= readReleasesEvery {
		s.Ledger.Prune(s.now, s.spec.Applier.Name != "")
		s.sampled.releasesReadAt, s.out.Upgrading = s.now, s.Ledger.Upgrading()
	}
}

// Report is the one view of a target, for its status and for the requests for applies.
type Report struct {
	Branch // its Busy also counts the edits that wait for their authors, or for their digests

	Watches  bool // the GitTarget has the mode Watch
	Streams  []Stream
	Blind    bool   // gitmirror may miss edits at this moment
	Delays   bool   // a write of the applier is delayed if it would undo a fresh edit
	Unlisted bool   // the hold began without a run, and no comparison has listed the changes from before it
	Unserved bool   // the cluster does not serve a resource in its version
	SlowPush bool   // edits have waited for their push for more than a moment
	PushErr  string // why the repository does not accept the edits
	FetchErr string // why the branch cannot be fetched, if no edit waits
	PathErr  string // why the folder cannot be edited
	ChartErr string // why the values of an edit cannot be found now

	Trail          v1alpha1.EditTrail     // the shell adds changes, files and undeployed objects
	Refused        []v1alpha1.RefusedEdit // refused edits that live objects still have, newest first
	Unwanted       []ledger.Record        // the records of Refused, and of the Dropped and Reverted edits
	Withdrawn      []ledger.Record        // the refused edits that holdfast undo has taken back
	Undeployed     []ledger.Undeployed    // empty unless the trigger needs them
	Rollbacks      []ledger.Undeployed    // the live fields of rollbacks that helm-controller has not deployed
	ShortStays     []ledger.ShortStay     // the fresh edits for which a write was delayed
	Stuck          []ledger.StuckObject   // all edited objects while StuckSince is set
	Unpushed       []v1alpha1.WaitingEdit // the edits that wait now; Trail.Waiting is up to a second behind
	AwaitingValues []string               // the users whose edits wait for their Helm values
	Overridden     []string               // objects and fields of edits that the applier overrides
	Withheld       []string               // new objects that get no file, because they had a secret
	LeftOut        []v1alpha1.LeftOutAccount

	Temporary      []v1alpha1.TemporaryEdit
	TemporaryCount int32

	Uneditable *v1alpha1.Uneditable // the shell sets it; nil: it has not looked yet

	RewoundAt time.Time // when an object last went back to an earlier state, as after a restore of etcd; may be zero

	SourceMismatch bool   // of the Spec
	TakesOver      string // the GitTarget whose records this one still lacks after a move, or ""

	Resuming  bool         // edits from before the start are about to reach the branch worker
	Bookmarks bookmark.Set // to store after the status
}

// blind reports whether gitmirror may miss edits.
func (s *State) blind(w World) bool {
	comparing := s.spec.Compare && s.comparison.phase != compared
	return !w.Watching() || w.Unreachable || s.stopping || comparing || s.isReplaying() || s.isTakingOver()
}

// Report returns the Report. It forgets the refusals from before the start that have ended, and ends temporary edits.
func (s *State) Report(now time.Time, w World) Report {
	r := Report{
		Branch: w.Branch, Streams: w.Streams, Unserved: w.Unserved, Blind: s.blind(w), LeftOut: s.editors.LeftOut,
		Withheld: s.withheldObjects(w), Overridden: s.Ledger.Overridden(), Unwanted: s.LiveRefusals(w),
	}
	r.Resuming, r.Bookmarks = s.Resuming(), s.bookmarks(now)
	r.Unlisted, r.RewoundAt = s.existingIsUnlisted(), s.rewoundAt
	r.SourceMismatch, r.Delays = s.spec.SourceMismatch, s.spec.delaysAllWrites()
	if s.isTakingOver() {
		r.TakesOver = s.AwaitedPredecessor()
	}
	r.SlowPush = s.sampled.pushIsSlow
	r.PushErr, r.FetchErr = w.Branch.errors(now)
	if err := cmp.Or(w.Branch.FolderErr, s.folder.unfit, s.comparison.err); err != nil {
		r.PathErr = err.Error()
	}
	r.AwaitingValues, r.ChartErr = s.awaitingValues()
	if s.Snapshot().InFlight {
		r.Busy, r.StuckSince = true, time.Time{}
	}
	if !r.StuckSince.IsZero() {
		r.Stuck = s.Ledger.Stuck()
	}
	waiting, _ := s.Ledger.Waiting()
	r.Unpushed = waiting[:min(len(waiting), freshWaiting)]
	if len(r.Unpushed) == 0 {
		s.sampled.waiting, s.sampled.count, s.sampled.moreWaiting = nil, 0, 0
	}
	r.Trail = v1alpha1.EditTrail{Waiting: s.sampled.waiting, WaitingCount: s.sampled.count, Committed: s.Ledger.Listed()}
	r.Trail.MoreWaiting, r.Trail.Debugging = s.sampled.moreWaiting, s.Ledger.Debugging()
	r.Rollbacks = undeployedRollbacks(r.Trail.Committed, w.Lookup())
	r.Watches, r.Trail.Watched = s.spec.Watches, s.Ledger.Watched()
	for _, refused := range r.Unwanted {
		entry := refusalForStatus(refused)
		entry.StaysUntil = s.Ledger.StaysUntil(refused)
		r.Refused = append(r.Refused, entry)
	}
	r.Withdrawn = slices.DeleteFunc(ledger.Copies(s.Ledger.In(v1alpha1.EditUndone)), func(edit ledger.Record) bool { return edit.Refusal.Kind == "" })
	r.Trail.Missed = s.listMissed(w, r.Unwanted)
	s.endTemporary(w, now)
	r.Temporary, r.TemporaryCount = s.Ledger.ListTemporary()
	r.Undeployed = s.undeployed(w, r.Unwanted)
	if s.Ledger.AwaitsDigests() {
		r.Busy, r.StuckSince = true, time.Time{}
	}
	r.ShortStays = s.shortStays(w, now)
	s.sampled.refused = len(r.Refused) > 0 || r.TemporaryCount > 0
	r.Unwanted = append(r.Unwanted, ledger.Copies(s.Ledger.In(v1alpha1.EditDropped, v1alpha1.EditReverted))...)
	return r
}

// Files returns the first objects that a target mirrors, and the number of all.
func (t Spec) Files(rendered *render.Snapshot) (_ v1alpha1.FileTable, count int32) {
	var files []v1alpha1.ObjectFile
	for _, o := range rendered.Objects {
		if !t.MirrorsRendered(rendered, o) {
			continue
		}
		count++
		if count <= v1alpha1.MaxFiles {
			files = append(files, v1alpha1.ObjectFile{Object: o.Reference(), File: o.File})
		}
	}
	for _, r := range rendered.Releases {
		if own := r.OwnFile(); own != "" && len(files) < v1alpha1.MaxFiles {
			files = append(files, v1alpha1.ObjectFile{Object: render.ValuesFile(own).Reference(), File: own})
		}
	}
	return v1alpha1.NewFileTable(files...), count
}
