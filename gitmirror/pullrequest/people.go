package pullrequest

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// These rules follow what people do on a review branch. Nothing of that is live before the merge.

// noteDropped remembers the edits that a person's force push has taken from the branch. A rebase does so too, because the proof of
// a commit does not hold for its copy.
func (l *look) noteDropped(next reading) error {
	r := l.open
	if next.head == r.seen.head || len(next.commits) == 0 {
		return nil
	}
	if r.plan.replaces {
		if ours, err := l.git.Reaches(next.head, r.plan.head); ours || err != nil {
			return err
		}
	}
	var dropped []Commit
	for _, c := range r.withDropped(r.seen.commits) {
		stays, err := l.git.Reaches(next.head, c.Hash)
		if err != nil {
			return err
		}
		hasCopy := slices.ContainsFunc(next.commits, func(other Commit) bool { return len(other.Parts) > 0 && other.Write == c.Write })
		isProven := !c.Personal && stays
		if !isProven && !hasCopy && len(c.Parts) > 0 {
			dropped = append(dropped, c)
		}
	}
	r.dropped = dropped
	return nil
}

// withDropped returns commits of the branch with the dropped ones, in the order of their edits.
func (r *review) withDropped(commits []Commit) []Commit {
	if len(r.dropped) == 0 {
		return commits
	}
	all := slices.Concat(r.dropped, commits)
	slices.SortStableFunc(all, func(a, b Commit) int { return a.At.Compare(b.At) })
	return all
}

// personal reports whether a person has changed the branch.
func (r *review) personal() bool { return personal(r.seen.commits) || len(r.dropped) > 0 }

// rewritten returns the objects whose commits have left the branch before the start, although gitmirror has not replaced
// them. Their edits are still live.
func (r *review) rewritten() []Object {
	if r.seen.head != "" && !personal(r.seen.commits) {
		return nil
	}
	return slices.DeleteFunc(Named(reported(r.objects)), func(o Object) bool { return edits(r.withDropped(r.seen.commits), o.Object) })
}

// inheritDropped finds the values of the edits that a person has rewritten before the start. The status names their fields, and the
// branch shows what they are now. Each object gets a stand-in for its commits, which is Personal, and is never copied.
func (l *look) inheritDropped() error {
	r := l.open
	named := r.rewritten()
	if len(named) == 0 || r.seen.base == "" {
		return nil
	}
	parts, err := l.git.Transitions(r.seen.base, r.seen.head)
	for _, part := range parts {
		i := slices.IndexFunc(named, func(o Object) bool { return o.Object == part.Object.Reference() && o.Action == part.Action() })
		if i < 0 {
			continue
		}
		part.Changes = slices.DeleteFunc(slices.Clone(part.Changes), func(c object.Change) bool { return !names(named[i].ReviewedObject, c) })
		if reflect.DeepEqual(object.FieldsOf(part.Changes), named[i].ChangedFields) {
			r.dropped = append(r.dropped, Commit{Hash: r.seen.head, Personal: true, Author: cmp.Or(named[i].Authors...), Parts: []writeback.Transition{part}})
		}
	}
	return err
}

func isStandIn(c Commit) bool { return c.Personal && len(c.Parts) > 0 }

// names reports whether a status names a field of a change.
func names(o v1alpha1.ReviewedObject, c object.Change) bool {
	return object.FieldNames(o.Fields).Overlaps(c.Path.String())
}

// withoutResolved returns objects without the superseded edits that a person has taken off the branch. Their commits are still there.
func (l *look) withoutResolved(objects []Object) (rest []Object, _ error) {
	r := l.open
	if len(r.status.Superseded) == 0 || r.seen.base == "" || !r.personal() {
		return objects, nil
	}
	onBranch, err := l.git.Transitions(r.seen.base, r.seen.head)
	for _, o := range objects {
		isResolved := func(c object.Change) bool {
			superseded := slices.ContainsFunc(r.status.Superseded, func(old v1alpha1.ReviewedObject) bool { return old.Object == o.Object && names(old, c) })
			return superseded && !slices.ContainsFunc(onBranch, func(t writeback.Transition) bool {
				return t.Key == o.Sum.Key && slices.ContainsFunc(t.Changes, c.Touches)
			})
		}
		o.Sum.Changes = slices.DeleteFunc(slices.Clone(o.Sum.Changes), isResolved)
		if o.Sum.Action() != "" {
			rest = append(rest, o.with(o.Sum))
		}
	}
	return rest, err
}
