package command

import (
	"bytes"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

func TestInstallChecksItsArgumentsBeforeTheCluster(t *testing.T) {
	const understood = "find the cluster"
	for line, want := range map[string]string{
		"holdfast install --image=":                   "is not REPOSITORY:TAG",
		"holdfast install --image a:1 --keep-version": "keep-version",
		"holdfast install --applier fleet":            "flux or argocd",
		"holdfast install --set replicas":             "has no value",
		"holdfast install -f missing.yaml":            "missing.yaml",
		"holdfast install --chart oci://a/b":          "needs --export",
		"holdfast install --export --chart a/b":       "takes oci://",
		"holdfast install -n Ops":                     "not the name of a namespace",
		"holdfast uninstall --timeout 0s":             "--timeout",

		remedy.Release{}.Upgrade():          understood,
		remedy.Release{}.Upgrade("a={b,c}"): understood,
	} {
		var out, errs bytes.Buffer
		code := Run(t.Context(), append(strings.Fields(line)[1:], "--kubeconfig=/none"), nil, &out, &errs)
		if !strings.Contains(errs.String(), want) || (code == exitUsage) == (want == understood) {
			t.Errorf("%s: exit code %d, %q; want %q", line, code, &errs, want)
		}
	}
}
