package target

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

func TestANewObjectHasOneOwner(t *testing.T) {
	// A team is a namespace of GitTargets and a repository. The first neighbour of a row is the oldest.
	of := func(team string, role binding.Role) Neighbour {
		n := Neighbour{Has: func(object.Identity) bool { return false }, Role: func(string) binding.Role { return role }}
		n.Name.Namespace, n.Repository, _ = strings.Cut(team, " ")
		n.Resources = []Resource{configMaps}
		return n
	}
	documented, left := of("flux fleet", binding.SetsUp), of("flux fleet", binding.Runs)
	documented.Has = func(object.Identity) bool { return true }
	left.Left = true
	created := editOfWeb
	created.Create = true
	for _, row := range []struct {
		rule string
		all  []Neighbour
		want string // the targets that make a document
	}{
		{"the tenant, and not the platform", []Neighbour{of("flux fleet", binding.SetsUp), of("shop shop", binding.Runs)}, "b"},
		{"the platform gets none while the tenant is not held", []Neighbour{of("flux fleet", binding.SetsUp)}, ""},
		{"a GitTarget in the namespace itself gets it", []Neighbour{of(created.Object.Namespace+" shop", binding.SetsUp)}, "a"},
		{"workloads count more than configuration", []Neighbour{of("flux fleet", binding.Configures), of("flux fleet", binding.Runs)}, "b"},
		{"the oldest of one team", []Neighbour{of("flux fleet", binding.Runs), of("flux fleet", binding.Runs)}, "a"},
		{"none of two repositories", []Neighbour{of("flux fleet", binding.Runs), of("flux shop", binding.Runs)}, ""},
		{"none of two namespaces", []Neighbour{of("flux fleet", binding.Runs), of("shop fleet", binding.Runs)}, ""},
		{"a folder that has the document keeps it", []Neighbour{of("shop shop", binding.Runs), documented}, "b"},
		{"a successor gets it, while the edit waits in the old target", []Neighbour{left, of("flux moved", binding.Runs)}, "ab"},
	} {
		for i := range row.all {
			n := &row.all[i]
			n.Name.Name, n.Applier.Name, n.Created = "ab"[i:i+1], "ab"[i:i+1], time.Unix(int64(i), 0)
		}
		got := ""
		for _, n := range row.all {
			if in, _ := n.PlaceAmong(row.all, created); in.Create {
				got += n.Name.Name
			}
		}
		if got != row.want {
			t.Errorf("%s: %q make a document, want %q", row.rule, got, row.want)
		}
	}
}
