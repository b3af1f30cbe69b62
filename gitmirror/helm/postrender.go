package helm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/helm/values"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// postRender returns the objects and hooks of a chart after postRenderers and commonMetadata.
//
// Without spec.postRenderStrategy, the version and the flags of helm-controller decide whether hooks pass them. The release is
// deployed, so the first strategy that works is taken, and set in h.
func (h *helmRelease) postRender(build render.Build, rendered []map[string]any) (objects []map[string]any, err error) {
	strategies := []helmv2.PostRenderStrategy{h.Spec.PostRenderStrategy}
	if h.Spec.PostRenderStrategy == "" {
		strategies = []helmv2.PostRenderStrategy{helmv2.PostRenderStrategyCombined, helmv2.PostRenderStrategyNoHooks}
	}
	for _, strategy := range strategies {
		objects, err = h.postRenderWith(strategy, build, rendered)
		if err == nil {
			h.Spec.PostRenderStrategy = strategy
		}
		if !values.IsFinal(err) {
			break
		}
	}
	return objects, err
}

func (h *helmRelease) postRenderWith(strategy helmv2.PostRenderStrategy, build render.Build, rendered []map[string]any) ([]map[string]any, error) {
	if strategy == helmv2.PostRenderStrategyCombined {
		return h.postRenderStream(build, rendered)
	}
	hooks := slices.DeleteFunc(slices.Clone(rendered), func(o map[string]any) bool { return !search.IsHook(o) })
	objects, err := h.postRenderStream(build, slices.DeleteFunc(slices.Clone(rendered), search.IsHook))
	if err == nil && strategy == helmv2.PostRenderStrategySeparate && len(hooks) > 0 {
		hooks, err = h.postRenderStream(build, hooks)
	}
	return slices.Concat(objects, hooks), err
}

func (h *helmRelease) postRenderStream(build render.Build, objects []map[string]any) (_ []map[string]any, err error) {
	for _, p := range h.Spec.PostRenderers {
		objects, err = runKustomize(build, cmp.Or(p.Kustomize, &helmv2.Kustomize{}), objects)
		if err != nil {
			return nil, err
		}
	}
	common := cmp.Or(h.Spec.CommonMetadata, &helmv2.CommonMetadata{})
	for field, pairs := range map[string]map[string]string{"labels": common.Labels, "annotations": common.Annotations} {
		for key, value := range pairs {
			for _, o := range objects {
				_, _ = object.Apply(o, object.Change{Path: object.Path{{Key: "metadata"}, {Key: field}, {Key: key}}, Value: value}) // Helm rejects such an object
			}
		}
	}
	return objects, nil
}

func runKustomize(build render.Build, k *helmv2.Kustomize, objects []map[string]any) ([]map[string]any, error) {
	var input bytes.Buffer
	encoder := json.NewEncoder(&input)
	for _, o := range objects {
		input.WriteString("---\n")
		if err := encoder.Encode(o); err != nil {
			return nil, err
		}
	}
	kustomization, err := json.Marshal(map[string]any{"resources": []string{"objects.yaml"}, "patches": k.Patches, "images": k.Images})
	if err != nil {
		return nil, err
	}
	built, err := build("release", map[string][]byte{"release/kustomization.yaml": kustomization, "release/objects.yaml": input.Bytes()})
	if errors.As(err, new(interface{ Interrupted() })) { // the build may succeed later
		return nil, err
	}
	if err != nil { // its text may quote a rendered value
		return nil, &search.Refusal{Code: search.Rejected, Detail: "spec.postRenderers of the HelmRelease fail"}
	}
	patched := make([]map[string]any, len(built))
	for i, text := range built {
		if err := utiljson.Unmarshal(text, &patched[i]); err != nil {
			return nil, fmt.Errorf("read what spec.postRenderers make: %w", err)
		}
	}
	return patched, nil
}
