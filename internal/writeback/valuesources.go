package writeback

import (
	"cmp"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// valueSource is a document with values of a release, as Git has them.
type valueSource struct {
	object *render.Object
	at     object.Path // where its content has the values, as a map or as a text
	values map[string]any
}

// valueSourcesOf returns the sources of each chart of a HelmRelease or an Application, the weakest first.
func valueSourcesOf(s *render.Snapshot, release v1alpha1.NamespacedReference) (charts [][]valueSource) {
	sourceOf := func(o *render.Object, at object.Path) valueSource {
		content, _ := s.Content(o) // then it has no known value
		return valueSource{o, at, valuesAt(content, at)}
	}
	id := object.Identity{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease", Namespace: release.Namespace, Name: release.Name}
	if o := locate(s, &Intent{Object: id}); o != nil {
		var sources []valueSource
		content, _ := s.Content(o)
		for _, ref := range object.MapsOf(object.MapOf(content["spec"])["valuesFrom"]) {
			name, _ := ref["name"].(string)
			key, _ := ref["valuesKey"].(string)
			configMap := s.Find(object.Identity{Kind: "ConfigMap", Namespace: release.Namespace, Name: name})
			if ref["kind"] == "ConfigMap" && ref["targetPath"] == nil && configMap != nil {
				sources = append(sources, sourceOf(configMap, object.Through("data", cmp.Or(key, "values.yaml"))))
			}
		}
		charts = append(charts, append(sources, sourceOf(o, valuesPath)))
	}
	for _, chart := range s.Releases {
		var sources []valueSource
		for _, document := range chart.Defaults {
			sources = append(sources, sourceOf(document, object.Through(render.ValuesKey)))
		}
		for _, v := range chart.Values {
			if v.Document != nil {
				sources = append(sources, sourceOf(v.Document, object.Through(render.ValuesKey)))
			}
		}
		charts = append(charts, sources)
	}
	return charts
}

// valuesAt returns the values that a document has at a path, as a map or as a text.
func valuesAt(content map[string]any, at object.Path) map[string]any {
	held, _ := object.Lookup(content, at)
	return valuesIn(held)
}

// valuesIn returns the values of a map or of a text.
func valuesIn(held any) map[string]any {
	if text, isText := held.(string); isText {
		held, _ = yamledit.Decode([]byte(text)) // an encrypted text has no values
	}
	return object.MapOf(held)
}

// fileOf returns the file that has a value of the source.
func (source valueSource) fileOf(s *render.Snapshot, value object.Path) string {
	switch source.object.Kind {
	case v1alpha1.ValuesFileKind:
		return source.object.File
	case "ConfigMap":
		value = nil
	}
	return newPlan(Reading{Settings: s.Settings}, s).fileOfValue(source.object, slices.Concat(source.at, value))
}

// OwnsText reports whether a key of a ConfigMap comes from a file of the folder that is in the clear, and that no other generator reads.
func OwnsText(s *render.Snapshot, configMap *render.Object, key object.Path) bool {
	file := valueSource{object: configMap, at: key}.fileOf(s, nil)
	return !configMap.Source.Sealed && !s.Sealed(file) && render.Within(s.Folder, file) && generatorsOf(s, file) <= 1
}

// generatorsOf returns how often the generators of ConfigMaps name a file.
func generatorsOf(s *render.Snapshot, file string) (count int) {
	layers := map[*render.Layer]bool{}
	for _, o := range s.Objects {
		if o.Generated {
			for _, l := range o.Layer.Chain() {
				layers[l] = true
			}
		}
	}
	for l := range layers {
		for _, g := range l.Spec.ConfigMapGenerator {
			for _, entry := range g.FileSources {
				if _, name := render.SplitFileSource(entry); l.PathOf(name) == file {
					count++
				}
			}
		}
	}
	return count
}

// RewriteValues returns a text with other values, and with its comments. The text may have no values, before or after.
func RewriteValues(text []byte, values map[string]any) ([]byte, error) {
	if yamledit.Empty(text) {
		return withFirstValues(text, values)
	}
	if len(values) == 0 {
		return withOnlyValues(text, 0, values)
	}
	if old, err := yamledit.Decode(text); err == nil && len(old) == 0 {
		return withOnlyValues(text, 0, values)
	}
	return yamledit.Rewrite(text, 0, values)
}
