package writeback

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

const written = render.Code("")

var withVariables = Reading{Settings: render.Settings{Tool: render.Flux, Applier: "Kustomization a/a", Substitution: v1alpha1.SubstitutionAlways}}

// annotated returns the document of a Thing with annotations and top-level fields.
func annotated(annotations, fields string) string {
	return "apiVersion: v1\nkind: Thing\nmetadata: {name: app, annotations: {note: a, " + annotations + "}}\n" + cmp.Or(fields, "spec: {a: b}") + "\n"
}

// mirrorOf is a mirror that knows the password, and whose objects may have Flux's labels.
type mirrorOf struct{ flux bool }

func (mirrorOf) Secrets() ([]postbuild.Substitute, error) {
	return []postbuild.Substitute{{Variable: "${P}", Value: password}}, nil
}

func (m mirrorOf) PlacedByFlux() bool { return m.flux }

// planEdit plans the edit that makes the live object of what Flux applies of the folder apps. If that lacks the object, a
// user has created it. It returns the code of a refusal. Otherwise Flux must make the live object of the new files.
func planEdit(t *testing.T, r Reading, files rendertest.Files, variables map[string]string, document string) render.Code {
	t.Helper()
	apply := func(files rendertest.Files) (app map[string]any, others int) {
		objects, err := files.Flux("apps", variables)
		if err != nil {
			t.Fatal(files, err)
		}
		for _, o := range objects {
			if o.GetName() == "app" {
				return o.Object, len(objects) - 1
			}
		}
		return nil, len(objects)
	}
	live, err := yamledit.Decode([]byte(strings.ReplaceAll(document, "PW", password)))
	if err != nil {
		t.Fatal(err)
	}
	in := Intent{Object: object.Identity{Version: "v1", Kind: "Thing", Name: "app"}, Resource: "things", Whole: live, Create: true, Made: true}
	before, others := apply(files)
	if before != nil {
		in.Changes, in.Create, in.Made = object.Diff(before, live), false, false
	}
	got, err := NewPlanner(10, kustomize.Build).Plan("apps", r, files.In("apps"), nil, []Intent{in})
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Refused) > 0 {
		if len(got.Files) > 0 || strings.Contains(got.Refused[0].Reason, password) {
			t.Errorf("wrote %s, refused %v", got.Files, got.Refused)
		}
		t.Log(got.Refused[0].Reason)
		return got.Refused[0].Code
	}
	after, othersAfter := apply(files.Commit(got.Files))
	if diff := gocmp.Diff(live, after); diff != "" || others != othersAfter {
		t.Errorf("%d other objects become %d; -live +applied:\n%s", others, othersAfter, diff)
	}
	return written
}

// layouts returns the folders in which an edit goes to the document, and to a patch.
func layouts(document string) map[string]rendertest.Files {
	return map[string]rendertest.Files{
		"plain":   {"apps/app.yaml": document, "apps/kustomization.yaml": "resources: [app.yaml]\n"},
		"overlay": {"base/app.yaml": document, "base/kustomization.yaml": "resources: [app.yaml]\n", "apps/kustomization.yaml": "resources: [../base]\n"},
	}
}

// withoutApp returns a folder with another object.
func withoutApp(kustomization string) rendertest.Files {
	return rendertest.Files{"apps/other.yaml": thing("other", "a: b"), "apps/kustomization.yaml": "resources: [other.yaml]\n" + kustomization}
}

func TestAnEditWritesNoKeyThatSteersTheApplier(t *testing.T) {
	const flux, argo = "kustomize.toolkit.fluxcd.io/", "argocd.argoproj.io/"
	for _, row := range []struct {
		annotations, fields string
		want                render.Code
	}{
		{"", "items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: bank}}]", Steering},
		{"", "items: []", Steering},
		{"", "spec: {a: items, items: [b]}", written},
		{"", "sops: {mac: a}", Steering},
		{"", "$patch: delete", Steering},
		{"", "spec: {a: [{$patch: replace}]}", Steering},
		{"", "spec: {$retainKeys: [a]}", Steering},
		{"", "spec: {$setElementOrder/a: [b]}", Steering},
		{"", "spec: {$deleteFromPrimitiveList/a: [b]}", Steering},
		{"", "spec: {a: $patch, $ref: b}", written},
		{"", "spec: {a: '# +argocd:skip-file-rendering'}", Steering},
		{"", "spec: {a: 'mac: ENC[a]'}", Steering},
		{"config.kubernetes.io/local-config: 'true'", "", Steering},
		{"internal.config.kubernetes.io/previousNames: other", "", Steering},
		{"kustomize.config.k8s.io/needs-hash: 'true'", "", Steering},
		{"config.k8s.io/id: '1'", "", Steering},
		{flux + "force: Enabled", "", Steering},
		{flux + "force: disabled", "", written},
		{flux + "reconcile: disabled", "", written},
		{flux + "ssa: Ignore", "", written},
		{flux + "prune: disabled", "", written},
		{flux + "substitute: disabled", "", written},
		{argo + "hook: PreSync", "", Steering},
		{argo + "hook: Skip", "", written},
		{argo + "hook-delete-policy: HookSucceeded", "", Steering},
		{"helm.sh/hook: pre-install", "", Steering},
		{"helm.sh/hook-delete-policy: hook-succeeded", "", Steering},
		{argo + "sync-options: 'Prune=false, Force=true'", "", Steering},
		{argo + "sync-options: Replace=true", "", Steering},
		{argo + "sync-options: Prune=false", "", written},
		{argo + "sync-wave: '2'", "", written},
	} {
		folders := layouts(annotated("", ""))
		folders["new"] = withoutApp("")
		for name, files := range folders {
			t.Run(name+" "+row.annotations+row.fields, func(t *testing.T) {
				if got := planEdit(t, withVariables, files, map[string]string{"P": password}, annotated(row.annotations, row.fields)); got != row.want {
					t.Errorf("refused with %q, want %q", got, row.want)
				}
			})
		}
	}
}

func TestAnEditMayKeepOrRemoveWhatSteersTheApplier(t *testing.T) {
	const forced = "kustomize.toolkit.fluxcd.io/force: enabled, argocd.argoproj.io/sync-options: "
	for _, edited := range []string{annotated(forced+"'Force=true,Prune=false'", "spec: {a: c}"), annotated("", "")} {
		if got := planEdit(t, withVariables, layouts(annotated(forced+"Force=true", ""))["plain"], nil, edited); got != written {
			t.Errorf("refused with %q:\n%s", got, edited)
		}
	}
}

func TestTheApplierReadsTheEditedObjectAndNoOther(t *testing.T) {
	const items = "items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: bank}}]"
	for _, row := range []struct {
		rule, git, edited string
		refused           bool
	}{
		{"Flux takes the key << for a merge", "", `"<<": {` + items + `}`, true},
		{"kustomize fails on a control character", "", `spec: {a: "\x7f"}`, true},
		{"it fails on null in a list of a strategic patch", "", "spec: {a: [b, null]}", false},
		{"kustomize and Kubernetes may disagree on another field", "spec: {a: b, c: yes}", "spec: {a: d, c: 'yes'}", false},
	} {
		for name, files := range layouts(annotated("", row.git)) {
			t.Run(name+" "+row.rule, func(t *testing.T) {
				if got := planEdit(t, Reading{}, files, nil, annotated("", row.edited)); (got != written) != row.refused {
					t.Errorf("refused with %q", got)
				}
			})
		}
	}
	for name, files := range layouts(annotated("", "spec: {a: b}\n"+items) + "---\n" + thing("other", "")) {
		id := object.Identity{Kind: "Thing", Name: "app"}
		edit := Intent{Object: id, Changes: []object.Change{{Path: object.Path{{Key: "spec"}, {Key: "a"}}, Old: "b", Value: "c"}}}
		for _, in := range []Intent{edit, {Object: id, Gone: true}} {
			got, err := NewPlanner(10, kustomize.Build).Plan("apps", Reading{}, files.In("apps"), nil, []Intent{in})
			if err != nil || len(got.Files) > 0 || len(got.Refused) != 1 {
				t.Errorf("%s: a document with pushed items gets %s, %v", name, got.Files, err)
			}
		}
	}
}

func TestAManifestWithAVeryLargeMapIsRefused(t *testing.T) {
	for keys, want := range map[int]render.Code{maxKeys / 10: written, maxKeys: render.Unreadable} {
		var many strings.Builder
		for i := range keys {
			fmt.Fprintf(&many, ", k%d: v", i)
		}
		with := func(value string) string { return annotated("", "spec: {a: "+value+many.String()+"}") }
		if got := planEdit(t, Reading{}, layouts(with("b"))["plain"], nil, with("c")); got != want {
			t.Errorf("with %d further keys: got %q, want %q", keys, got, want)
		}
	}
}

func TestAnEditPutsNoVariableIntoANewPlace(t *testing.T) {
	const off = "kustomize.toolkit.fluxcd.io/substitute: disabled"
	for _, row := range []struct {
		rule, git, edited string
		want              render.Code
	}{
		{"a typed one is escaped", annotated("", ""), annotated("", `spec: {a: "${P}"}`), written},
		{"an object that opts out may have one", annotated("", ""), annotated(off, `spec: {a: "${P}"}`), written},
		{"but then it cannot opt in", annotated(off, `spec: {a: "${P}"}`), annotated("", `spec: {a: "${P}"}`), Variable},
		{"nor with its length", annotated(off, `spec: {a: "${#P}"}`), annotated("", `spec: {a: "${#P}"}`), Variable},
		{"nor with dollars that Flux would halve", annotated(off, "spec: {a: $$}"), annotated("", "spec: {a: $$}"), Variable},
		{"without any it can", annotated(off, ""), annotated("", ""), written},
		{"an object with a variable cannot opt out", annotated("", `spec: {a: "${P}"}`), annotated(off, `spec: {a: "PW"}`), Variable},
		{"a key", annotated("", ""), annotated("", `spec: {a: b, "${P}": c}`), Variable},
		{"the key of an empty map", annotated("", ""), annotated("", `spec: {a: b, c: {"${P}": {}}}`), Variable},
		{"a key beside the same variable", annotated("", `spec: {a: "${P}"}`), annotated("", `spec: {a: "PW", "${P}": c}`), Variable},
		{"a key that Flux cannot parse", annotated("", ""), annotated("", `spec: {a: b, "${": c}`), Variable},
		{"a key with dollars", annotated("", ""), annotated("", "spec: {a: b, $$: c}"), Variable},
		{"the text behind a variable", annotated("", `spec: {a: "${P} $5"}`), annotated("", `spec: {a: "PW ${Q}"}`), Variable},
		{"a value takes its variable along", annotated("", `spec: {a: "${P}"}`), annotated("", `spec: {b: "PW"}`), written},
	} {
		for name, files := range layouts(row.git) {
			t.Run(name+" "+row.rule, func(t *testing.T) {
				if got := planEdit(t, withVariables, files, map[string]string{"P": password, "Q": "other"}, row.edited); got != row.want {
					t.Errorf("refused with %q, want %q", got, row.want)
				}
			})
		}
	}
}

func TestWithoutATriggerNoVariableIsEscaped(t *testing.T) {
	const script, dashboard = `spec: {a: "cd ${HOME}\nls\n"}`, `spec: {a: "${a.b}", b: c}`
	byFlux := Reading{Secrets: mirrorOf{flux: true}}
	for _, row := range []struct {
		rule        string
		reading     Reading
		git, edited string
		want        render.Code
	}{
		{"without Flux's labels, a new one is a text", Reading{Secrets: mirrorOf{}}, "", `spec: {a: "${P}"}`, written},
		{"with them it is refused", byFlux, "", `spec: {a: "${P}"}`, Variable},
		{"also if the trigger of another GitTarget has variables", Reading{Settings: render.Settings{Substitution: v1alpha1.SubstitutionAlways}}, "", `spec: {a: "${P}"}`, Variable},
		{"a script keeps its own", byFlux, script, `spec: {a: "cd ${HOME}/bin\npwd\n"}`, written},
		{"and gets no other", byFlux, script, `spec: {a: "cd ${HOME}\nls ${P}\n"}`, Variable},
		{"a document that Flux cannot parse can be edited", byFlux, dashboard, `spec: {a: "${a.b}", b: d}`, written},
		{"and gets no new one", byFlux, dashboard, `spec: {a: "${a.b}", b: "${P}"}`, Variable},
	} {
		t.Run(row.rule, func(t *testing.T) {
			if got := planEdit(t, row.reading, layouts(annotated("", row.git))["plain"], nil, annotated("", row.edited)); got != row.want {
				t.Errorf("refused with %q, want %q", got, row.want)
			}
		})
	}
	if got := planEdit(t, byFlux, withoutApp(""), nil, annotated("", `spec: {a: "${P}"}`)); got != Variable {
		t.Errorf("a new object is refused with %q", got)
	}
}

func TestANewObjectGetsNoVariableThatItsCreatorMayNotKnow(t *testing.T) {
	deleted := layouts(annotated("", `spec: {a: "${P}"}`) + "---\n" + thing("other", ""))["overlay"]
	deleted["apps/kustomization.yaml"] += "patches:\n- patch: '{apiVersion: v1, kind: Thing, metadata: {name: app}, $patch: delete}'\n"
	patch := func(value string) string {
		return `patches: [{target: {kind: Thing}, patch: '[{"op": "add", "path": "/spec/b", "value": "` + value + `"}]'}]`
	}
	r := withVariables
	r.Secrets, r.Variables = mirrorOf{}, map[string]string{"ZONE": "eu"}
	for _, row := range []struct {
		rule    string
		files   rendertest.Files
		fields  string
		written bool
	}{
		{"from a patch", withoutApp(patch("${P}")), "", false},
		{"an inline variable is no secret", withoutApp(patch("${ZONE}")), "", true},
		{"nor is one that each object has", withoutApp(`commonAnnotations: {cluster: "${P}"}`), "", true},
		{"from a base whose object a patch deletes", deleted, "", false},
		{"unless the creator has typed its value", deleted, `spec: {a: "PW"}`, true},
	} {
		t.Run(row.rule, func(t *testing.T) {
			in := Intent{Object: object.Identity{Version: "v1", Kind: "Thing", Name: "app"}, Resource: "things", Create: true, Made: true}
			in.Whole = filled(t, annotated("", row.fields))
			got, err := NewPlanner(10, kustomize.Build).Plan("apps", r, row.files.In("apps"), nil, []Intent{in})
			if err != nil || (len(got.Files) > 0) != row.written || (len(got.Refused) == 0) != row.written {
				t.Errorf("wrote %s, refused %v, %v", got.Files, got.Refused, err)
			}
		})
	}
}
