package helm

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
)

func TestTheSearchBeginsWithTheValuesOfGit(t *testing.T) {
	const (
		pair = "a: {{ .Values.a }}, b: {{ .Values.b }}"
		list = "args: {{ toJson .Values.args }}"
	)
	watched := func(values string) string {
		return strings.Replace(configMapWith(values), "name: values,", "name: watched, labels: {reconcile.fluxcd.io/watch: Enabled},", 1)
	}
	inText := site{
		template: pair, valuesFrom: "{kind: ConfigMap, name: watched}", objects: []string{watched("pw: hunter2\na: 1\nb: 1\n")},
		files: rendertest.Files{"values.yaml": watched("pw: ${PW}\na: 5\nb: 1\n")},
	}
	for _, row := range []struct {
		rule                string
		site                site
		before, after, want string
	}{
		{"a second edit", site{template: pair, own: "a: p, b: 1", ownInGit: "a: q, b: 1"}, "a: q, b: 1", "a: r, b: 1", "a: r, b: 1"},
		{"an edit back", site{template: pair, own: "a: 1, b: 1", ownInGit: "a: 5, b: 1"}, "a: 5, b: 1", "a: 1, b: 1", "a: 1, b: 1"},
		{"an edit back while a push waits", site{template: pair, own: "a: 1, b: 1", ownInGit: "a: 5, b: 7"}, "a: 5, b: 1", "a: 1, b: 1", "a: 1, b: 7"},
		{"an edit of a pushed value", site{template: pair, own: "a: 1, b: 1", ownInGit: "a: 5, b: 1"}, "a: 1, b: 1", "a: 2, b: 1", "a: 2, b: 1"},
		{"a list grows again", site{template: list, own: "args: [p]", ownInGit: "args: [p, q]"}, "args: [p, q]", "args: [p, q, r]", "[p, q, r]"},
		{"a list with a variable", site{template: list, own: "args: [-phunter2]", ownInGit: "args: ['-p${PW}', q]"}, "args: [-phunter2, q]", "args: [-phunter2, q, r]", "q, r]"},
		{"a text with a variable", inText, "a: 5, b: 1", "a: 1, b: 1", "a: 1"},
	} {
		if got := row.site.commit(t, row.before, row.after); !strings.Contains(got, row.want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: want %q, got %s", row.rule, row.want, got)
		}
	}
}

func TestARefusedFieldPreventsNoOtherEdit(t *testing.T) {
	q := editOfThing(t, "timeout: 9, size: 1", "timeout: 9, size: 2")
	q.Unwritten = []string{"spec.timeout"}
	releases := site{template: "timeout: 1, size: {{ .Values.size }}", own: "size: 1"}.releases(t)
	if got := told(releases.Trace(t.Context(), q)); got != `web {"values":{"size":2}}` {
		t.Error(got)
	}
}

func TestValuesSayWhetherTheyHaveSideEffects(t *testing.T) {
	for other, want := range map[string]bool{"1": false, "{{ .Values.size }}": true} {
		releases := site{template: "size: {{ .Values.size }}, other: " + other, own: "size: 1"}.releases(t)
		releases.AllowSideEffects.Any = true
		got, err := releases.Trace(t.Context(), editOfThing(t, "size: 1, other: 1", "size: 2, other: 1"))
		if err != nil || got.SideEffects != want {
			t.Errorf("%s: %+v, %v", other, got, err)
		}
	}
}
