package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// Undeployed is an edit that no run has dealt with. Remove marks each field that it has added. In the state Applied, the values
// agree with Git, and only their owner does not.
type Undeployed struct {
	v1alpha1.UndeployedObject
	Since    time.Time       // when it got its state
	Commit   string          // by which the branch has it, or had it; may be ""
	Base     string          // if it cannot be pushed, or was proposed since the start: the newest commit that is older than the edit
	Values   []object.Change // of Document; unknown after a restart
	Changes  []object.Change // of the live object; unknown after a restart
	Gone     bool            // it is a deletion
	Restored bool            // holdfast undo has set the live object back
	Proposed bool            // it goes to a pull request, or went to one
	Pending  Pending         // zero unless it is in review
}

// TakenBack reports whether the branch is meant to lack the edit.
func (u Undeployed) TakenBack() bool { return editstate.For(u.State).Stage == editstate.TakenBack }

// InGit returns the object whose document has the edit.
func (u Undeployed) InGit() v1alpha1.ObjectReference { return *cmp.Or(u.Document, &u.ObjectReference) }

// IsIn reports whether a list has the object of the edit, or the one with its values.
func (u Undeployed) IsIn(objects []v1alpha1.ObjectReference) bool {
	return slices.Contains(objects, u.ObjectReference) || slices.Contains(objects, u.InGit())
}

func (r *Record) undeployed() Undeployed {
	u := Undeployed{Since: r.Since, Commit: CommitOnBranch(r.view()), Base: r.debt.base, Gone: r.Intent.Gone, Restored: r.Restored}
	u.Changes = r.Intent.Changes
	var release v1alpha1.NamespacedReference
	switch values := r.Intent.Values; {
	case r.debt.inherited != nil:
		u.UndeployedObject = *r.debt.inherited
	case values != nil:
		release, u.Document, u.Values = values.Release, new(values.Document.Reference()), values.Changes
	case r.MissingValues != nil && !r.MissingValues.OfApplication:
		u.HelmRelease = &r.MissingValues.Release
	case r.Commit.Helm != nil:
		release, u.Document = r.Commit.Helm.Release, &r.Commit.Helm.Document
	}
	if release.Name != "" && u.Document.Kind != v1alpha1.ValuesFileKind {
		u.HelmRelease = &release
	}
	u.ObjectReference, u.Version, u.UID = r.Intent.Object.Reference(), cmp.Or(r.Intent.Object.Version, u.Version), string(r.UID)
	u.State, u.Fields, u.Created = r.State, r.debt.fields, r.debt.created
	if r.debt.open() {
		u.Edit = stampOf(r.debt.at)
	}
	u.Proposed = r.Commit.Review != nil
	switch r.State {
	case v1alpha1.EditInReview:
		u.Pending = *cmp.Or(r.pending, &Pending{Fields: u.Fields})
	case v1alpha1.EditUndone:
		if r.Restored && !r.debt.given && !r.Commit.Helm.HasSideEffects() {
			u.State = v1alpha1.EditApplied
		}
	case v1alpha1.EditUpgrading, v1alpha1.EditUpgradeFailed, v1alpha1.EditOverridden, v1alpha1.EditObsolete:
		u.State = v1alpha1.EditApplied
	default:
	}
	return u
}

// Undeployed returns the edits that no run has dealt with, oldest first. refused is the result of Standing.
func (l *Ledger) Undeployed(refused []Record) (all []Undeployed) {
	for _, r := range l.records {
		inReview := r.State == v1alpha1.EditInReview && l.proposes(r)
		if r.debt.open() || inReview {
			all = append(all, r.undeployed())
		}
	}
	for _, r := range refused {
		if r.Refusal.HasFields() {
			r.debt.fields = slices.Concat(r.refusedBefore, changedFieldsOf(r.Intent))
		}
		r.debt.created = false
		if len(r.debt.fields) > 0 {
			all = append(all, r.undeployed())
		}
	}
	return all
}

// UnpushedAtRisk is Undeployed for the edits that wait for their push. stuckAt is the tip if none can be pushed. If it is "", only the
// edits of HelmReleases count, because no other write comes before their push. So do those on their way to a pull request,
// because no repair would follow a run that is under way.
func (l *Ledger) UnpushedAtRisk(stuckAt string) (all []Undeployed) {
	for _, r := range l.In(v1alpha1.EditWaiting) {
		r.debt.base = cmp.Or(r.debt.base, stuckAt)
		hasValues := r.Intent.Values.OfHelmRelease() && r.Intent.Values.Refusal == nil
		unwritable := r.Intent.Values != nil && r.Intent.Values.Refusal != nil
		proposed := l.settings.KeepsFields() && l.reviews && !r.Initial && !unwritable
		if r.debt.base != "" || hasValues || proposed {
			u := r.undeployed()
			u.Proposed = proposed
			u.Fields, u.Created = changedFieldsOf(r.Intent), r.Intent.Made || r.Intent.Create
			all = append(all, u)
		}
	}
	return all
}

// OwedToRun returns the fields and the document of an edit, also after a restart. It reports whether a run has yet to deal with the edit.
func (r *Record) OwedToRun() (Undeployed, bool) { return r.undeployed(), r.debt.open() }
