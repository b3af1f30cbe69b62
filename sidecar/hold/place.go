package hold

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// Place says in which cluster the appliers of a holder are.
type Place struct {
	Home     string // uid of the cluster of the triggers
	Provider string // the KubeProvider of a holder for another cluster; "": the appliers are at Home
	Cluster  string // uid of that other cluster; "" if it is not known
}

// Has reports whether a trigger names an applier of this place. provider is its KubeProvider, or nil if that does not exist. The
// trigger's status then says where the applier is, so that only the holder that can hand it back lets the trigger go.
func (p Place) Has(t v1alpha1.Trigger, provider *v1alpha1.KubeProvider) bool {
	cluster, home := t.Reported().ApplierCluster, t.Reported().ApplierCluster == ""
	if provider != nil {
		cluster = provider.Status.ClusterUID
		home = !provider.Remote() || cluster == p.Home
	}
	switch {
	case home || p.Provider == "":
		return home && p.Provider == ""
	case p.Cluster == "":
		return t.Common().Cluster() == p.Provider
	}
	return cluster == p.Cluster
}

// strandedAfter is how long a deleted trigger waits for a cluster that does not answer.
const strandedAfter = 10 * time.Minute

// Stranded reports whether to let a deleted trigger go, although the cluster of its applier does not answer. Without its
// KubeProvider, nothing says that the cluster will come back.
func Stranded(deleted, now time.Time, provider *v1alpha1.KubeProvider) bool {
	return provider == nil || now.Sub(deleted) >= strandedAfter
}
