package binding

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remote/address"
)

// Cluster is a cluster, by the name of its KubeProvider.
type Cluster string

// ApplierCluster returns the cluster in which the applier of a trigger runs.
func ApplierCluster(t v1alpha1.Trigger) Cluster { return Cluster(t.Common().Cluster()) }

// MirroredCluster returns the cluster that has the objects of a GitTarget.
func MirroredCluster(t *v1alpha1.GitTarget) Cluster {
	return Cluster(cmp.Or(t.Spec.KubeProviderRef.Name, v1alpha1.DefaultKubeProvider))
}

// IsHome reports whether the name alone says that Holdfast runs in this cluster. SameCluster also knows its further KubeProviders.
func (c Cluster) IsHome() bool { return c == v1alpha1.DefaultKubeProvider }

// OtherName returns the name for a message. It is empty for Holdfast's own cluster, which needs no mention.
func (c Cluster) OtherName() string {
	if c.IsHome() {
		return ""
	}
	return string(c)
}

// Providers are the KubeProviders of a GitTarget and of its trigger. One that does not exist is nil.
type Providers struct {
	Mirrored *v1alpha1.KubeProvider
	Applier  *v1alpha1.KubeProvider
}

// SameCluster reports whether two KubeProviders are known to be one cluster.
func SameCluster(a, b *v1alpha1.KubeProvider) bool {
	if a == nil || b == nil {
		return false
	}
	return a.Name == b.Name || !a.Remote() && !b.Remote() || a.Status.ClusterUID != "" && a.Status.ClusterUID == b.Status.ClusterUID
}

// Reaches reports whether the trigger's applier applies to the cluster that the target mirrors. destination is the normal address or the
// name that the applier has for its cluster.
func (p Providers) Reaches(trigger v1alpha1.Trigger, target *v1alpha1.GitTarget, destination string) bool {
	if destination == "" {
		return MirroredCluster(target) == ApplierCluster(trigger) || SameCluster(p.Applier, p.Mirrored)
	}
	return IsKnownAs(p.Mirrored, destination)
}

// IsKnownAs reports whether a destination, which is a normal address or a name, stands for the cluster of p. p may be nil.
func IsKnownAs(p *v1alpha1.KubeProvider, destination string) bool {
	return p != nil && destination != "" && slices.ContainsFunc(append([]string{p.Status.Server}, p.Spec.Aliases...),
		func(known string) bool { return address.Normal(known) == destination })
}

// ConnectedDestination returns the name of the connected cluster to which the applier of a trigger applies, or "".
func ConnectedDestination(t v1alpha1.Trigger, providers []v1alpha1.KubeProvider) string {
	source := t.Reported().Source
	for i := range providers {
		if p := &providers[i]; source != nil && p.Connected() && IsKnownAs(p, source.Destination) {
			return p.Name
		}
	}
	return ""
}

// judgeCluster returns the fate of a GitTarget by its cluster alone, and why it does not fit.
func judgeCluster(c Candidate, trigger v1alpha1.Trigger, destination string) (fate, string) {
	name, mirrored, applier := c.Target.Name, MirroredCluster(&c.Target), trigger.Applier().Kind
	switch p := c.Providers.Mirrored; {
	case c.Barred:
		return refused, fmt.Sprintf("GitTarget %s names KubeProvider %s, which does not admit this namespace (spec.accessFrom)", name, mirrored)
	case c.Providers.Reaches(trigger, &c.Target, destination):
		return fits, ""
	case p != nil && p.Remote() && p.Status.ClusterUID == "":
		return undecided, fmt.Sprintf("GitTarget %s waits until gitmirror has reached the cluster of KubeProvider %s; see its status", name, mirrored)
	case p == nil && destination != "":
		return undecided, fmt.Sprintf("GitTarget %s names KubeProvider %s (spec.kubeProviderRef), which does not exist; create it", name, mirrored)
	case destination == "":
		return refused, fmt.Sprintf("GitTarget %s mirrors the cluster of KubeProvider %s (spec.kubeProviderRef), but the %s is in that of %s",
			name, mirrored, applier, trigger.Common().Cluster())
	case p.Connected():
		return mismatched, fmt.Sprintf("GitTarget %s mirrors the cluster of KubeProvider %s, but the %s applies to %q, which is none of its aliases; "+
			"run holdfast connect for the app's cluster", name, mirrored, applier, destination)
	}
	return mismatched, fmt.Sprintf("GitTarget %s mirrors the cluster of KubeProvider %s (spec.kubeProviderRef), but the %s applies to %q; "+
		"make a GitTarget whose kubeProviderRef names that cluster (kubectl get kubeproviders.holdfast.dev -o wide). If %[2]s is that cluster, add the name to its spec.aliases", name, mirrored, applier, destination)
}

// Lends reports whether p lends a namespace of its cluster to a GitTarget. "*" as namespace is all of them. p may be nil.
func Lends(p *v1alpha1.KubeProvider, target v1alpha1.NamespacedReference, namespace string) bool {
	return p != nil && slices.ContainsFunc(p.Spec.AllowedGitTargets, func(loan v1alpha1.AllowedGitTarget) bool {
		return loan.Namespace == target.Namespace && (loan.Name == "" || loan.Name == target.Name) && Lists(loan.SourceNamespaces, namespace)
	})
}

// Lists reports whether a list has a namespace, by its name or by "*".
func Lists(list []string, namespace string) bool {
	return slices.Contains(list, namespace) || slices.Contains(list, "*")
}
