package adopt

import (
	"cmp"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/install"
)

// Mirrored is a resource in one namespace whose edits become commits.
type Mirrored struct {
	install.Scope
	kind schema.GroupVersionKind
}

// steering are the kinds that say what is applied. The holder writes to some of them, and that must not reach Git.
var steering = []schema.GroupKind{
	{Group: "kustomize.toolkit.fluxcd.io", Kind: Kustomization},
	{Group: "source.toolkit.fluxcd.io", Kind: "GitRepository"},
	{Group: "argoproj.io", Kind: Application},
	{Group: "argoproj.io", Kind: ApplicationSet},
}

// chooseKinds returns what to mirror of an applier's objects, and names the resources that are left out, each with its reason.
func chooseKinds(applied []AppliedKind, mapper meta.RESTMapper, o Options) (mirrored []Mirrored, leftOut []string) {
	for _, k := range applied {
		mapping, err := mapper.RESTMapping(k.GroupKind)
		if err != nil {
			leftOut = append(leftOut, k.String()+" (the cluster does not serve it)")
			continue
		}
		m := Mirrored{install.Scope{Namespace: k.Namespace, Group: k.Group, Resource: mapping.Resource.Resource}, mapping.GroupVersionKind}
		if mapping.Scope.Name() == meta.RESTScopeNameRoot {
			m.Namespace = ""
		}
		if why := leaveOut(m, o); why != "" {
			leftOut = append(leftOut, m.GroupResource()+" ("+why+")")
		} else {
			mirrored = append(mirrored, m)
		}
	}
	slices.SortFunc(mirrored, func(a, b Mirrored) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Resource, b.Resource))
	})
	slices.Sort(leftOut)
	return slices.Compact(mirrored), slices.Compact(leftOut)
}

// leaveOut returns why a resource is not mirrored, or "".
func leaveOut(m Mirrored, o Options) string {
	switch kind := m.kind.GroupKind(); {
	case kind == schema.GroupKind{Kind: "Secret"}:
		return "never"
	case slices.Contains(steering, kind), kind.Group == v1alpha1.GroupVersion.Group:
		return "they steer what is applied"
	case slices.Contains(o.Except, m.GroupResource()), slices.Contains(o.Except, m.Resource):
		return "--except"
	case kind.Group == rbacv1.GroupName && !o.RBAC:
		return "only with --rbac"
	case m.Namespace == "" && !o.ClusterScoped:
		return "only with --cluster-scoped"
	}
	return ""
}
