package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

// InstallApprovals applies the chart's policy for approvals. Its templates have only names to fill, so the demo needs no Helm.
func (w *World) InstallApprovals(ctx context.Context) error {
	var template []byte
	for _, name := range []string{"policy.yaml", "binding.yaml", "clusterrole.yaml"} {
		text, err := os.ReadFile(filepath.Join(w.root, "charts", "holdfast", "templates", "gate", name))
		if err != nil {
			return err
		}
		template = fmt.Appendf(template, "---\n%s", text)
	}
	named := regexp.MustCompile(`\{\{.*"name" (\S+).*`).ReplaceAllString(string(template), "name: $1")
	return w.Apply(ctx, regexp.MustCompile(`\{\{.*`).ReplaceAllString(named, ""))
}
