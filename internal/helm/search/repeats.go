package search

import (
	"reflect"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// keyedByName are the lists of a pod in which a name may occur only once. A mount's name may repeat.
var keyedByName = []string{"containers", "env", "imagePullSecrets", "initContainers", "volumes"}

// refuseRepeats returns a refusal if a render has a name twice in a list where the first render has not.
func (g *goal) refuseRepeats(m manifest) *Refusal {
	for key, is := range m {
		was := g.first[key]
		if reflect.DeepEqual(was, is) {
			continue
		}
		if field := addedRepeat(nil, was, is); field != nil {
			return &Refusal{Code: Repeats, Field: field}
		}
	}
	return nil
}

// addedRepeat returns the path of a list in new that repeats more names than in old, or nil. Both are the values at p.
func addedRepeat(p object.Path, old, new any) object.Path {
	if slices.Contains(keyedByName, lastKey(p)) && repeatsIn(listOf(new)) > repeatsIn(listOf(old)) {
		return p
	}
	for _, key := range keysOf(object.MapOf(new), nil) {
		if field := addedRepeat(p.With(object.Step{Key: key}), object.MapOf(old)[key], object.MapOf(new)[key]); field != nil {
			return field
		}
	}
	if !slices.Contains([]string{"containers", "initContainers"}, lastKey(p)) {
		return nil
	}
	for _, container := range listOf(new) {
		name := object.NameOf(container)
		if field := addedRepeat(p.With(object.Step{Name: name}), elementOf(listOf(old), name), container); field != nil {
			return field
		}
	}
	return nil
}

// repeatsIn returns how many elements have the name of an earlier one.
func repeatsIn(list []any) int {
	names := slices.DeleteFunc(namesOf(list), func(name string) bool { return name == "" })
	all := len(names)
	slices.Sort(names)
	return all - len(slices.Compact(names))
}
