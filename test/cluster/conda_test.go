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
				if found := fromCondaForge(t.Context(), cache, []string{Etcd}); found != nil {
					t.Errorf("found %v", found)
				}
			}
			if !strings.Contains(out.String(), row.message) {
				t.Errorf("printed %q, want %q", out.String(), row.message)
			}
		})
	}
}

func TestPinnedKeepsTheDemoFromCondaForge(t *testing.T) {
	for value, want := range map[string]bool{"": true, "1": false} {
		t.Setenv(pinnedVariable, value)
		if got := (Options{}).ForDemo().condaForge; got != want {
			t.Errorf("with PINNED=%s, condaForge is %t", value, got)
		}
	}
}
