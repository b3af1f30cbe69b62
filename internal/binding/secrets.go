package binding

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// AllowsSecrets reports whether a GitTarget may mirror the Secrets of a namespace. That must be its own, or one that the
// KubeProvider lends it by name. "*" and allowCrossNamespace do not count. p may be nil.
func AllowsSecrets(p *v1alpha1.KubeProvider, target v1alpha1.NamespacedReference, namespace string) bool {
	if namespace == target.Namespace {
		return true
	}
	return p != nil && slices.ContainsFunc(p.Spec.AllowedGitTargets, func(loan v1alpha1.AllowedGitTarget) bool {
		isBorrower := loan.Namespace == target.Namespace && (loan.Name == "" || loan.Name == target.Name)
		return isBorrower && slices.Contains(loan.SourceNamespaces, namespace)
	})
}
