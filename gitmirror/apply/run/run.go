package run

import (
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Complete adds to the request for a run what that must do with the edits. canSpare reports whether the holder can make it skip objects.
func (p Plan) Complete(ask *v1alpha1.ApplyRequest, canSpare bool) {
	if slices.ContainsFunc(p.seen.Edits, isUnapplied) { // equal files prove nothing, because a push may have reverted an edit
		ask.SameAs = ""
	}
	if p.Live && ask.SameAs == "" && len(ask.Objects) == 0 {
		ask.EditedSince = p.Proof.Ran
	}
	canSpare = canSpare && ask.Reason != v1alpha1.ApplyRepair // the ledger may not know yet which release has lost an edit
	if spare := union(ask.Spare, p.deferredReleases()); canSpare && len(spare) > 0 && len(spare) <= v1alpha1.MaxObjects {
		ask.Spare, ask.OrNewer = spare, false
	}
	objects, onlyEdits := p.editedObjects(ask)
	switch {
	case onlyEdits && !p.seen.ArgoCD:
		ask.SpareChanged, ask.Objects, ask.OrNewer = true, objects, false
	case onlyEdits && len(ask.Objects) == 0 && p.Proof.To == ask.Commit:
		ask.EditedSince, ask.Objects = p.Proof.Ran, objects
	case len(ask.Objects) > 0:
		onlyEdits = true
	}
	ask.HandOver = p.HandOver(ask.Spare, onlyEdits)
	if len(ask.HandOver) > 0 && slices.ContainsFunc(p.seen.Edits, needsJudgedCommit) {
		ask.OrNewer = false
	}
}

// needsJudgedCommit reports whether a newer commit that reverts an edit would need another hand-over: a deletion, or an upgrade.
func needsJudgedCommit(u ledger.Undeployed) bool {
	beyondOwnership := u.Created || u.HelmRelease != nil
	return beyondOwnership && isOnBranch(u)
}

func isUnapplied(u ledger.Undeployed) bool { return isOnBranch(u) || u.TakenBack() }

// editedObjects reports whether only edits or their take-back cause a run, and returns the objects that it must write for them.
func (p Plan) editedObjects(ask *v1alpha1.ApplyRequest) (objects []v1alpha1.ObjectReference, onlyEdits bool) {
	s, commits := p.seen, p.unwritten()
	commits.WithEffects = true
	reasons := []v1alpha1.ApplyReason{v1alpha1.ApplyPublish, v1alpha1.ApplyRefusal, v1alpha1.ApplyDependency}
	wouldRunAlone := !slices.Contains(reasons, ask.Reason) || s.Status.Due == v1alpha1.ApplySpecChanged
	if !s.RunsOnlyIfNeeded() || s.Asked || wouldRunAlone || !s.Git.AreEdits(commits) {
		return nil, false
	}
	differing, err := s.Git.Differing(commits.From, commits.To)
	objects = union(nil, s.Meant)
	for _, id := range differing {
		if strings.Contains(id.Namespace+id.Name, "${") {
			return nil, false
		}
		objects = union(objects, []v1alpha1.ObjectReference{id.Reference()})
	}
	for _, u := range s.Edits {
		if !isUnapplied(u) || u.IsIn(ask.Spare) {
			continue
		}
		written := []v1alpha1.ObjectReference{u.ObjectReference}
		if u.HelmRelease != nil {
			written = []v1alpha1.ObjectReference{u.InGit(), target.HelmRelease(*u.HelmRelease).Reference()}
		}
		objects = union(objects, written)
	}
	namesFile := slices.ContainsFunc(objects, func(o v1alpha1.ObjectReference) bool { return o.Kind == v1alpha1.ValuesFileKind })
	return objects, err == nil && len(objects) > 0 && len(objects) <= v1alpha1.MaxObjects && !namesFile
}

// union returns a new list with the objects of both, each once.
func union(a, b []v1alpha1.ObjectReference) []v1alpha1.ObjectReference {
	all := slices.Clone(a)
	for _, o := range b {
		if !slices.Contains(all, o) {
			all = append(all, o)
		}
	}
	return all
}

// HandOver returns the objects whose edited fields the applier gets before a run. They lack their field managers. If the edits are
// too many, later runs get the rest. onlyEdits reports whether the run leaves other hot-fixes alone.
func (p Plan) HandOver(spared []v1alpha1.ObjectReference, onlyEdits bool) (objects []v1alpha1.HandedObject) {
	if !p.seen.RemovesOnTakeBack() {
		return nil
	}
	edits := slices.DeleteFunc(slices.Clone(p.seen.Edits), func(u ledger.Undeployed) bool { return u.IsIn(spared) || !p.hands(u, onlyEdits) })
	var room budget
	for _, group := range grouped(edits, uidOf) {
		if o := p.handed(group); room.take(o.EditedObject) {
			objects = append(objects, o)
		}
	}
	return objects
}

// hands reports whether a run gets an edit. Only an upgrade ends a refused edit of a HelmRelease's object.
func (p Plan) hands(u ledger.Undeployed, onlyEdits bool) bool {
	switch {
	case u.State == v1alpha1.EditWaiting, u.State == v1alpha1.EditInReview, u.UID == "":
		return false
	case isUnapplied(u), p.ends(u):
		return true
	case onlyEdits:
		return false
	}
	return u.State == v1alpha1.EditApplied || u.HelmRelease == nil || p.releaseOf(u) != unchanged
}

// handed returns the entry for the edits of one object.
func (p Plan) handed(edits []ledger.Undeployed) v1alpha1.HandedObject {
	o := v1alpha1.HandedObject{EditedObject: joined(edits, p.branchLacks)}
	for i, field := range o.Fields { // the injector does not stop the holder's own removal
		o.Fields[i].Remove = field.Remove && !p.isPending(o.UID, field)
	}
	for _, u := range edits {
		o.Edits = max(o.Edits, u.Edit)
		if isUnapplied(u) || p.ends(u) {
			o.Upgrade = o.Upgrade || p.needsUpgrade(u)
		}
		if !u.Created {
			continue
		}
		if document, err := p.atTip(object.Referred(u.ObjectReference)); err == nil && document == nil {
			dropped := u.Commit != "" && !p.seen.Git.Includes(p.seen.Commits.To, u.Commit)
			o.Fields, o.Delete = nil, !dropped && u.State != v1alpha1.EditDropped
		}
	}
	return o
}

// branchLacks reports whether the tip is known to lack an edit. The ledger learns of a revert only some seconds later.
func (p Plan) branchLacks(u ledger.Undeployed) bool {
	mayHaveFields := isOnBranch(u) || u.State == v1alpha1.EditSuperseded
	if p.seen.ArgoCD && u.Document == nil && mayHaveFields { // its comparison ignores an addition, so the gate must be told
		document, _ := p.atTip(object.Referred(u.ObjectReference))
		return document != nil && !slices.ContainsFunc(u.Fields, func(field v1alpha1.UndoneField) bool {
			return field.Remove && object.Has(document, object.PathOf(field))
		})
	}
	if p.releaseOf(u) != pushed || !mayHaveFields || len(u.Values) == 0 {
		return isOffBranch(u)
	}
	document, _ := p.atTip(object.Referred(u.InGit()))
	return document != nil && !slices.ContainsFunc(u.Values, func(c object.Change) bool { return !c.Reversed().In(document) })
}

func isOffBranch(u ledger.Undeployed) bool { return u.TakenBack() || u.State == v1alpha1.EditRefused }
