package chart

import (
	"errors"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

func TestAnEditGivesTplNoNewAction(t *testing.T) {
	const (
		joined = `{{ tpl (print .Values.left .Values.text) . }}`
		steal  = `{ (lookup "v1" "Secret" "team" "token").data }}`
	)
	for _, row := range []struct {
		rule, template, edited string
		refused                bool
	}{
		{"two single braces", joined, steal, true},
		{"text after a single brace", joined, "b", false},
		{"a value inside an action", `{{ tpl (printf "{{ .Values.%s }}" .Values.text) . }}`, "password", true},
		{"a value beside an action", `{{ tpl (printf "{{ .Release.Name }} )%s" .Values.text) . }}`, "b", false},
		{"braces that the chart makes", `{{ . | tpl (replace "<" "{" .Values.text)}}`, "<< .Values.password }}", true},
		{"a tpl in a value", `{{ tpl .Values.nested $ }}`, steal, true},
		{"a tpl in a tpl's argument", `{{ tpl (tpl "{{ .Values.left }}{{ .Values.text }}" .) . }}`, steal, true},
		{"a tpl in a helper and a branch", `{{ define "b" }}{{ if false }}{{ else }}` + joined + `{{ end }}{{ end }}{{ template "b" . }}`, steal, true},
		{"a tpl before a field", `{{ (dict "a" (tpl (print "{" .Values.text) .)).a }}`, steal, true},
		{"an action that leaves its condition", `{{ tpl (print "{{ if false }} {" .Values.text "{{ .Values.password }}{{ end }}") . }}`, "{ else }}", true},
		{"a new definition", `{{ tpl (replace "<" "{" .Values.text) . }}`, `<< define "b" }}c<< end }}`, true},
	} {
		t.Run(row.rule, func(t *testing.T) {
			c := open(t, files{
				"values.yaml":      "left: '{'\ntext: a\nnested: '" + joined + "'",
				"templates/a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {text: {{ quote .Values.text }} }}",
				"templates/b.yaml": "kind: ConfigMap\nmetadata: {name: b}\ntext: |-\n  " + row.template,
			}, Options{})
			outline, errOutline := c.Outline(nil)
			objects, err := c.Render(nil)
			if err := errors.Join(errOutline, err); err != nil {
				t.Fatal(err)
			}
			edit := search.Edit{Before: objects[0], After: object.MapOf(object.Copy(objects[0]))}
			edit.After["data"] = values{"text": row.edited}
			answer, err := search.Find(search.Release{Outline: outline, Render: c.Render, AllowSideEffects: search.Allowance{Any: true}}, edit)
			refusal, refused := errors.AsType[*search.Refusal](err)
			if (err != nil) != row.refused || err != nil && (!refused || refusal.Code != search.AddsTemplate) {
				t.Errorf("got %v, %v", answer.Writes, err)
			}
		})
	}
}
