package run

import (
	"maps"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// judgeUnpushed decides whether a run can keep the fields of an edit that gitmirror cannot push. If another Git user has set one
// of the fields since, that commit wins, and the field is not kept.
func (p Plan) judgeUnpushed(edit ledger.Undeployed) Verdict {
	switch {
	case !p.seen.HandsOver:
		return cannotKeepWithoutHolder
	case edit.Gone:
		return cannotKeepDeletion
	case edit.UID == "":
		return cannotKeepUnknownFields
	case p.seen.FetchFails:
		return p.judgeWithoutFetch(edit, edit.Fields)
	}
	id := object.Referred(edit.InGit())
	unwritten, errUnwritten := p.seen.Git.Pushed(p.unwritten(), id)
	later, errLater := p.seen.Git.Pushed(p.seen.after(edit.Base), id)
	setLater := pathsSetBy(later...)
	const cause = "the edit cannot be pushed"
	switch {
	case errUnwritten != nil, errLater != nil:
		return cannotKeepUnknownPushes
	case slices.ContainsFunc(unwritten, replacesObject), edit.Created && !p.seen.tipLacks(edit.InGit()):
		return cannotKeepReplaced
	case edit.Created:
		return Nothing.because("Flux or Argo CD does not know the new object")
	case edit.Document == nil:
		return p.keepIfSafe(edit, p.fieldsBeside(setLater, edit), cause)
	case !slices.ContainsFunc(pathsSetBy(edit.Values...), setLater.Overlaps):
		return p.keepIfSafe(edit, edit.Fields, cause)
	case edit.Document.Kind == "ConfigMap":
		return cannotKeepValuesText
	}
	return Nothing.because("a later push has set a Helm value of the edit, and wins")
}

// pathsSetBy returns the paths of changes. In place of an added map, it has those of its values, because a commit merges such maps.
func pathsSetBy(changes ...object.Change) (paths object.Paths) {
	for _, c := range changes {
		added := object.MapOf(c.Value)
		if len(added) == 0 || c.Old != nil || replacesObject(c) || c.Path[len(c.Path)-1].InList() {
			paths = append(paths, c.Path)
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(added)) {
			paths = append(paths, pathsSetBy(object.Change{Path: c.Path.With(object.Step{Key: key}), Value: added[key]})...)
		}
	}
	return paths
}

// fieldsBeside returns the fields of an edit that pushes have not set. Example: alice has added resources with a request, and bob
// pushes resources with a limit. Her request is then a field of its own.
func (p Plan) fieldsBeside(pushed object.Paths, edit ledger.Undeployed) []v1alpha1.UndoneField {
	fields := ledger.WithoutOverlapping(edit.Fields, pushed)
	if p.seen.substitution() != "" { // a key in the map may have the value of a secret variable
		return fields
	}
	for _, field := range edit.Fields {
		path := object.PathOf(field)
		if !field.Remove || !pushed.Overlaps(path) {
			continue
		}
		for _, part := range pathsSetBy(edit.Changes...) {
			if path.Contains(part) && !pushed.Overlaps(part) {
				fields = append(fields, v1alpha1.UndoneField{Path: part.Steps(), Remove: true})
			}
		}
	}
	return fields
}

// judgeInReview decides whether a run that keeps the fields of an edit in review leaves the edit live, and applies all pushes.
func (p Plan) judgeInReview(edit ledger.Undeployed) Verdict {
	pending := edit.Pending
	const cause = "the edit is in review"
	switch {
	case !p.seen.HandsOver:
		return cannotKeepWithoutHolder
	case pending.Action == v1alpha1.EditDelete:
		return cannotKeepDeletion
	case pending.Action == "", edit.UID == "" && len(pending.Fields) > 0:
		return cannotKeepUnknownFields
	case p.seen.FetchFails:
		return p.judgeWithoutFetch(edit, pending.Fields)
	case edit.Document != nil && len(pending.Fields) > 0 && p.hidesPushedValue(edit):
		return cannotKeepHiddenPush
	case edit.Document != nil:
		return p.keepIfSafe(edit, pending.Fields, cause)
	}
	id := object.Referred(edit.ObjectReference)
	fields := object.PathsOf(pending.Fields)
	unwritten, err := p.seen.Git.Pushed(p.unwritten(), id)
	replaced := slices.ContainsFunc(unwritten, replacesObject)
	switch {
	case err != nil:
		return cannotKeepUnknownPushes
	case pending.Action == v1alpha1.EditCreate:
		if replaced || !p.seen.tipLacks(edit.ObjectReference) {
			return cannotKeepReplaced
		}
	case replaced: // the merge of its creation leaves the object in place, and a generator's new hash does not
		if manifest, _ := p.seen.atTip(edit.ObjectReference); object.IdentityOf(manifest).Name != id.Name {
			return cannotKeepReplaced
		}
	case lacksPushedPart(edit.Changes, fields, unwritten):
		return cannotKeepHiddenPush
	case hidesPush(fields, unwritten): // an edit wins over an earlier push to the same part
		if later, err := p.seen.Git.Pushed(p.seen.after(edit.Base), id); err != nil || hidesPush(fields, later) {
			return cannotKeepHiddenPush
		}
	}
	return p.keepIfSafe(edit, pending.Fields, cause)
}

// replacesObject reports whether a pushed change adds, removes or renames the whole object.
func replacesObject(pushed object.Change) bool { return len(pushed.Path) == 0 }

// hidesPush reports whether a push changes a part of a kept field. Example: alice has edited line 1 of a text in a ConfigMap, and
// a push changes line 9. The injector can only keep the whole text, so the push would not take effect.
func hidesPush(kept object.Paths, pushed []object.Change) bool {
	for _, change := range pushed {
		hasParts := change.HasParts() || len(object.MapOf(change.Value)) > 0
		for _, field := range kept {
			inPart := hasParts || len(change.Path) > len(field)
			if inPart && field.Contains(change.Path) {
				return true
			}
		}
	}
	return false
}

// lacksPushedPart reports whether a kept list or text lacks what a push has changed in it. Example: bob's push of the second flag
// waits for its run, and alice then edits the first. Her pull request has both flags, and the live list has only hers.
func lacksPushedPart(edited []object.Change, kept object.Paths, pushed []object.Change) bool {
	for _, c := range edited {
		for _, push := range pushed {
			if !c.HasParts() || !kept.Overlaps(c.Path) || !slices.Equal(push.Path, c.Path) {
				continue
			}
			if merged, _ := object.Merge(c, push.Value); !object.SameValue(merged, c.Value) {
				return true
			}
		}
	}
	return false
}

// hidesPushedValue reports whether the kept fields of a Helm edit would hide a later push to its document: to another part of an edited
// list or text, or beside the tag of an image that has no digests. Any other push is left to the write.
func (p Plan) hidesPushedValue(edit ledger.Undeployed) bool {
	values := edit.Pending.Values
	mayChangeImage := func(pushed object.Change) bool {
		return hasNeighbour(values, pushed) && !slices.ContainsFunc(values, pushed.Touches) && p.keepsImageBlindly(edit)
	}
	hidesIn := func(commits Range) bool {
		pushed, err := p.seen.Git.Pushed(commits, object.Referred(edit.InGit()))
		pushed = ledger.ValueChanges(pushed...)
		return err != nil || hidesPush(object.ChangedPaths(values), pushed) || slices.ContainsFunc(pushed, mayChangeImage)
	}
	return len(values) > 0 && hidesIn(p.unwritten()) && hidesIn(p.seen.after(edit.Base))
}

// hasNeighbour reports whether one of the values is in the same map as that of a change, below the top level.
func hasNeighbour(values []object.Change, c object.Change) bool {
	return len(c.Path) > 2 && slices.ContainsFunc(values, func(value object.Change) bool {
		return slices.Equal(c.Path[:len(c.Path)-1], value.Path[:len(value.Path)-1])
	})
}
