package helm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

func TestWhatAHelmReleaseChangesAfterTheRender(t *testing.T) {
	pod := func(metadata, image string) map[string]any {
		return decoded(t, "{apiVersion: v1, kind: Pod, metadata: {"+metadata+"}, spec: {containers: [{name: a, image: '"+image+"'}]}}")
	}
	const rename = "postRenderers: [{kustomize: {patches: [{patch: '[{\"op\": \"add\", \"path\": \"/metadata/name\", \"value\": \"db\"}]', target: "
	for _, row := range []struct{ spec, metadata, image string }{
		{"", "name: web", "shop:1"},
		{"postRenderers: [{}]", "name: web", "shop:1"},
		{"postRenderers: [{kustomize: {images: [{name: shop, newTag: '2'}]}}]", "name: web", "shop:2"},
		{rename + "{kind: Pod}}]}}]", "name: db", "shop:1"},
		{rename + "{kind: Job}}]}}]", "name: web", "shop:1"},
		{"commonMetadata: {labels: {a: b}}", "name: web, labels: {a: b}", "shop:1"},
	} {
		h, err := parse(&unstructured.Unstructured{Object: decoded(t, "spec: {"+row.spec+"}")})
		if err != nil {
			t.Fatal(err)
		}
		got, err := h.postRender(kustomize.Build, []map[string]any{pod("name: web", "shop:1")})
		if err != nil || len(got) != 1 || !object.SameValue(got[0], pod(row.metadata, row.image)) {
			t.Errorf("%s: %v, %v", row.spec, got, err)
		}
	}
}

func TestHooksPassThePostRenderersAsTheStrategySays(t *testing.T) {
	const (
		pod       = "{apiVersion: v1, kind: Pod, metadata: {%s}, spec: {containers: [{name: a, image: 'shop:1'}]}}"
		retag     = "postRenderers: [{kustomize: {images: [{name: shop, newTag: '2'}]}}]"
		patchHook = "postRenderers: [{kustomize: {patches: [{patch: '{apiVersion: v1, kind: Pod, metadata: {name: job}, " +
			`spec: {containers: [{name: a, image: "shop:3"}]}}'}]}}]`
	)
	for _, row := range []struct{ rule, spec, hook, want string }{
		{"by default they do", retag, "job", "shop:2"},
		{"so a patch needs no target", patchHook, "job", "shop:3"},
		{"not with nohooks", retag + ", postRenderStrategy: nohooks", "job", "shop:1"},
		{"apart, a hook may have the name of an object", retag + ", postRenderStrategy: separate", "web", "shop:2"},
		{"so it may under an older controller", retag, "web", "shop:1"},
		{"but not in one stream", retag + ", postRenderStrategy: combined", "web", "postRenderers of the HelmRelease fail"},
	} {
		h, err := parse(&unstructured.Unstructured{Object: decoded(t, "spec: {"+row.spec+"}")})
		if err != nil {
			t.Fatal(err)
		}
		hook := decoded(t, fmt.Sprintf(pod, "annotations: {helm.sh/hook: pre-upgrade}, name: "+row.hook))
		objects, err := h.postRender(kustomize.Build, []map[string]any{decoded(t, fmt.Sprintf(pod, "name: web")), hook})
		hooks := slices.DeleteFunc(objects, func(o map[string]any) bool { return !search.IsHook(o) })
		if got := fmt.Sprint(hooks, err); !strings.Contains(got, row.want) {
			t.Errorf("%s: %s", row.rule, got)
		}
	}
}
