package writeback

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// A tag, a branch or a file at a URL can change without a commit. Then the applier has applied another base than the plan sees,
// and no render proves what the edit does.

// checkBase refuses the edit of an object whose remote base gives something else than was live before the edit.
func (p *plan) checkBase(j *job) error {
	if !p.editsAreLive || j.Whole == nil || j.Made || !p.now.MayMove(j.object) {
		return nil
	}
	live := p.hashless(object.Before(j.Whole, j.Changes))
	differing := p.differingFromBase(j, live)
	if len(differing) == 0 {
		return nil
	}
	edited := object.FieldNames(p.history().EditedFields(j.Object))
	differing = slices.DeleteFunc(differing, func(field object.Path) bool { return edited.Overlaps(field.String()) })
	for _, earlier := range []*render.Snapshot{p.since, p.history().LastApplied()} { // a push may not be applied yet
		if _, content := contentOf(earlier, j.Object); content != nil {
			content = p.hashless(content)
			differing = slices.DeleteFunc(differing, func(field object.Path) bool { return isLive(j.Object, content, live, field) })
		}
	}
	if len(differing) == 0 {
		return nil
	}
	file := j.object.File
	return render.Remote.In(file, "its remote base gives %s differently from the live object, so the base may have changed since the last apply; "+
		"run holdfast apply and edit it again, or name a commit hash in the URL", differing[0])
}

// differingFromBase returns the fields that a line of a remote base decides, and that the live object does not have in that way.
func (p *plan) differingFromBase(j *job, live map[string]any) []object.Path {
	rendered, lines := p.hashless(object.Sanitize(j.have)), stackOf(p.now, j.object)
	return slices.DeleteFunc(fieldsOfAny(j.Object, rendered), func(field object.Path) bool {
		if isLive(j.Object, rendered, live, field) {
			return true
		}
		settings := lines.settings(field)
		return len(settings) == 0 || !render.IsRemote(settings[0].inFile())
	})
}

// isLive reports whether a live object has what a rendered one says in a field. It may have more, by defaults and webhooks.
func isLive(id object.Identity, rendered, live map[string]any, field object.Path) bool {
	said, _, _ := findField(id, rendered, field)
	value, _, exists := findField(id, live, field)
	switch {
	case object.ContainsVariable(said), render.HasEncrypted(said):
		return true
	case !exists: // the API server drops empty values, and an intent lacks the replicas of an autoscaler
		return isZero(said) || field.String() == "spec.replicas"
	case listOf(said) == nil:
		return said == nil || object.Contains(field, value, said)
	}
	return !slices.ContainsFunc(listOf(said), func(element any) bool {
		return !slices.ContainsFunc(listOf(value), func(other any) bool { return object.Contains(field, other, element) })
	})
}

func isZero(value any) bool {
	zeros := []any{nil, "", false, 0, []any{}, map[string]any{}}
	return slices.ContainsFunc(zeros, func(zero any) bool { return object.SameValue(value, zero) })
}
