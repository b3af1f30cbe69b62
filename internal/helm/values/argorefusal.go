package values

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/retag"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// namedReaders is how many Applications the refusal for a shared file names.
const namedReaders = 3

// explained is a refusal of the search, with the words for it.
type explained struct {
	*render.Problem
	cause *search.Refusal
}

func (e explained) Unwrap() []error { return []error{e.Problem, e.cause} }

// explain adds a *render.Problem to a *search.Refusal. It returns other errors as they are.
func (r *ArgoChart) explain(err error) error {
	refusal, refused := errors.AsType[*search.Refusal](err)
	if !refused {
		return err
	}
	file := r.source.OwnFile()
	where := cmp.Or(file, r.snapshot.Settings.Applier)
	problem := problemOf(refusal, where, map[search.Code]string{
		search.NoValue: "change the chart, or " + where + " if you know such a value",
		search.Wider:   "to keep this edit, set the value in " + where + ". To have such edits committed from now on, an administrator sets spec.helm.allowSideEffects of the GitTarget",
	})
	problem.File = file
	switch {
	case refusal.Code == search.Unusable:
		problem = render.Chart.In(file, "%v. Its values are in %s", refusal, where)
	case refusal.Code == search.Differs && len(refusal.Field) > 0:
		problem = render.Chart.In(file, "the chart renders %s differently from the live object. "+
			"Take back an earlier refused edit with holdfast undo, revert a rolled-back release in Git, or commit a Chart.lock if the range of a dependency has moved; "+
			"if that field is random or its value is not in Git, change the values in %s",
			refusal.Field, where)
		problem.Unnamed = refusal.Unnamed
	}
	return explained{problem.Briefly("%v", refusal), refusal}
}

// inTheWay returns the refusal for a value that only a layer without access could change. changed are all values of the edit.
func (t *argoTracer) inTheWay(l layer, value object.Path, changed []object.Path) *render.Problem {
	name, applier := slices.Concat(object.Path{{Key: render.ValuesKey}}, value), t.snapshot.Settings.Applier
	switch {
	case l.origin == parameters, l.origin == inline:
		problem := t.setByApplication(l.origin, name)
		problem.Forbidden = t.goesAgainstApplication(changed)
		return problem
	case l.access == shared:
		readers := slices.Compact(t.Readers.Of(l.file))
		return writeback.SideEffect.In(l.file, "%s would have to change in %s, which another Application or source reads too (its readers include %s); "+
			"change it there, or end the valueFiles of %s with a file of its own",
			name, l.file, strings.Join(readers[:min(len(readers), namedReaders)], ", "), applier).Briefly("%s is shared", l.file)
	case l.access == outside:
		return writeback.Outside.In(l.file, "%s would have to change in %s, which is outside the folder of the GitTarget", name, l.file).
			Briefly("%s is outside the folder", l.file)
	case len(t.source.Defaults) > 0 && t.source.Defaults[0].Problem != nil:
		return t.source.Defaults[0].Problem
	}
	return writeback.NoPlace.In("", "%s gives the edit, and no values file in Git can set it; end the valueFiles of %s with a file of its own", name, applier).
		Briefly("no values file in Git can set %s", name)
}

// setByApplication returns the refusal for a value that the Application's own manifest decides, or a file that overrides that.
func (t *argoTracer) setByApplication(from origin, name object.Path) *render.Problem {
	by, writes := "a parameter", "never writes"
	if from == inline {
		by, writes = "the inline values", "writes only if it also holds the parent Application that applies this one"
	}
	if from == parameters && t.source.ParametersInFile {
		file := t.source.SourceFiles[len(t.source.SourceFiles)-1]
		return writeback.Overridden.In(file, "%s is set by a parameter in %s, which Holdfast never writes, because Argo CD Image Updater would set it back; to keep the edit, publish a fixed image, or narrow the tags that it may choose",
			name, file).Briefly("%s is set by %s", name, by)
	}
	places := slices.DeleteFunc(append([]string{t.Declared()}, t.source.SourceFiles...), func(place string) bool { return place == "" })
	return writeback.Overridden.In(cmp.Or(places...), "%s is set by %s of %s, which Holdfast %s; change it in %s, or move it to a values file",
		name, by, t.snapshot.Settings.Applier, writes, cmp.Or(strings.Join(places, " or "), "the Application")).Briefly("%s is set by %s", name, by)
}

// goesAgainstApplication reports whether the Application's own manifest decides one of the values of an edit. The value of an image
// does not count, because a pipeline that sets a tag there makes a release, and a rollback must outlast that.
func (t *argoTracer) goesAgainstApplication(changed []object.Path) bool {
	retags := retag.Of(object.Diff(t.edit.Before, t.edit.After)...)
	for _, value := range changed {
		if old, _ := object.Lookup(t.release.Values, value); t.applicationSets(value) && !retags.ComeFrom(old, len(changed)) {
			return true
		}
	}
	return false
}

// hasPartAgainstApplication reports whether the Application's own manifest decides one of the fields of an edit that the search has
// refused. That search has ended at its first obstacle, so each field gets one of its own. An image does not count, nor does its tag.
func (t *argoTracer) hasPartAgainstApplication() bool {
	changes := object.Diff(t.edit.Before, t.edit.After)
	hasOwnValues := slices.ContainsFunc(t.all, func(l layer) bool { return t.isOfApplication(l) && len(l.values) > 0 })
	if !hasOwnValues || t.release.Render == nil || len(changes) > v1alpha1.MaxEditedFields { // a larger edit does not stay anyway
		return false
	}
	for _, c := range changes {
		if retag.IsImage(c.Path) {
			continue
		}
		for _, value := range t.valuesFor(c) {
			if old, _ := object.Lookup(t.release.Values, value); t.applicationSets(value) && !retag.Of(changes...).Replace(old) {
				return true
			}
		}
	}
	return false
}

// valuesFor returns the values that give one change of the edit, also if they have side effects.
func (t *argoTracer) valuesFor(c object.Change) (values []object.Path) {
	part := t.edit
	part.After = object.MapOf(object.Copy(part.Before))
	_, _ = object.Apply(part.After, c) // the change came from this object
	answer, err := search.Find(t.release, part)
	if refusal, isRefused := errors.AsType[*search.Refusal](err); isRefused && refusal.Code == search.Wider {
		return refusal.Values
	}
	for _, w := range answer.Writes {
		values = append(values, w.Path)
	}
	return values
}

// applicationSets reports whether the Application's own manifest decides a value.
func (t *argoTracer) applicationSets(value object.Path) bool {
	deciding := t.all.strongest(func(l layer) bool { return l.sets(value) })
	return deciding >= 0 && t.isOfApplication(t.all[deciding])
}

// isOfApplication reports whether a layer is in the Application's own manifest.
func (t *argoTracer) isOfApplication(l layer) bool {
	isParameter := l.origin == parameters && !t.source.ParametersInFile
	return isParameter || l.origin == inline
}
