package binding

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// SourceNamespace returns the namespace whose objects a WatchRule mirrors. "*" is all of them, and cluster-scoped objects.
func SourceNamespace(rule *v1alpha1.WatchRule) string {
	return cmp.Or(rule.Spec.SourceNamespace, rule.Namespace)
}

// Covers reports whether a WatchRule is about a namespace. It is empty for a cluster-scoped object.
func Covers(rule *v1alpha1.WatchRule, namespace string) bool {
	from := SourceNamespace(rule)
	return from == "*" || from == namespace
}

// NamesResource reports whether one of the rules names a resource of a group.
func NamesResource(rules []v1alpha1.ResourceRule, group, resource string) bool {
	return slices.ContainsFunc(rules, func(r v1alpha1.ResourceRule) bool {
		return slices.Contains(r.APIGroups, group) && slices.Contains(r.Resources, resource)
	})
}

// Mirrors reports whether one of the WatchRules names a resource in a namespace.
func Mirrors(rules []v1alpha1.WatchRule, resource schema.GroupResource, namespace string) bool {
	return slices.ContainsFunc(rules, func(rule v1alpha1.WatchRule) bool {
		return Covers(&rule, namespace) && NamesResource(rule.Spec.Rules, resource.Group, resource.Resource)
	})
}

// AllowsSource reports whether p lets a WatchRule mirror its source namespace.
func AllowsSource(p *v1alpha1.KubeProvider, rule *v1alpha1.WatchRule) bool {
	from := SourceNamespace(rule)
	target := v1alpha1.NamespacedReference{Namespace: rule.Namespace, Name: rule.Spec.GitTargetRef.Name}
	return from == rule.Namespace || p.Spec.AllowCrossNamespace.Sources || Lends(p, target, from)
}
