package binding

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Role says what an applier does in a namespace. A new object of that namespace belongs to the applier with the greatest Role.
type Role int

// Values of Role.
const (
	// SetsUp means that the applier only prepares the namespace for another one, as a platform does for a tenant.
	SetsUp Role = iota - 1
	// Absent means that it has no object in the namespace.
	Absent
	// Configures means that it has objects there, such as ConfigMaps, and no workload.
	Configures
	// Runs means that it has a workload or a Helm release there.
	Runs
	// Unknown means that its folder cannot be read. It is the greatest value, so that no other applier wins in doubt.
	Unknown
)

// IsWorkload reports whether objects of a kind run pods.
func IsWorkload(kind string) bool { return slices.Contains(workloadKinds, kind) }

// The kinds are listed without their groups, because operators reuse these names for the same purposes.
var (
	workloadKinds = []string{"CronJob", "DaemonSet", "Deployment", "DeploymentConfig", "HelmRelease", "Job", "Pod", "ReplicaSet", "Rollout", "StatefulSet"}
	applierKinds  = []string{"Application", "Kustomization"}
	setupKinds    = []string{
		"CiliumNetworkPolicy", "ExternalSecret", "GitRepository", "LimitRange", "NetworkPolicy", "ResourceQuota", "Role", "RoleBinding",
		"SealedSecret", "Secret", "SecretStore", "ServiceAccount",
	}
)

// RoleOf returns the role of an applier that has objects of these kinds in a namespace.
func RoleOf(kinds []schema.GroupKind) Role {
	if len(kinds) == 0 {
		return Absent
	}
	role, hasApplier := SetsUp, false
	for _, k := range kinds {
		switch {
		case slices.Contains(workloadKinds, k.Kind):
			return Runs
		case slices.Contains(applierKinds, k.Kind):
			hasApplier = true
		case !slices.Contains(setupKinds, k.Kind):
			role = Configures
		}
	}
	if hasApplier {
		return SetsUp
	}
	return role
}

// AcceptsAlone reports whether an applier with objects of these kinds in a namespace gets a new object there, if it has no rival.
// A folder of NetworkPolicies gets another NetworkPolicy, and no ConfigMap. A folder that gives the namespace to a tenant's
// Kustomization gets neither.
func AcceptsAlone(kinds []schema.GroupKind, added schema.GroupKind) bool {
	if RoleOf(kinds) != SetsUp {
		return true
	}
	for _, k := range kinds {
		if slices.Contains(applierKinds, k.Kind) {
			return false
		}
	}
	return slices.Contains(kinds, added)
}
