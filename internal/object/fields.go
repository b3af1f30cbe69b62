package object

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// MaxFieldRunes bounds the name of a field in a status.
const MaxFieldRunes = 120

// FieldsOf names the fields of changes. A new map is named by its keys, so that the first label of an object reads like the second.
func FieldsOf(changes []Change) (named v1alpha1.ChangedFields) {
	var add func(at Path, value any)
	add = func(at Path, value any) {
		members := MapOf(value)
		switch {
		case Identifies(at):
		case len(members) > 0 && !at[len(at)-1].InList():
			for _, key := range slices.Sorted(maps.Keys(members)) {
				add(at.With(Step{Key: key}), members[key])
			}
		case len(named.Fields) < v1alpha1.MaxFields:
			named.Fields = append(named.Fields, fmt.Sprintf("%.*s", MaxFieldRunes, at))
		default:
			named.MoreFields++
		}
	}
	for _, c := range changes {
		add(c.Path, c.Value)
	}
	return named
}
