package cluster

import (
	"context"
	"fmt"

	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// PrepareLease lets gitmirror renew its Lease, as the chart does, and returns the arguments that turn that on. The holder can then
// tell that gitmirror is absent. It would say the same of each later gitmirror of this world that lacks these arguments.
func (w *World) PrepareLease(ctx context.Context) ([]string, error) {
	return []string{"--identity=gitmirror"}, w.Apply(ctx, fmt.Sprintf(`---
{apiVersion: v1, kind: Namespace, metadata: {name: %[1]s}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: gitmirror-lease, namespace: %[1]s}, rules: [
  {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]},
  {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [%[2]s], verbs: [get, update]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: gitmirror-lease, namespace: %[1]s},
  roleRef: {kind: Role, name: gitmirror-lease}, subjects: [{kind: User, name: %[3]q}]}`, HoldfastNamespace, presence.LeaseName, GitmirrorUser))
}
