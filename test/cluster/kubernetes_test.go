package cluster

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestAssetsAreTakenOnlyIfTheyHaveEveryProgram(t *testing.T) {
	root := t.TempDir()
	if err := os.Mkdir(filepath.Join(root, "envtest"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, mode := range map[string]os.FileMode{"etcd": 0o700, "kube-apiserver": 0o700, "kubectl": 0o700, "kube-controller-manager": 0o600} {
		if err := os.WriteFile(filepath.Join(root, "envtest", name), nil, mode); err != nil {
			t.Fatal(err)
		}
	}
	demo, three := Options{WithoutControllerManager: true}, []string{"etcd", "kube-apiserver", "kubectl"}
	for _, row := range []struct {
		name, dir string
		world     Options
		want      []string
		message   string
	}{
		{"those of envtest are enough for the demo", filepath.Join(root, "envtest"), demo, three, "taken from"},
		{"a relative folder is in the checkout", "envtest", demo, three, "taken from " + root},
		{"a file must be executable", "envtest", Options{}, nil, "no executable kube-controller-manager\n"},
		{"a node needs more", "envtest", Options{ForNode: true}, nil, "kube-scheduler, kubelet, kube-proxy\n"},
		{"a folder that does not exist", "other", demo, nil, "KUBEBUILDER_ASSETS is not used"},
		{"no folder", "", demo, nil, ""},
	} {
		var out strings.Builder
		got := slices.Sorted(maps.Keys(findAssets(root, row.dir, row.world.kubeNames(), &out)))
		if !slices.Equal(got, row.want) || !strings.Contains(out.String(), row.message) {
			t.Errorf("%s: found %v and printed %q, want %v and %q", row.name, got, out.String(), row.want, row.message)
		}
	}
}

// Package managers put relative links into a bin folder.
func TestAProgramBehindARelativeLinkGetsIntoTheWorld(t *testing.T) {
	assets, bin := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(assets, "etcd-3"), []byte("program"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("etcd-3", filepath.Join(assets, Etcd)); err != nil {
		t.Fatal(err)
	}
	if err := findAssets("", assets, []string{Etcd}, io.Discard).linkInto(bin); err != nil {
		t.Fatal(err)
	}
	if content, err := os.ReadFile(filepath.Join(bin, Etcd)); string(content) != "program" {
		t.Errorf("the world has %q: %v", content, err)
	}
}

func TestUsersHaveTheirRolesWithoutAControllerManager(t *testing.T) {
	w, err := Start(t.Context(), Options{WithoutFlux: true, WithoutControllerManager: true, Out: t.Output()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := w.Stop(); err != nil {
			t.Error(err)
		}
	})
	if w.Running(ControllerManager) {
		t.Error("the controller manager runs")
	}
	for _, row := range []struct{ user, request, want string }{
		{Alice, "create rolebindings", "yes"},
		{Alice, "create commitrequests.holdfast.dev", "yes"},
		{Deployer, "list deployments.apps", "yes"},
		{Deployer, "create rolebindings", "no"},
		{GitmirrorUser, "patch configmaps", "no"},
	} {
		out, err := w.Kubectl(t.Context(), row.user, strings.Fields("-n team-a auth can-i "+row.request)...)
		if strings.TrimSpace(out) != row.want {
			t.Errorf("%s, %s: got %q, %v; want %s", row.user, row.request, out, err, row.want)
		}
	}
}
