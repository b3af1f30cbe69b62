package attacks

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// pinned is the version of a module that the go.mod in a folder requires, without the v.
func pinned(t *testing.T, folder, module string) string {
	t.Helper()
	m := regexp.MustCompile(`(?m)^(?:require)?\s*` + regexp.QuoteMeta(module) + ` v(\S+)`).FindStringSubmatch(read(t, filepath.Join(folder, "go.mod")))
	if m == nil {
		t.Fatalf("%s/go.mod does not require %s", folder, module)
	}
	return m[1]
}

func TestTheGuideForAnInstallSaysWithWhichVersionsTheTestsRun(t *testing.T) {
	release := strings.Split(pinned(t, "test/cluster/fluxcli", "github.com/fluxcd/flux2/v2"), ".")
	want := fmt.Sprintf("The tests run with Kubernetes %s, with kustomize-controller %s and source-controller %s as in Flux %s, and with Helm %s.",
		pinned(t, "test/cluster/kube", "k8s.io/kubernetes"),
		pinned(t, "test/cluster/flux", "github.com/fluxcd/kustomize-controller"),
		pinned(t, "test/cluster/flux", "github.com/fluxcd/source-controller"),
		strings.Join(release[:2], "."), pinned(t, "test/chart", "helm.sh/helm/v4"))
	if page := strings.Join(strings.Fields(read(t, "docs/reference/versions.md")), " "); !strings.Contains(page, want) {
		t.Errorf("docs/reference/versions.md does not say %q", want)
	}
}
