package cluster

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
)

// InstallApprovals applies the chart's policy for approvals. Its template has only names to fill, so the demo needs no Helm.
func (w *World) InstallApprovals(ctx context.Context) error {
	template, err := os.ReadFile(filepath.Join(w.root, "charts", "holdfast", "templates", "approvals.yaml"))
	if err != nil {
		return err
	}
	named := regexp.MustCompile(`\{\{.*"name" (\S+).*`).ReplaceAllString(string(template), "name: $1")
	return w.Apply(ctx, regexp.MustCompile(`\{\{.*`).ReplaceAllString(named, ""))
}
