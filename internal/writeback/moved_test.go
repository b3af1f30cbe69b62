package writeback

import (
	"cmp"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/objecttest"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

const remoteWeb = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: team-a}
spec:
  replicas: 2
  minReadySeconds: 5
  paused: false
  template:
    spec:
      tolerations: [{key: own}]
      containers: [{name: web, image: 'web:1', ports: [{containerPort: 80}], resources: {limits: {cpu: 1000m}}}]
`

// liveWeb is remoteWeb with defaults, a toleration of a webhook, without the replicas of an autoscaler, and after an edit of minReadySeconds.
const liveWeb = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: team-a}
spec:
  minReadySeconds: 9
  template:
    spec:
      tolerations: [{key: own}, {key: injected}]
      containers: [{name: web, image: 'web:1', ports: [{containerPort: 80, protocol: TCP}], resources: {limits: {cpu: '1'}}}]
`

func TestAnEditOfARemoteBaseIsWrittenOnlyIfTheBaseGivesTheLiveObject(t *testing.T) {
	baseWith := func(old, replacement string) rendertest.Files {
		return rendertest.Files{"kustomization.yaml": "resources: [web.yaml]", "web.yaml": strings.Replace(remoteWeb, old, replacement, 1)}
	}
	const repository = "https://git.example/o/r"
	planner := Planner{render.New(10, kustomize.Build).WithRemotes(rendertest.Remotes{
		repository + "@same": baseWith("", ""), repository + "@image": baseWith("web:1", "web:2"), repository + "@" + rendertest.Commit: baseWith("web:1", "web:2"),
		repository + "@edited": baseWith("Seconds: 5", "Seconds: 6"), repository + "@gained": baseWith("name: web, image", "name: web, args: [a], image"),
	})}
	folderAt := func(ref, more string) rendertest.Files {
		return rendertest.Files{"prod/kustomization.yaml": "resources: ['" + repository + "?ref=" + ref + "']\n" + more}
	}
	applied, errApplied := planner.Render("prod", render.Settings{}, folderAt("same", "").In("prod"))
	live, errLive := yamledit.Decode([]byte(liveWeb))
	if err := cmp.Or(errApplied, errLive); err != nil {
		t.Fatal(err)
	}
	edit := Intent{Object: webID, Whole: live, Changes: []object.Change{{Path: objecttest.Path(t, "spec.minReadySeconds"), Old: 5, Value: 9}}}
	const patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: team-a\nspec:\n  minReadySeconds: 9\n"
	for _, row := range []struct {
		says, ref, more string
		history         past
		differs         string // "": the edit is written
	}{
		{"the base is as it was applied", "same", "", past{}, ""},
		{"the tag has another image", "image", "", past{}, "containers[web].image"},
		{"the tag has another value in the edited field", "edited", "", past{}, "spec.minReadySeconds"},
		{"the tag has gained a field", "gained", "", past{}, "containers[web].args"},
		{"a commit hash cannot move", rendertest.Commit, "", past{}, ""},
		{"a push of another tag is not applied yet", "image", "", past{applied: applied}, ""},
		{"a line of the folder decides the field", "same", "images: [{name: web, newTag: '3'}]\n", past{}, ""},
		{"an earlier edit explains the field", "image", "", past{edited: []string{"spec.template"}}, ""},
	} {
		t.Run(row.says, func(t *testing.T) {
			result, err := planner.Plan("prod", Reading{History: row.history}, folderAt(row.ref, row.more).In("prod"), nil, []Intent{edit})
			switch {
			case err != nil:
				t.Fatal(err)
			case row.differs == "":
				if diff := gocmp.Diff(patch, string(result.Files["prod/web-deployment-patch.yaml"])); diff != "" || len(result.Files) != 2 {
					t.Errorf("%s\n%v", diff, result.Refused)
				}
			case len(result.Refused) != 1 || result.Refused[0].Code != render.Remote || !strings.Contains(result.Refused[0].Reason, row.differs):
				t.Errorf("refused: %+v", result.Refused)
			}
		})
	}
}

func TestEditsBesideARemoteConfigMap(t *testing.T) {
	const url = "https://files.example/settings.yaml"
	files := rendertest.Files{"web.yaml": web,
		"kustomization.yaml": "namePrefix: p-\nresources: [web.yaml, '" + url + "']\nconfigMapGenerator:\n  - {name: settings, behavior: merge, literals: [size=l]}\n"}
	scale := scaleTo(t, 3)
	scale.Object.Name = "p-web"
	resize := Intent{Object: object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "team-a", Name: "p-settings"},
		Changes: []object.Change{{Path: objecttest.Path(t, "data.size"), Old: "l", Value: "xl"}}}
	plan := func(remotes rendertest.Remotes) Result { // the GitTarget has the whole repository, and still does not own the base
		result, err := Planner{render.New(10, kustomize.Build).WithRemotes(remotes)}.Plan(".", Reading{}, files.In("."), nil, []Intent{scale, resize})
		if err != nil {
			t.Fatal(err)
		}
		return result
	}

	listed := plan(rendertest.Remotes{url: {".": "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {size: s}}"}})
	want := map[string]string{"web.yaml": strings.Replace(web, "2", "3", 1), "kustomization.yaml": strings.Replace(files["kustomization.yaml"], "size=l", "size=xl", 1)}
	if diff := gocmp.Diff(want, textsOf(listed.Files)); diff != "" {
		t.Errorf("%s\n%v", diff, listed.Refused)
	}

	unlisted := plan(rendertest.Remotes{})
	delete(want, "kustomization.yaml")
	if diff := gocmp.Diff(want, textsOf(unlisted.Files)); diff != "" || len(unlisted.Refused) != 1 || !strings.Contains(unlisted.Refused[0].Reason, "add files.example to the list") {
		t.Errorf("%s\n%v", diff, unlisted.Refused)
	}
}

func TestAnEditBesideFilesAtURLsIsWrittenToTheFolder(t *testing.T) {
	files := rendertest.Files{"web.yaml": web, "kustomization.yaml": "resources: [web.yaml]\npatches:\n- path: https://files.example/patch.yaml\n" +
		"configMapGenerator:\n- {name: settings, namespace: team-a, envs: ['https://files.example/env'], options: {disableNameSuffixHash: true}}\n"}
	resize := Intent{Object: object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "team-a", Name: "settings"},
		Changes: []object.Change{{Path: objecttest.Path(t, "data.size"), Old: "s", Value: "xl"}}}
	for _, row := range []struct {
		rule, patched string
		edit          Intent
		file, want    string
	}{
		{"another field goes to its document", "minReadySeconds", scaleTo(t, 3), "web.yaml", "replicas: 3"},
		{"a field of the patch gets a later patch", "replicas", scaleTo(t, 3), "web-deployment-patch.yaml", "replicas: 3"},
	} {
		remotes := rendertest.Remotes{
			"https://files.example/patch.yaml": {".": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: team-a}, spec: {" + row.patched + ": 2}}"},
			"https://files.example/env":        {".": "size=s"},
		}
		result, err := Planner{render.New(10, kustomize.Build).WithRemotes(remotes)}.Plan(".", Reading{}, files.In("."), nil, []Intent{row.edit, resize})
		if got := textsOf(result.Files); err != nil || !strings.Contains(got[row.file], row.want) {
			t.Errorf("%s: %v, %v, %v", row.rule, got, result.Refused, err)
		}
		for file := range result.Files {
			if strings.Contains(file, "example") {
				t.Errorf("%s: %s is written", row.rule, file)
			}
		}
	}
}

// failingHost gives no base, and is waited for no longer.
type failingHost struct{}

func (failingHost) Get(render.Address, time.Time) (*render.Base, error) {
	return nil, &render.HostError{Cause: "its host does not answer"}
}

func TestNoEditIsLostWithoutARemoteBase(t *testing.T) {
	planner := Planner{render.New(10, kustomize.Build).WithRemotes(failingHost{})}
	const withBase = "resources: [web.yaml, 'https://files.example/settings.yaml']\n"
	settings := object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "team-a", Name: "settings"}
	whole := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"namespace": "team-a", "name": "settings"}}
	for _, row := range []struct {
		rule, kustomization string
		edit                Intent
		written             bool
	}{
		{"an edit of an own object is written", withBase, scaleTo(t, 3), true},
		{"not if a missing component may change it", "resources: [web.yaml]\ncomponents: ['https://git.example/o/r/more']", scaleTo(t, 3), false},
		{"a deletion is refused", withBase, Intent{Object: settings, Resource: "configmaps", Whole: whole, Gone: true}, false},
		{"a creation is refused", withBase, Intent{Object: settings, Resource: "configmaps", Whole: whole, Create: true}, false},
	} {
		files := rendertest.Files{"web.yaml": web, "kustomization.yaml": row.kustomization}
		result, err := planner.Plan(".", Reading{}, files.In("."), nil, []Intent{row.edit})
		refused := len(result.Refused) == 1 && strings.Contains(result.Refused[0].Reason, "its host does not answer")
		if err != nil || len(result.Files) > 0 != row.written || refused == row.written {
			t.Errorf("%s: %v, %v, %v", row.rule, textsOf(result.Files), result.Refused, err)
		}
	}

	before := rendertest.Files{"web.yaml": web, "kustomization.yaml": withBase}
	handMade := Intent{Object: settings, Resource: "configmaps", Whole: whole, Gone: true, Unapplied: true}
	if result, err := planner.Plan(".", Reading{}, before.In("."), nil, []Intent{handMade}); err != nil || len(result.Refused) > 0 {
		t.Errorf("the deletion of an object that no applier has placed: %v, %v", result.Refused, err)
	}
	after := rendertest.Files{"web.yaml": web, "kustomization.yaml": withBase + "patches: [{patch: '{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: b}}'}]"}
	commit := Reversal{Before: before.In("."), After: after.In("."), Edited: []object.Identity{settings}}
	if _, err := planner.Transitions(".", Reading{}, commit); err == nil {
		t.Error("an edit in review seems to change nothing")
	}
	if _, err := planner.Revert(".", Reading{}, after.In("."), commit); err == nil {
		t.Error("an edit seems to be taken back already")
	}
}
