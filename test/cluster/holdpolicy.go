package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
)

// AllowHoldPolicies gives gitmirror the rights that the chart gives it for a namespace in holdPolicy.namespaces.
func (w *World) AllowHoldPolicies(ctx context.Context, namespace string) error {
	roles, err := os.ReadFile(filepath.Join(w.root, "charts", "holdfast", "files", "policy", "clusterroles.yaml"))
	if err != nil {
		return err
	}
	return errors.Join(
		w.Apply(ctx, string(roles)),
		w.bind(ctx, "", "holdfast-gitmirror-editors", "ClusterRole", GitmirrorUser),
		w.bind(ctx, namespace, "holdfast-gitmirror-policy", "ClusterRole", GitmirrorUser),
	)
}
