package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// restate gives a pushed edit the state that follows from what is known of it.
func (l *Ledger) restate(r *Record, now time.Time) {
	if !r.Pushed() {
		return
	}
	state := cmp.Or(r.end, r.fate(), editstate.Of(r.Commit))
	if state == v1alpha1.EditCommitted && l.settings.RunsOnlyIfNeeded() && r.Commit.Live && r.Commit.Review == nil && !r.debt.given {
		state = v1alpha1.EditNotDeployed
	}
	l.set(r, state, now)
}

func (l *Ledger) commit(r *Record, o Outcome) {
	r.Commit, r.PushedAt = o.Commit, o.At
	if !r.Initial {
		r.Commit.ID = string(r.ID)
	}
	l.arrivals++
	l.restate(r, o.At)
	l.takeUndo(r, o)
	l.followUndo(r, o.At)
	if r.Commit.Note != "" {
		l.news = append(l.news, *r)
	}
}

// NotePullRequests notes what has become of the edits in review. p is nil if the target has no pull requests. If outdated, p may lack
// the newest edits.
func (l *Ledger) NotePullRequests(p *pullrequest.State, outdated bool, now time.Time) {
	var followed []*Record
	for _, r := range l.records {
		if r.Pushed() && r.Commit.InReview() {
			r.Commit.Review, followed = new(reviewOf(r.Commit, p, outdated)), append(followed, r)
		}
	}
	l.reviews = p != nil
	if p != nil && p.Tip != "" {
		l.followFields(followed, p, outdated, now)
	}
	for _, r := range followed {
		if r.Commit.Review.State == v1alpha1.ReviewMerged {
			l.applied = "" // the apply may have come before the host's answer
			l.arrivals++
			if lacks(p.EndOf(r.Commit.Review.Branch), r.Commit) {
				r.end = cmp.Or(r.end, v1alpha1.EditNotMerged)
			}
		}
		l.restate(r, now)
		l.followUndo(r, now)
	}
	if p == nil {
		return
	}
	known := slices.IndexFunc(p.Ended, func(e pullrequest.Ended) bool { return e.Branch == l.ended })
	for _, ended := range p.Ended[known+1:] {
		l.ended = ended.Branch
		l.addLost(ended)
	}
}

// addLost records the edits that a request has not brought. After a restart, only the review branch has their values.
func (l *Ledger) addLost(ended pullrequest.Ended) {
	if WasSuperseded(ended.PullRequest) {
		return
	}
	for _, o := range ended.Lost {
		lost := Edit{Intent: writeback.Intent{Object: object.Referred(o.Object), Changes: o.Sum.Changes}}
		r := l.add(lost)
		r.debt.fields = fieldsOf(lost.Intent, false)
		l.set(r, v1alpha1.EditNotMerged, ended.Since.Time)
	}
}

func reviewOf(edit v1alpha1.CommittedEdit, p *pullrequest.State, outdated bool) v1alpha1.EditReview {
	r := *edit.Review
	if p == nil {
		r.State = v1alpha1.ReviewObsolete
		return r
	}
	hasEdit := func(c pullrequest.Commit) bool {
		return c.Hash == edit.Commit || IsNamedIn(edit, c.Message)
	}
	if ended := p.EndOf(r.Branch); ended != nil && slices.ContainsFunc(ended.Carried, hasEdit) {
		r.Branch = ended.CarriedTo
	}
	switch open, ended := p.On(r.Branch), p.EndOf(r.Branch); {
	case p.Tip == "", r.Branch == p.Next && outdated: // the branch is not read yet
	case open != nil:
		r.URL = open.URL
		if !outdated && len(open.Edited) > 0 && !open.Has(edit.Document()) {
			r.State = v1alpha1.ReviewObsolete
		}
	case ended != nil:
		r.State, r.URL = ended.State, ended.URL
		partlyMerged := ended.Message != "" && int(ended.ObjectCount) == len(ended.Objects) && !lacks(ended, edit) // the host has not said how the request ended
		if r.State == v1alpha1.ReviewMerged || partlyMerged {
			r.State, r.MergedIn = v1alpha1.ReviewMerged, ended.Commit
		}
	default:
		r.State = v1alpha1.ReviewObsolete
	}
	return r
}

// lacks reports whether a request has ended without bringing an edit to the branch.
func lacks(ended *pullrequest.Ended, e v1alpha1.CommittedEdit) bool {
	return isAmong(e, ended.Objects)
}

// CommitOnBranch returns the commit by which the target's branch has an edit, or "" if no merge has brought it there.
func CommitOnBranch(edit v1alpha1.CommittedEdit) string {
	switch {
	case edit.State == v1alpha1.EditNotMerged:
		return ""
	case edit.Review != nil:
		return edit.Review.MergedIn
	}
	return edit.Commit
}

// MayOverlap reports whether a change of a document may concern an edit, by the names of their fields.
func MayOverlap(e v1alpha1.CommittedEdit, document v1alpha1.ObjectReference, changed v1alpha1.ChangedFields) bool {
	edited := e.ChangedFields()
	if e.Helm != nil {
		edited = v1alpha1.ChangedFields{Fields: []string{"data"}} // a ConfigMap has all values in one text
		for _, name := range e.Helm.Values {
			edited.Fields = append(edited.Fields, "spec.values."+name, "values."+name)
		}
	}
	return object.MayOverlap(edited, changed) && render.SameObject(e.Document(), document)
}

// CommitPart identifies the edits of one object in one commit.
type CommitPart struct {
	Commit string
	Object v1alpha1.ObjectReference
}

// CommitPartOf returns the Part of an edit.
func CommitPartOf(e v1alpha1.CommittedEdit) CommitPart { return CommitPart{e.Commit, e.Object} }

func (l *Ledger) recordsOf(e v1alpha1.CommittedEdit) []*Record {
	return slices.DeleteFunc(slices.Clone(l.byObject[e.Object]), func(r *Record) bool { return r.Commit.Commit != e.Commit })
}

// Scan is what the commits of the branch say. Its lists are as in a status.
type Scan struct {
	Tip       string // up to which the branch was read; "": not since the start
	Committed []v1alpha1.CommittedEdit
	Changes   []v1alpha1.PushedChange
	Reverted  map[CommitPart]bool // false: a later push has brought the edit back
}

// Arrivals counts the edits that have reached the branch. A Scan is due after each.
func (l *Ledger) Arrivals() int { return l.arrivals }

// NoteScan notes which edits the branch has lost or reverted.
func (l *Ledger) NoteScan(scan Scan, now time.Time) {
	for _, e := range slices.Backward(scan.Committed) {
		for _, r := range l.recordsOf(e) {
			was := r.view()
			r.Commit.Changed, r.Commit.Undoes, r.Commit.Rewritten, r.Commit.DroppedAt = e.Changed, e.Undoes, e.Rewritten, e.DroppedAt
			switch reverted, known := scan.Reverted[CommitPartOf(e)]; {
			case reverted:
				r.end = cmp.Or(r.end, v1alpha1.EditReverted)
			case known && r.end == v1alpha1.EditReverted:
				r.end = ""
			}
			r.rebasedIn = ""
			if e.Rewritten && r.Commit.AppliedWith == "" {
				r.rebasedIn, l.applied = scan.Tip, ""
			}
			l.restate(r, now)
			if r.State != was.State || e.Undoes != was.Undoes {
				l.followUndo(r, now)
			}
		}
	}
}

// awaitedIn returns the commit whose apply the edit waits for, or "".
func (r *Record) awaitedIn() string {
	if r.Commit.AppliedWith != "" || r.awaitsUpgrade() || r.Commit.DroppedAt != nil {
		return ""
	}
	return cmp.Or(r.rebasedIn, r.sparedIn, CommitOnBranch(r.view()))
}

// Unapplied returns the commits with edits that an apply may still bring, and the applied commit that lacks them all, or "".
func (l *Ledger) Unapplied() (commits map[string]bool, lacking string) {
	commits = map[string]bool{}
	for _, r := range l.records {
		commits[r.awaitedIn()] = true
	}
	delete(commits, "")
	return commits, l.applied
}

// NoteApply notes a newly applied commit. sought are from Unapplied, and found are in its history. An apply only gives values to
// helm-controller, so an edit of an object of a HelmRelease is applied when its release is deployed. spared are the objects
// that the run has skipped.
func (l *Ledger) NoteApply(commit string, sought, found map[string]bool, now time.Time, spared ...v1alpha1.ObjectReference) {
	l.applied = commit
	for _, r := range l.records {
		switch {
		case r.awaitedIn() != "" && !sought[r.awaitedIn()]: // it has reached the branch meanwhile
			l.applied = ""
		case !found[r.awaitedIn()]:
			continue
		case l.settings.RunsOnlyIfNeeded() && slices.Contains(spared, r.Commit.Document()):
			r.sparedIn, l.applied = commit, ""
		case r.Commit.Helm.OfHelmRelease():
			r.Commit.Helm = r.Commit.Helm.DeepCopy()
			r.Commit.Helm.AppliedWith = commit
		default:
			r.Commit.AppliedWith = commit
		}
		l.restate(r, now)
	}
}

// Upgrade is what has become of the values that a HelmRelease has now. The zero Upgrade has not ended.
type Upgrade struct {
	Deployed   bool
	Failed     bool
	RolledBack bool   // after it has failed
	Remedy     string // of capture.RemedyFor
}

// failures are the values of HelmEdit.Failure.
const (
	failed     = "has failed"
	rolledBack = "has failed, and was rolled back"
)

// awaitsUpgrade reports whether helm-controller has the values of an edit, and has not deployed them.
func (r *Record) awaitsUpgrade() bool {
	return r.Commit.Helm != nil && r.Commit.Helm.AppliedWith != "" && r.Commit.AppliedWith == ""
}

// Upgrading returns the edits whose releases are to be read. Call TakeUpgrade with the result for each.
func (l *Ledger) Upgrading() []v1alpha1.CommittedEdit { return views(l.parts((*Record).awaitsUpgrade)) }

// NoteUpgrade notes what has become of the upgrade for an edit, and reports whether that is new.
func (l *Ledger) NoteUpgrade(e v1alpha1.CommittedEdit, u Upgrade, now time.Time) (isNew bool) {
	for _, r := range l.recordsOf(e) {
		if !r.awaitsUpgrade() {
			continue
		}
		helm := *r.Commit.Helm
		switch {
		case u.Deployed:
			r.Commit.AppliedWith, helm.Failure = helm.AppliedWith, ""
		case u.RolledBack && helm.Failure != rolledBack:
			helm.Failure = rolledBack
		case u.Failed && helm.Failure == "":
			helm.Failure = failed
		case u.Failed && helm.Remedy != u.Remedy:
		default:
			continue
		}
		helm.Remedy = u.Remedy
		r.Commit.Helm, isNew = &helm, true
		l.restate(r, now)
		if helm.Failure != "" {
			l.news = append(l.news, *r)
		}
	}
	return isNew
}
