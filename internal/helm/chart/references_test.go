package chart

import (
	"fmt"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
)

func TestTheOutlineFollowsValuesThroughTemplates(t *testing.T) {
	for _, row := range []struct{ says, template, want string }{
		{"a variable", `{{ $all := .Values }}{{ range $all.environment }}{{ end }}`, "environment"},
		{"a with block", `{{ with .Values.web }}{{ .replicas }}{{ end }}`, "web.replicas"},
		{"parentheses", `{{ ((.Values.web).pod).labels }}`, "web.pod.labels"},
		{"a default", `{{ $web := .Values.web | default dict }}{{ $web.replicas }}`, "web.replicas"},
		{"index", `{{ index .Values "my-web" "replicas" }}`, "my-web.replicas"},
		{"dig", `{{ dig "pod" "labels" dict .Values.web }}`, "web.pod.labels"},
		{"a named template", `{{ define "pod" }}{{ .nodeSelector }}{{ end }}{{ include "pod" .Values.web }}`, "web.nodeSelector"},
		{"a dict", `{{ define "pod" }}{{ .own.tolerations }}{{ end }}{{ include "pod" (dict "top" $ "own" .Values.web) }}`, "web.tolerations"},
		{"the top in a dict", `{{ define "pod" }}{{ .top.Values.affinity }}{{ end }}`, "affinity"},
		{"each entry of a map", `{{ range $name, $app := .Values.apps }}{{ $app.replicas }}{{ end }}`, "apps.main.replicas"},
		{"a template that calls itself", `{{ define "a" }}{{ include "a" .b }}{{ end }}{{ include "a" .Values }}`, "b.b"},
	} {
		chart := &helmchart.Chart{Metadata: &helmchart.Metadata{Name: "shop"}, Templates: []*common.File{{Name: "a.yaml", Data: []byte(row.template)}}}
		found := paths{}
		found.addTemplates([]*helmchart.Chart{chart}, nil, values{"apps": values{"main": values{}}})
		has := false
		for _, p := range found {
			has = has || fmt.Sprint(p) == row.want
		}
		if !has {
			t.Errorf("%s: %v lacks %s", row.says, found, row.want)
		}
	}
}
