package target

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// FetchPatience is how long fetches may fail before the Report says so.
const FetchPatience = 10 * time.Second

// Branch is what the branch worker says about a target. branch.Snapshot explains the fields.
type Branch struct {
	Tip          string
	Ready        bool // the worker knows the tip and the target, and has pushed what it can of the edits from before the start
	ForeignMoves int
	Proposal     *proposal.State

	Pending   int
	Waiting   []v1alpha1.WaitingEdit
	Pushed    string
	Committed []v1alpha1.CommittedEdit
	Refused   []Refused
	Rejected  *Rejected
	Remedy    string // what to do about Rejected, if its text names a known cause

	Err        error
	ErrSince   time.Time
	FetchFails bool
	Lasting    bool // Err is a missing branch, or a file that is too large
	FolderErr  error
	JournalErr error
}

// Author is the author or committer of a commit, ready for Git: neither field holds a line break or an angle bracket.
type Author struct {
	Name  string
	Email string
	User  string // as the API server knows them; "": this is no user
}

// Rejected says that the server refuses an author's commits. They are kept and pushed again. An edit that package writeback cannot
// write is Refused instead.
type Rejected struct {
	Author Author
	Object object.Identity // the first that waits
	Text   string          // the server's own words

	// OthersPass reports whether the server has accepted another author's commits since.
	OthersPass bool
}

// Unfetchable reports whether fetches have failed for FetchPatience.
func (b Branch) Unfetchable(now time.Time) bool {
	return b.FetchFails && now.Sub(b.ErrSince) >= FetchPatience
}

// errors returns what the failures of a branch mean for the target. A lasting one concerns each target. A failed push concerns
// only the targets that have edits.
func (b Branch) errors(now time.Time) (pushErr, fetchErr string) {
	if b.Rejected != nil {
		pushErr = whyRejected(b)
	}
	switch {
	case b.Err == nil:
	case b.Pending > 0 || b.Lasting:
		pushErr = b.Err.Error()
	case b.Unfetchable(now):
		fetchErr = b.Err.Error()
	}
	return pushErr, fetchErr
}

// told is what the user knows already of the branch.
type told struct {
	rejected     Author  // of the newest rejected commits
	pushedBefore *string // the target's newest commit at that rejection; nil: PushRecovered is not due
	committed    []v1alpha1.CommittedEdit
	journal      bool
}

// tellRejection tells once of each author whose commits the server rejects, and of the end of that.
func (s *State) tellRejection(b Branch) {
	if b.Rejected == nil {
		s.told.rejected = Author{}
	} else if s.told.rejected != b.Rejected.Author {
		s.told.rejected, s.told.pushedBefore = b.Rejected.Author, new(b.Pushed)
		s.tell(pushFailed(b))
	}
	if s.told.pushedBefore != nil && *s.told.pushedBefore != b.Pushed && b.Rejected == nil {
		s.told.pushedBefore = nil
		s.tell(pushRecovered(b.Pushed))
	}
}

// tellBots tells of each newly pushed edit of a line that a bot updates.
func (s *State) tellBots(b Branch) {
	for _, edit := range b.Committed {
		same := func(old v1alpha1.CommittedEdit) bool { return old.Commit == edit.Commit && old.Object == edit.Object }
		if edit.Note == "" || slices.ContainsFunc(s.told.committed, same) {
			continue
		}
		id := object.Referred(edit.Object)
		if i := slices.IndexFunc(s.spec.Resources, func(res Resource) bool { return res.Group == id.Group && res.Kind == id.Kind }); i >= 0 {
			id.Version = s.spec.Resources[i].Version
		}
		s.tell(lineOfBot(id, edit))
	}
	s.told.committed = b.Committed
}

// tellJournal tells once that the journal of the branch does not work.
func (s *State) tellJournal(b Branch) {
	if b.JournalErr != nil && !s.told.journal {
		s.told.journal = true
		s.tell(journalFailed(b.JournalErr))
	}
}
