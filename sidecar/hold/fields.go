package hold

import (
	"regexp"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
)

// noChange matches the members of a field set that do not change what an object does, such as a request for a reconcile.
var noChange = regexp.MustCompile(`^(\.|f:(status|finalizers|ownerReferences|kubectl\.kubernetes\.io/(restartedAt|last-applied-configuration)|` +
	`reconcile\.fluxcd\.io/\w+At|argocd\.argoproj\.io/refresh|holdfast\.dev/.+))$`)

// HasOtherField reports whether set has a field outside the edited ones, whose paths begin at set.
func HasOtherField(set managed.Set, edited []v1alpha1.UndoneField) bool {
	if slices.ContainsFunc(edited, func(f v1alpha1.UndoneField) bool { return len(f.Path) == 0 }) {
		return false
	}
	for member := range set {
		var further []v1alpha1.UndoneField
		for _, f := range edited {
			if leadsTo(f.Path[0], member) {
				further = append(further, v1alpha1.UndoneField{Path: f.Path[1:]})
			}
		}
		switch below := set.Below(member); {
		case noChange.MatchString(member):
		case len(below) == 0 && len(further) == 0, HasOtherField(below, further):
			return true
		}
	}
	return false
}

// leadsTo reports whether a step may lead to a member. Some lists, such as ports, do not have the name among their keys.
func leadsTo(step v1alpha1.FieldStep, member string) bool {
	if step.Key != "" {
		return member == "f:"+step.Key
	}
	name, named := managed.KeysOf(member)["name"]
	return !named || name == step.Name
}
