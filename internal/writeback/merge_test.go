package writeback

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

func TestARenamedContainerChangesOneLine(t *testing.T) {
	const git = web + "  containers:\n  - name: app # the shop\n    image: web:1 # pinned\n"
	const live = git + "    imagePullPolicy: IfNotPresent\n    env: [{name: TOKEN, value: of-an-operator}]\n"
	rename := strings.NewReplacer("name: app", "name: main").Replace
	in := Intent{Object: webID, Changes: object.Diff(filled(t, live), filled(t, rename(live)))}
	got, err := NewPlanner(1, nil).Plan(".", Reading{}, &folder{files: map[string]string{"web.yaml": git}}, nil, []Intent{in})
	if err != nil || string(got.Files["web.yaml"]) != rename(git) {
		t.Errorf("wrote %s, refused %v, %v", got.Files, got.Refused, err)
	}
}

// Each row is a live edit from old to live while Git says git. since is what Git said when the edit was made; empty: the same.
func TestAnEditKeepsWhatOnlyGitHas(t *testing.T) {
	const head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: shop}\nspec:\n"
	for _, row := range []struct{ says, old, live, since, git, want string }{
		{"a removed element leaves no nameless rest", "env: [{name: A}, {name: B, value: b}]", "env: [{name: B, value: b}]", "",
			"env: [{name: A, value: ''}, {name: B, value: b}]", "env: [{name: B, value: b}]"},
		{"a removed probe leaves no rest", "x: 1, probe: {exec: {command: [a]}}", "x: 1", "",
			"x: 1, probe: {exec: {command: [a]}, initialDelaySeconds: 0}", "x: 1"},
		{"the last live element goes, the one that only Git has stays", "x: 1, env: [{name: A, value: a}]", "x: 1", "",
			"x: 1, env: [{name: A, value: a}, {name: B, value: b}]", "x: 1, env: [{name: B, value: b}]"},
		{"a line that nobody touched stays", `t: "a\nb\nc\nd\n"`, `t: "a\nB\nc\nd\n"`, "", `t: "x\na\nb\nc\n"`, `t: "x\na\nB\nc\n"`},
		{"an edit that Git does not have is not taken for done", "args: [a, b, c, d]", "args: [b, d]", "", "args: [b, c]", "args: [b, d]"},
		{"a later push that removes an element is not undone", "env: [{name: A}, {name: B}, {name: C}]", "env: [{name: C}, {name: A}, {name: B}]",
			"env: [{name: A}, {name: B}, {name: C}]", "env: [{name: A}, {name: C}]", "env: [{name: A}, {name: C}]"},
	} {
		t.Run(row.says, func(t *testing.T) {
			obj := func(spec string) map[string]any {
				m, err := yamledit.Decode([]byte(head + "  {" + spec + "}\n"))
				if err != nil {
					t.Fatal(err)
				}
				return m
			}
			file := func(spec string) *folder {
				return &folder{files: map[string]string{"apps/web.yaml": head + "  {" + spec + "}\n"}}
			}
			var since render.Tree
			if row.since != "" {
				since = file(row.since)
			}
			id := object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Namespace: "shop", Name: "web"}
			got, err := NewPlanner(10, kustomize.Build).Plan("apps", Reading{}, file(row.git), since, []Intent{{Object: id, Changes: object.Diff(obj(row.old), obj(row.live))}})
			if err != nil {
				t.Fatal(err)
			}
			text := string(got.Files["apps/web.yaml"])
			if text == "" {
				text = file(row.git).files["apps/web.yaml"]
			}
			doc, err := yamledit.Decode([]byte(text))
			if err != nil {
				t.Fatal(err)
			}
			if !object.SameValue(doc, obj(row.want)) {
				t.Errorf("refused %d; Git says %s", len(got.Refused), strings.TrimSpace(text[len(head):]))
			}
		})
	}
}
