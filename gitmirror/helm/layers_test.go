package helm

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const watchLabel = "reconcile.fluxcd.io/watch: Enabled"

// layered returns a site with own values, and with those of the ConfigMaps weak and strong, which may be written.
func layered(own, weak, strong string, changes ...func(*site)) site {
	const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, namespace: shop, labels: {%s}}\ndata: {values.yaml: %q, one: '1'}\n"
	s := site{
		template:   "a: {{ .Values.a }}, b: {{ .Values.b }}{{ range $k, $v := .Values.m }}{{ if $v }}, {{ $k }}: {{ $v }}{{ end }}{{ end }}",
		defaults:   "a: 1, b: 1, m: {}",
		own:        own,
		valuesFrom: "{kind: ConfigMap, name: weak}, {kind: ConfigMap, name: strong}",
		objects:    []string{fmt.Sprintf(configMap, "weak", watchLabel, weak), fmt.Sprintf(configMap, "strong", watchLabel, strong)},
	}
	s.files = rendertest.Files{"weak.yaml": s.objects[0], "strong.yaml": s.objects[1]}
	for _, change := range changes {
		change(&s)
	}
	return s
}

// These changes of a layered site concern the ConfigMap strong.

func unwatched(s *site) { s.objects[1] = strings.Replace(s.objects[1], watchLabel, "", 1) }
func notInGit(s *site)  { delete(s.files, "strong.yaml") }

func encrypted(s *site) {
	s.files["strong.yaml"] += "sops:\n  mac: ENC[AES256_GCM,data:AAAA,iv:aXY=,tag:dGFn,type:str]\n  version: 3.9.0\n"
}

func inBase(s *site) {
	notInGit(s)
	s.files["kustomization.yaml"] = "resources: [release.yaml, weak.yaml, ../base]\n"
	s.files["../base/kustomization.yaml"] = "resources: [strong.yaml]\n"
	s.files["../base/strong.yaml"] = s.objects[1]
}

func shared(s *site) {
	s.objects = append(s.objects, strings.NewReplacer("name: web", "name: other", "name: values", "name: strong").Replace(releaseWith("")))
}

func followedBy(entry string) func(*site) { return func(s *site) { s.valuesFrom += ", " + entry } }

// told returns the name of the document that a Trace has chosen, with its values or with the refusal.
func told(v *writeback.Values, err error) string {
	if err != nil {
		return "later: " + err.Error()
	}
	if v.Refusal != nil {
		return fmt.Sprintf("%s at %s: %s: %s", v.Document.Name, v.Refusal.Path, v.Refusal.Code, v.Refusal.Message)
	}
	if text, isConfigMap := object.MapOf(v.Whole["data"])["values.yaml"].(string); isConfigMap {
		return v.Document.Name + " " + strings.TrimSpace(text)
	}
	spec := object.MapOf(object.Copy(v.Whole["spec"]))
	delete(spec, "valuesFrom")
	text, _ := json.Marshal(spec)
	return v.Document.Name + " " + string(text)
}

func TestWhereAValueIsWritten(t *testing.T) {
	const was, a, both, withC, inRelease = "a: 1, b: 1", "a: 2, b: 1", "a: 2, b: 2", "a: 1, b: 1, c: 3", `web {"values":{"a":2}}`
	wholeMap := func(s *site) { s.template = "m: {{ toJson .Values.m }}" }
	for _, row := range []struct {
		rule                string
		site                site
		before, after, want string
	}{
		{"a new value goes to the last ConfigMap", layered("", "b: 1", "b: 1"), was, a, "strong b: 1\na: 2"},
		{"also to one without values", layered("", "", "# none yet\n"), was, a, "strong # none yet\na: 2"},
		{"or else to the one before", layered("", "b: 1", "b: 1", notInGit), was, a, "weak b: 1\na: 2"},
		{"but not away from its neighbours", layered("m: {d: 4}", "", "b: 1", wholeMap), "m: {d: 4}", "m: {c: 3, d: 4}", `web {"values":{"m":{"c":3,"d":4}}}`},
		{"spec.values wins", layered("a: 1", "a: 1", "a: 1"), was, a, inRelease},
		{"the last ConfigMap wins", layered("", "a: 1", "a: 1 # few"), was, a, "strong a: 2 # few"},
		{"the only one with the value", layered("", "a: 1", "b: 1"), was, a, "weak a: 2"},
		{"one with all values", layered("", "", "a: 1\nb: 1"), was, both, "strong a: 2\nb: 2"},
		{"one document for a whole edit", layered("", "a: 1", "b: 1"), was, both, "strong b: 2\na: 2"},
		{"also one that Flux does not watch", layered("", "", "a: 1", unwatched), was, a, "strong a: 2"},
		{"none that Git lacks", layered("", "", "a: 1", notInGit), was, a, inRelease},
		{"none that is encrypted", layered("", "", "a: 1", encrypted), was, a, inRelease},
		{"none of a base", layered("", "", "a: 1", inBase), was, a, inRelease},
		{"none of two releases", layered("", "", "a: 1", shared), was, a, inRelease},
		{"none before a Secret", layered("", "", "a: 1", followedBy("{kind: Secret, name: keys}")), was, a, inRelease},
		{"an optional one may be missing", layered("", "", "a: 1", followedBy("{kind: ConfigMap, name: gone, optional: true}")), was, a, "strong a: 2"},
		{"one may be listed twice", layered("", "a: 1", "", followedBy("{kind: ConfigMap, name: weak}")), was, a, "weak a: 2"},
		{"a removal leaves no empty map", layered("m: {c: 3}", "", ""), withC, was, "web {}"},
		{"nor in a ConfigMap", layered("", "", "a: 1\nm: {c: 3}"), withC, was, "strong a: 1"},
		{"a null hides a weaker value", layered("", "m: {c: 4}", "a: 1\nm: {c: 3}"), withC, was, `web {"values":{"m":null}}`},
	} {
		if got := told(row.site.releases(t).Trace(t.Context(), editOfThing(t, row.before, row.after))); got != row.want {
			t.Errorf("%s: %s, want %s", row.rule, got, row.want)
		}
	}
}

func TestARefusalNamesThePlaceAndTheRemedy(t *testing.T) {
	const (
		was, a = "a: 1, b: 1", "a: 2, b: 1"
		wider  = "change the value in Git, or set spec.helm.allowSideEffects of the GitTarget"
	)
	twice := func(s *site) { s.template = "a: {{ .Values.a }}, b: {{ .Values.a }}" }
	failed := func(s *site) { s.conditions = "{type: Ready, status: 'False'}, {type: Released, status: 'False'}" }
	upgrading := func(s *site) { s.conditions = "{type: Ready, status: Unknown}" }
	targeted := followedBy("{kind: ConfigMap, name: weak, valuesKey: one, targetPath: m.c}")
	for _, row := range []struct {
		rule                        string
		site                        site
		before, after, begins, ends string
	}{
		{"no value", site{template: was}, was, a, "web at spec.values: Chart", "with spec.postRenderers in Git"},
		{"a side effect", layered("a: 1", "", "", twice), was, a, "web at spec.values.a: SideEffect", wider},
		{"one of a ConfigMap's value", layered("", "", "a: 1", twice), was, a, "strong at data", wider},
		{"whose ConfigMap Git lacks", layered("", "", "a: 1", twice, notInGit), was, a, "web at spec.values.a: SideEffect", wider},
		{"a template", layered("", "", ""), was, "a: '{{ now }}', b: 1", "web at spec.values: Steering", "; change the values in Git"},
		{"a copy", layered("", "", "a: pw@x", notInGit), "a: pw@x, b: 1", "a: pw@y, b: 1", "web at spec.values.a: Chart", "of spec.valuesFrom"},
		{"a targetPath wins", layered("m: {d: 0}", "", "", targeted), was + ", c: 1", was + ", c: 2", "web at : Overridden", "change the value there"},
		{"a broken chart", site{template: was, defaults: "["}, was, a, "web at spec.values: Chart", "; change the values in Git"},
		{"another render", layered("b: 5", "", ""), was, a, "web at spec.values: Chart", "; change the values in Git"},
		{"after a failed upgrade", layered("a: pw@x", "", "", failed), "a: old@x, b: 1", "a: old@y, b: 1", "web at spec.values: Chart", "with holdfast undo"},
		{"none during an upgrade", layered("b: 5", "", "", upgrading), was, a, "later", "is being upgraded"},
		{"none while a ConfigMap is missing", layered("", "", "", followedBy("{kind: ConfigMap, name: gone}")), was, a, "later", "no valid values"},
	} {
		got := told(row.site.releases(t).Trace(t.Context(), editOfThing(t, row.before, row.after)))
		if !strings.HasPrefix(got, row.begins) || !strings.HasSuffix(got, row.ends) {
			t.Errorf("%s: %s", row.rule, got)
		}
	}
}

func TestEarlierEditsCountAmongTheMergedValues(t *testing.T) {
	for want, s := range map[string]site{
		`web {"values":{"a":2,"b":2}}`: layered("a: 1, b: 1", "a: 9", ""),
		"strong a: 2\nb: 2":            layered("", "a: 9", "a: 1\nb: 1"),
		"strong b: 2":                  layered("a: 1", "a: 9\nb: 9", "b: 1"),
	} {
		releases := s.releases(t)
		first, err := releases.Trace(t.Context(), editOfThing(t, "a: 1, b: 1", "a: 2, b: 1"))
		if err != nil {
			t.Fatal(err)
		}
		second := editOfThing(t, "a: 2, b: 1", "a: 2, b: 2")
		second.Earlier = []*writeback.Values{first}
		if got := told(releases.Trace(t.Context(), second)); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestKeptEditsInReviewExplainTheLiveObject(t *testing.T) {
	releases := layered("a: 1, b: 1", "", "").releases(t)
	kept, err := releases.Trace(t.Context(), editOfThing(t, "a: 1, b: 1", "a: 2, b: 1"))
	if err != nil {
		t.Fatal(err)
	}
	next := editOfThing(t, "a: 2, b: 1", "a: 3, b: 1")
	for _, proposed := range [][]*writeback.Values{nil, {{Document: kept.Document, Changes: kept.Changes}}} {
		next.Proposed = proposed
		found, err := releases.Trace(t.Context(), next)
		if err != nil || (found.Refusal == nil) != (proposed != nil) {
			t.Errorf("with %d in review: %s", len(proposed), told(found, err))
		}
	}
}
