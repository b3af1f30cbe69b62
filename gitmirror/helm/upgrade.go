package helm

import (
	"slices"
	"strings"

	"github.com/fluxcd/pkg/chartutil"

	"github.com/holdfast-gitops/holdfast/internal/helm/chart"
	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/helm/values"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// upgrade is what helm-controller does before and after it renders a chart.
type upgrade struct {
	*helmRelease
	build     render.Build
	preserved map[string]any // the deployed values, with upgrade.preserveValues
	standIns  map[string]any // for the values that Secrets set by a targetPath
}

// newUpgrade returns the next upgrade of a release. c has its values and its outline.
func newUpgrade(h *helmRelease, c values.FluxChart, build render.Build) upgrade {
	u := upgrade{helmRelease: h, build: build, standIns: map[string]any{}}
	if c.PreservesValues {
		u.preserved, _ = c.Live.MergedByFlux() // without them, the render differs from the live object
	}
	known := chart.Merge(c.Outline.Defaults, c.Values)
	for _, ref := range h.Spec.ValuesFrom {
		if ref.Kind != "Secret" || ref.Optional || ref.TargetPath == "" || strings.Contains(ref.TargetPath, "[") {
			continue
		}
		standIn := map[string]any{}
		if chartutil.ReplacePathValue(standIn, ref.TargetPath, chart.StandIn) != nil {
			continue
		}
		for _, leaf := range object.LeavesOf(nil, standIn) {
			if value, _ := object.Lookup(known, leaf.Path); value == nil || value == "" { // a known value may be a number or a switch
				u.standIns = chart.Merge(u.standIns, standIn)
			}
		}
	}
	return u
}

// renderValues is the type of search.Release.Render.
type renderValues = func(values map[string]any) ([]map[string]any, error)

// around returns a function that gives the objects which Helm applies for some values, and the hooks which it runs.
func (u upgrade) around(renderChart renderValues) renderValues {
	return func(given map[string]any) ([]map[string]any, error) {
		objects, err := renderChart(chart.Merge(withPreserved(given, u.preserved), u.standIns))
		if err != nil {
			return nil, err
		}
		objects, err = u.postRender(u.build, objects)
		return slices.DeleteFunc(objects, u.isDisabledHook), err
	}
}

// withPreserved returns values with the preserved ones that they lack. Not even a null removes one of those.
func withPreserved(given, preserved map[string]any) map[string]any {
	all := chart.Merge(given, nil)
	for key, old := range preserved {
		if all[key] == nil {
			all[key] = old
		} else if below := object.MapOf(all[key]); below != nil {
			all[key] = withPreserved(below, object.MapOf(old))
		}
	}
	return all
}

// isDisabledHook reports whether upgrade.disableHooks is set, and an object is a hook of upgrades and of nothing else but the install.
func (h *helmRelease) isDisabledHook(o map[string]any) bool {
	if !h.GetUpgrade().DisableHooks || !search.IsHook(o) {
		return false
	}
	annotation, _ := object.Lookup(o, object.Through("metadata", "annotations", "helm.sh/hook"))
	events, _ := annotation.(string)
	for event := range strings.SplitSeq(events, ",") {
		if !slices.Contains([]string{"pre-install", "post-install", "pre-upgrade", "post-upgrade"}, strings.TrimSpace(event)) {
			return false
		}
	}
	return strings.Contains(events, "upgrade")
}
