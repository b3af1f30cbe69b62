package adopt

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// limitToPolicy leaves out the resources that only a team's word would add to an adoption, and names them in a warning. A team can
// write the status of its Application or HelmRelease, and under a policy no person reads the plan. It does nothing without a policy.
func (p *planner) limitToPolicy(a *Adoption) {
	if p.policy == nil {
		return
	}
	claimed := a.Mirrored
	a.Mirrored, _ = chooseKinds(slices.Concat(a.applier.Applied, a.applier.vouched), p.Mapper, p.Options)
	a.warnOfDropped(claimed, "only a HelmRelease outside "+p.policy.Namespace+" lists them")

	claimed = slices.Clone(a.Mirrored)
	a.Mirrored = slices.DeleteFunc(a.Mirrored, func(m Mirrored) bool { return m.Namespace == "" && !p.isClusterScoped(m) })
	a.warnOfDropped(claimed, "they are listed without a namespace")

	project := p.policy.projects[a.applier.projectName()]
	if a.applier.Kind != Application || project == nil { // checkProject reports a missing project
		return
	}
	claimed = slices.Clone(a.Mirrored)
	a.Mirrored = slices.DeleteFunc(a.Mirrored, func(m Mirrored) bool {
		return m.Namespace == "" && !project.PermitsObject(v1alpha1.ObjectReference{Group: m.kind.Group, Kind: m.kind.Kind})
	})
	a.warnOfDropped(claimed, "AppProject "+a.applier.projectName()+" does not permit the whole kind")
}

func (p *planner) isClusterScoped(m Mirrored) bool {
	mapping, err := p.Mapper.RESTMapping(m.kind.GroupKind())
	return err == nil && mapping.Scope.Name() == meta.RESTScopeNameRoot
}

// warnOfDropped names those of the claimed resources that the adoption no longer mirrors.
func (a *Adoption) warnOfDropped(claimed []Mirrored, cause string) {
	var dropped []Mirrored
	for _, m := range claimed {
		if !hasScope(a.Mirrored, m.Scope) {
			dropped = append(dropped, m)
			a.LeftOut = append(a.LeftOut, m.String()+" ("+cause+")")
		}
	}
	if len(dropped) > 0 {
		a.Warnings = append(a.Warnings, "the HoldPolicy does not mirror "+remedy.ListFirst(dropped, 3)+", because "+cause)
	}
}
