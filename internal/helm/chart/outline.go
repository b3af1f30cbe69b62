package chart

import (
	"maps"
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"
	valuesutil "helm.sh/helm/v4/pkg/chart/common/util"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Bounds of an outline. The search visits each of its values.
const (
	levelsBelowValues = 2 // how far a schema is followed below the maps that the values have
	maxPaths          = 20000
	maxDefaults       = 50000
)

func (l *loaded) outline(values map[string]any) (search.Outline, *search.Refusal) {
	chart, refusal := l.withSubcharts(values)
	if refusal != nil {
		return search.Outline{}, refusal
	}
	defaults, errDefaults := valuesutil.MergeValues(chart, nil)
	merged, errMerged := valuesutil.MergeValues(chart, values)
	if errDefaults != nil || errMerged != nil {
		return search.Outline{}, rejected("the values of a subchart are not a map")
	}
	if _, refusal := bounded(defaults.AsMap()); refusal != nil {
		return search.Outline{}, refusal
	}
	found := paths{}
	found.addChart(l.schemas, chart, nil, merged)
	outline := search.Outline{Defaults: defaults, Namespace: l.release.Namespace}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		outline.Paths = append(outline.Paths, found[name])
	}
	return outline, nil
}

// paths is a set of paths of values, by their text.
type paths map[string]object.Path

func (found paths) add(p object.Path) {
	if len(found) < maxPaths {
		found[p.String()] = p
	}
}

// addChart adds what a chart and its subcharts name. values are the chart's own, which are at root.
func (found paths) addChart(compiled schemas, chart *helmchart.Chart, root object.Path, values map[string]any) {
	if schema, refusal := compiled.of(chart); refusal == nil { // a render reports the refusal
		found.addSchema(schema, root, values, levelsBelowValues)
	}
	var libraries []*helmchart.Chart // their templates get the values of the chart that includes them
	for _, subchart := range chart.Dependencies() {
		if subchart.Metadata.Type == "library" {
			libraries = append(libraries, subchart)
			continue
		}
		found.addChart(compiled, subchart, root.With(object.Step{Key: subchart.Name()}), object.MapOf(values[subchart.Name()]))
	}
	found.addTemplates(append(libraries, chart), root, values)
}

// addSchema adds the properties of the value at p. It follows the keys that the value has, and other properties for
// some more levels.
func (found paths) addSchema(schema *jsonschema.Schema, p object.Path, value map[string]any, levels int) {
	if levels == 0 || len(found) >= maxPaths {
		return
	}
	for _, s := range alternatives(schema, nil) {
		below := map[string]*jsonschema.Schema{}
		for key := range value {
			below[key], _ = s.AdditionalProperties.(*jsonschema.Schema)
			for pattern, matched := range s.PatternProperties {
				if pattern.MatchString(key) {
					below[key] = matched
				}
			}
		}
		maps.Copy(below, s.Properties)
		for key, property := range below {
			at := p.With(object.Step{Key: key})
			if own := object.MapOf(value[key]); own != nil {
				found.addSchema(property, at, own, levelsBelowValues)
			} else {
				found.add(at)
				found.addSchema(property, at, nil, levels-1)
			}
		}
	}
}

// alternatives appends a schema to known, and all that it refers to or combines.
func alternatives(schema *jsonschema.Schema, known []*jsonschema.Schema) []*jsonschema.Schema {
	if schema == nil || slices.Contains(known, schema) {
		return known
	}
	known = append(known, schema)
	for _, other := range slices.Concat([]*jsonschema.Schema{schema.Ref, schema.Then, schema.Else}, schema.AllOf, schema.AnyOf, schema.OneOf) {
		known = alternatives(other, known)
	}
	return known
}
