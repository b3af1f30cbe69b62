// Package trail keeps the list of a GitTarget's edits in its status: which wait, which are committed, applied or dropped.
//
// People read the trail, and so do the requests for applies. Its costly parts are sampled: a stream of edits causes neither a status
// write nor a render for each of them. The package never reads Git.
package trail

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

const (
	// reviewEvery is the least time between two reviews of a target's branch, and reviewRetry that after one that failed.
	reviewEvery = 2 * time.Second
	reviewRetry = time.Minute

	// maxAppliedWalk is how many commits before an applied one are searched for edits.
	maxAppliedWalk = 1000
)

// Trail is what a target reports about its edits. Its lists are replaced, never changed, so a copy can be read anywhere.
type Trail struct {
	v1alpha1.EditTrail
	Applied  string // the applied commit that Committed knows of
	Reviewed string // the tip of the last review

	joined       string    // the commit of the branch worker's newest edit that Committed has
	reviewedEdit string    // joined, as of that review
	reviewAt     time.Time // when the next one may begin
	followed     following
}

// Follow adds the edits that the branch worker has committed. waiting is how many it has not.
func (t *Trail) Follow(committed []v1alpha1.CommittedEdit, waiting int) {
	if t.lacks(committed) {
		t.Committed, t.joined = Join(committed, t.Committed), committed[0].Commit
	}
	if waiting == 0 {
		t.Waiting, t.WaitingCount = nil, 0
	}
}

func (t *Trail) lacks(committed []v1alpha1.CommittedEdit) bool {
	return len(committed) > 0 && committed[0].Commit != t.joined
}

// Sample takes the first edits that wait, and the number of all. The values files of an Application follow them. It reports whether they are others than before.
func (t *Trail) Sample(waiting []v1alpha1.WaitingEdit, count int) bool {
	changed := int(t.WaitingCount) != count || !slices.Equal(t.Waiting, waiting)
	t.Waiting, t.WaitingCount = waiting, int32(count)
	return changed
}

// Walk visits the commits from one back to another, newest first, until visit returns false.
type Walk = func(from, until string, visit func(hash, message string) bool) error

// FindApplied returns the commits of the edits that a newly applied commit has brought. It reports false if that commit is not
// new, or not fetched yet.
func (t *Trail) FindApplied(commit string, walk Walk) (found map[string]bool, isNew bool) {
	if commit == "" || commit == t.Applied {
		return nil, false
	}
	sought, walked := t.unapplied(), 0
	found = map[string]bool{}
	err := walk(commit, t.Applied, func(hash, _ string) bool {
		walked++
		if sought[hash] {
			found[hash] = true
		}
		return len(found) < len(sought) && walked < maxAppliedWalk
	})
	return found, err == nil
}

// unapplied returns the commits of the edits that an apply may still bring.
func (t *Trail) unapplied() map[string]bool {
	commits := map[string]bool{}
	for _, edit := range t.Committed {
		if edit.AppliedWith == "" && !awaitsUpgrade(edit) && edit.DroppedAt == nil && !edit.Rewritten && onBranch(edit) != "" {
			commits[onBranch(edit)] = true
		}
	}
	return commits
}

// MarkApplied notes a newly applied commit. found is the result of FindApplied.
func (t *Trail) MarkApplied(commit string, found map[string]bool) {
	t.Applied, t.Committed = commit, slices.Clone(t.Committed)
	for i, edit := range t.Committed {
		if found[onBranch(edit)] {
			t.Committed[i] = withApply(edit, commit)
		}
	}
}

// ReviewDue reports whether to read the commits that the branch has gained or lost. committed are the branch worker's edits at
// that tip. A review waits until the trail has them.
func (t *Trail) ReviewDue(tip string, committed []v1alpha1.CommittedEdit, now time.Time) bool {
	moved := tip != t.Reviewed || t.joined != t.reviewedEdit
	return moved && tip != "" && !t.lacks(committed) && !now.Before(t.reviewAt)
}

// ReviewFailed delays the next review.
func (t *Trail) ReviewFailed(now time.Time) { t.reviewAt = now.Add(reviewRetry) }

// TakeReview adds the result of a review to the trail, whose edits may have changed meanwhile. reviewed is the copy that the review
// began with, and has its results. TakeReview returns the edits that are newly dropped.
func (t *Trail) TakeReview(reviewed Trail, now time.Time) (dropped []v1alpha1.CommittedEdit) {
	t.Reviewed, t.reviewedEdit, t.reviewAt = reviewed.Reviewed, reviewed.joined, now.Add(reviewEvery)
	t.Changes, t.Committed = reviewed.Changes, slices.Clone(t.Committed)
	for _, judged := range reviewed.Committed {
		i := indexOf(t.Committed, judged)
		if i < 0 {
			continue
		}
		if judged.DroppedAt != nil && t.Committed[i].DroppedAt == nil {
			dropped = append(dropped, judged)
		}
		t.Committed[i].Changed = judged.Changed
		t.Committed[i].Rewritten, t.Committed[i].DroppedAt = judged.Rewritten, judged.DroppedAt
	}
	return dropped
}

// Join returns a new list with the edits of both, newest first, within the bounds of a status. An edit that is in
// both has the place that it has in newer, and the fields that it has in older.
func Join(newer, older []v1alpha1.CommittedEdit) (all []v1alpha1.CommittedEdit) {
	count := map[v1alpha1.ObjectReference]int{}
	for _, edit := range slices.Concat(newer, older) {
		switch i := indexOf(all, edit); {
		case i >= 0:
			all[i] = edit
		case len(all) < v1alpha1.MaxCommittedEdits && count[edit.Object] < v1alpha1.MaxEditsPerObject:
			all = append(all, edit)
			count[edit.Object]++
		}
	}
	return all
}

func indexOf(edits []v1alpha1.CommittedEdit, edit v1alpha1.CommittedEdit) int {
	return slices.IndexFunc(edits, func(e v1alpha1.CommittedEdit) bool { return e.Commit == edit.Commit && e.Object == edit.Object })
}

// Files returns the first objects that a target mirrors, and the number of all.
func Files(rendered *render.Snapshot, mirrors func(*render.Snapshot, *render.Object) bool) (files []v1alpha1.ObjectFile, count int32) {
	for _, o := range rendered.Objects {
		if !mirrors(rendered, o) {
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
	return files, count
}
