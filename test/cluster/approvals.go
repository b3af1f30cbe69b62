package cluster

import (
	"context"
	"path/filepath"
)

// InstallApprovals applies the chart's policy for approvals.
func (w *World) InstallApprovals(ctx context.Context) error {
	objects, err := readFolder(filepath.Join(w.root, "charts", "holdfast", "files", "gate"))
	if err != nil {
		return err
	}
	return w.apply(ctx, objects)
}
