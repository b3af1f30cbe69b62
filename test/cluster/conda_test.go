package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/test/cluster/buildcache"
)

func TestWithoutCondaForgeTheProgramsAreLeftToGo(t *testing.T) {
	for _, row := range []struct{ name, micromamba, message string }{
		{"micromamba is missing", "", ""},
		{"micromamba fails", "#!/bin/sh\necho no network\nexit 1\n", "so etcd and Kubernetes are compiled: micromamba create: exit status 1\nno network"},
	} {
		t.Run(row.name, func(t *testing.T) {
			bin := t.TempDir()
			t.Setenv("PATH", bin)
			if row.micromamba != "" {
				if err := os.WriteFile(filepath.Join(bin, "micromamba"), []byte(row.micromamba), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			var out strings.Builder
			cache := buildcache.Cache{Dir: t.TempDir(), Out: &out}
			for range 2 { // a failed install does not count as finished
				found, err := condaKubernetes(t.Context(), cache, versions{condaKubernetes: "1.34"}, []string{Etcd})
				if found != nil || err != nil {
					t.Errorf("found %v, with the error %v", found, err)
				}
			}
			if _, err := condaKubernetes(t.Context(), cache, versions{condaKubernetes: "1.30", condaRequired: true}, []string{Etcd}); err == nil {
				t.Error("another Kubernetes stands in for a required one")
			}
			if !strings.Contains(out.String(), row.message) {
				t.Errorf("printed %q, want %q", out.String(), row.message)
			}
		})
	}
}

func TestTheEnvironmentChoosesKubernetes(t *testing.T) {
	for _, row := range []struct {
		pinned, versions, conda string
		refused                 bool
	}{
		{conda: "1.34"},
		{pinned: "1"},
		{versions: "newest"},
		{versions: "oldest", conda: "1.30"},
		{versions: "oldest", pinned: "1", conda: "1.30"},
		{versions: "old", refused: true},
	} {
		t.Setenv(pinnedVariable, row.pinned)
		t.Setenv(versionsVariable, row.versions)
		v, err := chosenVersions()
		if v.condaKubernetes != row.conda || (err != nil) != row.refused {
			t.Errorf("%+v: conda-forge gives %q, and the error is %v", row, v.condaKubernetes, err)
		}
	}
}
