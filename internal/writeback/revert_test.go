package writeback_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/objecttest"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func workload(name string) string {
	return fmt.Sprintf(`apiVersion: apps/v1
kind: Deployment
metadata:
  name: %[1]s
  namespace: shop
spec:
  replicas: 1 # at night
  template:
    spec:
      containers:
        - name: app
          image: registry.example/%[1]s:1
          env:
            # the first
            - name: A
              value: a
`, name)
}

// replaced returns a change of the files that replaces a text in one of them.
func replaced(file, old, next string) func(rendertest.Files) {
	return func(files rendertest.Files) { files[file] = strings.Replace(files[file], old, next, 1) }
}

func TestARevertGivesTheFilesBack(t *testing.T) {
	plain := rendertest.Files{"prod/web.yaml": workload("web"), "prod/db.yaml": workload("db")}
	shared := rendertest.Files{"prod/all.yaml": workload("web") + "---\n" + workload("db")}
	overlay := rendertest.Files{
		"base/web.yaml": workload("web"), "base/db.yaml": workload("db"), "base/kustomization.yaml": "resources:\n  - web.yaml\n  - db.yaml\n",
		"prod/kustomization.yaml": "resources:\n  - ../base\n",
	}
	generator := rendertest.Files{"prod/web.yaml": workload("web") + "          envFrom:\n            - configMapRef: {name: web}\n",
		"prod/kustomization.yaml": "namespace: shop\nresources: [web.yaml]\nconfigMapGenerator:\n  - name: web\n    literals:\n      - level=info\n"}
	const container = "spec.template.spec.containers[app]"
	id := func(name string) object.Identity {
		return object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Namespace: "shop", Name: name}
	}
	edit := func(name, path string, old, value any) writeback.Intent {
		return writeback.Intent{Object: id(name), Changes: []object.Change{{Path: objecttest.Path(t, path), Old: old, Value: value, Remove: value == nil}}}
	}
	scale, scaleDB := edit("web", "spec.replicas", 1, 5), edit("db", "spec.replicas", 1, 2)
	image := edit("web", container+".image", "registry.example/web:1", "registry.example/web:2")
	addVariable := edit("web", container+".env[B]", nil, map[string]any{"name": "B", "value": "b"})
	addVariable.Changes[0].After = "A"
	dropVariable := edit("web", container+".env[A]", map[string]any{"name": "A", "value": "a"}, nil)
	variableOfDB := edit("db", container+".env[A].value", "a", "x")
	label := edit("web", "metadata.labels", nil, map[string]any{"bad": "yes"})
	deletion := writeback.Intent{Object: id("web"), Gone: true}
	creation := writeback.Intent{Object: id("new"), Resource: "deployments", Create: true, Made: true,
		Whole: map[string]any{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": map[string]any{"name": "new", "namespace": "shop"}}}
	level := edit("", "data.level", "info", "debug")
	level.Object = object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "web-2222222222"}

	for _, row := range []struct {
		name  string
		files rendertest.Files
		edits []writeback.Intent     // one commit; the first is taken back
		push  func(rendertest.Files) // a later commit; may be nil
		want  string
	}{
		{"a scale", plain, []writeback.Intent{scale}, nil, "Update web spec.replicas"},
		{"a new variable", plain, []writeback.Intent{addVariable}, nil, "Update web -" + container + ".env[B]"},
		{"a removed variable, with its comment", plain, []writeback.Intent{dropVariable}, nil, "Update web " + container + ".env[A]"},
		{"the first label", plain, []writeback.Intent{label}, nil, "Update web -metadata.labels.bad"},
		{"a deletion", plain, []writeback.Intent{deletion}, nil, "Create web"},
		{"a creation", plain, []writeback.Intent{creation}, nil, "Delete new"},
		{"an image of a base", overlay, []writeback.Intent{image}, nil, "Update web " + container + ".image"},
		{"a patch for a base", overlay, []writeback.Intent{addVariable}, nil, "Update web -" + container + ".env[B]"},
		{"a deletion from a base", overlay, []writeback.Intent{deletion}, nil, "Create web"},
		{"a creation in an overlay", overlay, []writeback.Intent{creation}, nil, "Delete new"},
		{"a literal, and not the workload that reads it", generator, []writeback.Intent{level}, nil, "Update web- data.level"},
		{"another object of the file keeps its edit", shared, []writeback.Intent{scale, scaleDB}, nil, "Update web spec.replicas"},
		{"another object keeps its patch", overlay, []writeback.Intent{addVariable, variableOfDB}, nil, "Update web -" + container + ".env[B]"},
		{"a later push of another field stays", plain, []writeback.Intent{scale}, replaced("prod/web.yaml", "web:1", "web:3"), "Update web spec.replicas"},
		{"a later push to the hidden line decides again", overlay, []writeback.Intent{image}, replaced("base/web.yaml", "web:1", "web:3"), "Update web " + container + ".image"},
		{"a later comment in the same line stays", plain, []writeback.Intent{scale}, replaced("prod/web.yaml", "at night", "always"), "Update web spec.replicas"},
		{"a later value is in the way", plain, []writeback.Intent{scale}, replaced("prod/web.yaml", "replicas: 5", "replicas: 6"), "has changed spec.replicas of apps/Deployment shop/web"},
		{"a later deletion is in the way", plain, []writeback.Intent{scale}, func(f rendertest.Files) { delete(f, "prod/web.yaml") }, "has deleted apps/Deployment shop/web"},
		{"a later creation is in the way", plain, []writeback.Intent{deletion}, func(f rendertest.Files) { f["prod/web.yaml"] = strings.Replace(workload("web"), "web:1", "web:3", 1) }, "has created apps/Deployment shop/web again"},
		{"a push has taken it back", plain, []writeback.Intent{scale}, replaced("prod/web.yaml", "replicas: 5", "replicas: 1"), ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			planner := writeback.NewPlanner(100, kustomize.Build)
			commit := func(edits []writeback.Intent) rendertest.Files {
				plan, err := planner.Plan("prod", writeback.Reading{}, row.files.In("prod"), nil, edits)
				if err != nil || len(plan.Written) != len(edits) {
					t.Fatalf("the edits are not written: %v, %+v", err, plan.Refused)
				}
				return row.files.Commit(plan.Files)
			}
			after, want := commit(row.edits), commit(row.edits[1:])
			now := maps.Clone(after)
			if row.push != nil {
				row.push(now)
				row.push(want)
			}
			got, err := planner.Revert("prod", writeback.Reading{}, now.In("prod"), writeback.Reversal{
				Before: row.files.In("prod"), After: after.In("prod"), Edited: []object.Identity{row.edits[0].Object}, Only: len(row.edits) > 1,
			})
			if err != nil || summaryOf(got) != row.want {
				t.Fatalf("%q, %v; want %q", summaryOf(got), err, row.want)
			}
			if got.Uncovers != strings.Contains(row.name, "hidden line") {
				t.Errorf("uncovers: %t", got.Uncovers)
			}
			if got.InTheWay != "" || len(got.Objects) == 0 {
				want = now
			}
			if diff := cmp.Diff(want, now.Commit(got.Files)); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}

func TestTheRevertOfOneValueLeavesTheLineOfTheBaseToDecide(t *testing.T) {
	const (
		head   = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web, namespace: shop}\nspec:\n  values:\n"
		stays  = "    limits:\n      memory: 200Mi\n"
		before = head + "    replicas: 3\n"
	)
	folder := func(tagOfBase, patch string) rendertest.Files {
		return rendertest.Files{
			"base/release.yaml": head + "    redis:\n      tag: " + tagOfBase + "\n", "base/kustomization.yaml": "resources: [release.yaml]\n",
			"prod/values.yaml": patch, "prod/kustomization.yaml": "resources: [../base]\npatches: [{path: values.yaml}]\n",
		}
	}
	edited := before + stays + "    redis:\n      tag: hot\n"
	now := folder("v2", edited)
	got, err := writeback.NewPlanner(100, kustomize.Build).Revert("prod", writeback.Reading{}, now.In("prod"), writeback.Reversal{
		Before: folder("v1", before).In("prod"), After: folder("v1", edited).In("prod"), Only: true, Stay: []string{"limits.memory"},
		Edited: []object.Identity{{Group: "helm.toolkit.fluxcd.io", Version: "v2", Kind: "HelmRelease", Namespace: "shop", Name: "web"}},
	})
	if diff := cmp.Diff(folder("v2", before+stays), now.Commit(got.Files)); err != nil || diff != "" || !got.Uncovers {
		t.Errorf("%v, uncovers: %t (-want +got)\n%s", err, got.Uncovers, diff)
	}
}

func TestTheRevertOfAValueInAFileKeepsAPushToTheNextLine(t *testing.T) {
	const before, limit = "# of prod\nimage:\n  tag: v1 # by the bot\n", "resources:\n  limits:\n    memory: 256Mi\n"
	released := strings.Replace(before, "v1", "v2", 1)
	folder := func(values string) rendertest.Files {
		return rendertest.Files{"prod/web.yaml": values, "prod/kustomization.yaml": "namespace: shop\nconfigMapGenerator: [{name: web, files: [values.yaml=web.yaml]}]\n"}
	}
	id := object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "web-2222222222"}
	for _, row := range []struct{ rule, pushed, want string }{
		{"another value", released + limit, released},
		{"another value of the added map", before + limit + "    cpu: 1\n", before + "resources:\n  limits:\n    cpu: 1\n"},
		{"the same value is in the way", released + strings.Replace(limit, "256", "512", 1), ""},
	} {
		now := folder(row.pushed)
		got, err := writeback.NewPlanner(100, kustomize.Build).Revert("prod", writeback.Reading{}, now.In("prod"), writeback.Reversal{
			Before: folder(before).In("prod"), After: folder(before + limit).In("prod"),
			Edited: []object.Identity{id}, Values: []v1alpha1.HelmEdit{{Document: id.Reference()}},
		})
		if text := string(got.Files["prod/web.yaml"]); err != nil || text != row.want || (got.InTheWay != "") != (row.want == "") {
			t.Errorf("%s: %v, in the way: %q\n%s", row.rule, err, got.InTheWay, text)
		}
	}
}

// summaryOf returns what is in the way, or the objects and fields. A removed field has a minus, and a generated name ends with one.
func summaryOf(r writeback.Reverted) string {
	if r.InTheWay != "" {
		return r.InTheWay
	}
	var words []string
	for _, o := range r.Objects {
		words = append(words, string(o.Action), strings.SplitAfter(o.Object.Name, "-")[0])
		for _, field := range o.Fields {
			words = append(words, map[bool]string{true: "-"}[field.Remove]+object.PathOf(field).String())
		}
	}
	return strings.Join(words, " ")
}

func TestTheRevertOfASharedTagLeavesAWorkloadWithItsOwnLine(t *testing.T) {
	at := func(tag string) rendertest.Files {
		return rendertest.Files{
			"prod/web.yaml":           workload("web"),
			"prod/worker.yaml":        strings.Replace(workload("worker"), "example/worker", "example/web", 1),
			"prod/db.yaml":            strings.Replace(workload("db"), "db:1", "db:"+tag, 1),
			"prod/kustomization.yaml": "resources: [web.yaml, worker.yaml, db.yaml]\nimages:\n  - name: registry.example/web\n    newTag: " + tag + "\n",
		}
	}
	web := object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Namespace: "shop", Name: "web"}
	bad, good := at("v2"), at("v1")
	reversal := writeback.Reversal{Before: bad.In("prod"), After: good.In("prod"), Edited: []object.Identity{web}, Only: true}
	got, err := writeback.NewPlanner(100, kustomize.Build).Revert("prod", writeback.Reading{}, good.In("prod"), reversal)
	if err != nil {
		t.Fatal(err)
	}
	want := maps.Clone(good)
	want["prod/kustomization.yaml"] = bad["prod/kustomization.yaml"]
	if diff := cmp.Diff(want, good.Commit(got.Files)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestARevertNeedsARunIfItReachesAnObjectWithoutAnEdit(t *testing.T) {
	at := func(tag string) render.Tree {
		return rendertest.Files{
			"prod/web.yaml":           workload("web"),
			"prod/worker.yaml":        strings.Replace(workload("worker"), "example/worker", "example/web", 1),
			"prod/kustomization.yaml": "resources: [web.yaml, worker.yaml]\nimages:\n  - name: registry.example/web\n    newTag: " + tag + "\n",
		}.In("prod")
	}
	web := object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Namespace: "shop", Name: "web"}
	worker := web
	worker.Name = "worker"
	for name, row := range map[string]struct {
		edited         []object.Identity
		only, needsRun bool
	}{
		"the commit of one edit":  {edited: []object.Identity{web}, needsRun: true},
		"only the edited object":  {edited: []object.Identity{web}, only: true, needsRun: true},
		"the commit of two edits": {edited: []object.Identity{web, worker}},
	} {
		reversal := writeback.Reversal{Before: at("v2"), After: at("v1"), Edited: row.edited, Only: row.only}
		got, err := writeback.NewPlanner(100, kustomize.Build).Revert("prod", writeback.Reading{}, at("v1"), reversal)
		if err != nil || len(got.Objects) != 2 || got.NeedsRun != row.needsRun {
			t.Errorf("%s: reverts %d objects, and needs a run: %t; %v", name, len(got.Objects), got.NeedsRun, err)
		}
	}
}
