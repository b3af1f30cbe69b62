package proposal

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// reading is how a review branch stands to the protected one.
type reading struct {
	remote string // the head of the branch; "" if it is deleted
	head   string // remote, or else its last known commit; "" if that cannot be read
	tip    string

	base    string
	commits []Commit
	atTip   version
}

// read compares the review branch with the tip, and finds the objects in review.
func (l *look) read() (err error) {
	r, next := l.open, reading{tip: l.tip}
	if listed := l.heads[r.status.Branch]; listed != "" {
		next.remote, err = l.git.Fetch("refs/heads/"+r.status.Branch, listed)
		if err != nil {
			return err
		}
		if next.remote == "" {
			return ErrMoved // the tip may lack the merge that has deleted the branch
		}
	}
	next.head = next.remote
	if next.head == "" && l.git.Has(r.status.Commit) {
		next.head = r.status.Commit
	}
	if next.head != "" {
		next.commits, next.base, err = l.git.Ahead(next.head, l.tip)
		if err != nil {
			return err
		}
		next.atTip, err = l.version(l.tip, next.base)
		if err != nil {
			return err
		}
		r.status.Commit = next.head
	}
	r.call.due = r.call.due || next.remote != r.seen.remote || !l.git.Same(r.seen.tip, l.tip)
	if len(next.commits) == 0 && len(r.seen.commits) > 0 {
		r.absorbed = r.seen.commits
	}
	r.seen = next
	l.noteArrivals()
	r.objects = slices.Concat(next.atTip.lacking(next.commits), r.rewritten())
	switch {
	case len(r.objects) > 0, personal(next.commits):
		r.emptySince = time.Time{}
	case r.emptySince.IsZero():
		r.emptySince = l.now
	}
	return nil
}

// Arrival says that the protected branch has got the edits of an object. They are live already, so their apply may skip the
// object for a later edit.
type Arrival struct {
	Tip string // the first that was seen with them
	At  time.Time
	Sum writeback.Transition
}

// noteArrivals records the objects of the last reading whose edits the tip has now.
func (l *look) noteArrivals() {
	for _, o := range l.open.objects {
		if _, lacks := o.Sum.Lacking(l.open.seen.atTip.Objects[o.Sum.Key]); !lacks && o.Exact() {
			l.arrivals = append(l.arrivals[max(0, len(l.arrivals)-v1alpha1.MaxObjects):], Arrival{l.tip, l.now, o.Sum})
		}
	}
}

// rewritten returns the objects whose commits have left the branch, although gitmirror has not replaced them. Their edits are
// still live.
func (r *review) rewritten() []Object {
	if r.seen.head != "" && !personal(r.seen.commits) {
		return nil
	}
	return slices.DeleteFunc(Named(reported(r.objects)), func(o Object) bool { return edits(r.seen.commits, o.Object) })
}

// version returns the objects of a commit. base is where the review branch began.
func (l *look) version(commit, base string) (version, error) {
	before, err := l.git.Contents(base)
	if err != nil || l.git.Same(base, commit) {
		return version{Contents: before}, err
	}
	now, err := l.git.Contents(commit)
	return version{Contents: now, broken: now.Faults > before.Faults}, err
}
