package chart

import (
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"sort"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	valuesutil "helm.sh/helm/v4/pkg/chart/common/util"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/engine"
	releaseutil "helm.sh/helm/v4/pkg/release/v1/util"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/holdfast-gitops/holdfast/internal/helmvalues"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// loaded is a chart in the process that renders it.
type loaded struct {
	chart        *helmchart.Chart
	release      Release
	capabilities *common.Capabilities
	schemas      schemas

	// parsed has the objects of the last render by their YAML. Most are the same in the next one.
	parsed map[string][]json.RawMessage
}

func load(archive []byte, release Release) (*loaded, *helmvalues.Refusal) {
	chart, err := loader.LoadArchive(bytes.NewReader(archive))
	if err != nil {
		return nil, unusable("Helm cannot load its archive: %.200s", err) // no value is known yet
	}
	if release.BuildMetadata != "" {
		version, _, _ := strings.Cut(chart.Metadata.Version, "+")
		chart.Metadata.Version = version + "+" + release.BuildMetadata
	}
	capabilities := common.DefaultCapabilities.Copy()
	if release.KubeVersion != "" {
		version, err := common.ParseKubeVersion(release.KubeVersion)
		if err != nil {
			return nil, unusable("%q is no version of Kubernetes", release.KubeVersion)
		}
		capabilities.KubeVersion = *version
	}
	if len(release.APIVersions) > 0 {
		capabilities.APIVersions = release.APIVersions
	}
	return &loaded{chart: chart, release: release, capabilities: capabilities, schemas: schemas{}}, nil
}

// withSubcharts returns a copy of the chart that has the subcharts which the values enable, under their aliases.
func (l *loaded) withSubcharts(values map[string]any) (*helmchart.Chart, *helmvalues.Refusal) {
	chart := copyOf(l.chart)
	if chartutil.ProcessDependencies(chart, values) != nil {
		return nil, rejected("the values of a subchart are not a map")
	}
	return chart, nil
}

// copyOf copies the parts of a chart that ProcessDependencies changes.
func copyOf(chart *helmchart.Chart) *helmchart.Chart {
	out, metadata := *chart, *chart.Metadata
	out.Metadata = &metadata
	metadata.Dependencies = slices.Clone(metadata.Dependencies)
	for i, dependency := range metadata.Dependencies {
		metadata.Dependencies[i] = new(*dependency)
	}
	out.SetDependencies()
	for _, subchart := range chart.Dependencies() {
		out.AddDependency(copyOf(subchart))
	}
	return &out
}

// render does what an install or an upgrade does before its post-renderers.
func (l *loaded) render(values map[string]any) ([]json.RawMessage, *helmvalues.Refusal) {
	chart, refusal := l.withSubcharts(values)
	if refusal != nil {
		return nil, refusal
	}
	options := common.ReleaseOptions{Name: l.release.Name, Namespace: l.release.Namespace, Revision: max(l.release.Revision, 1),
		IsUpgrade: l.release.IsUpgrade, IsInstall: !l.release.IsUpgrade}
	const skipValidation = true // Helm's validation follows $ref to files and addresses
	top, err := valuesutil.ToRenderValuesWithSchemaValidation(chart, values, options, l.capabilities, skipValidation)
	if err != nil {
		return nil, rejected("the values of a subchart are not a map")
	}
	if !l.release.SkipSchema {
		merged, _ := top["Values"].(common.Values)
		if refusal := l.schemas.validate(chart, nil, merged); refusal != nil {
			return nil, refusal
		}
	}
	files, err := engine.Engine{CustomTemplateFuncs: stableFunctions}.Render(chart, top)
	if err != nil {
		return nil, rejected("%s fails", placeOf(chart, err))
	}
	return l.objectsIn(files)
}

// place finds a template and its line in an error of Helm.
var place = regexp.MustCompile(`([^\s():"]+):(\d+)`)

// placeOf returns where a render failed. The rest of the error may have values.
func placeOf(chart *helmchart.Chart, err error) string {
	if match := place.FindStringSubmatch(err.Error()); match != nil && hasTemplate(chart, match[1]) {
		return match[0]
	}
	return "a template"
}

func hasTemplate(chart *helmchart.Chart, name string) bool {
	return slices.ContainsFunc(chart.Templates, func(f *common.File) bool { return chart.ChartFullPath()+"/"+f.Name == name }) ||
		slices.ContainsFunc(chart.Dependencies(), func(subchart *helmchart.Chart) bool { return hasTemplate(subchart, name) })
}

// objectsIn returns the objects in rendered templates, as JSON.
func (l *loaded) objectsIn(files map[string]string) ([]json.RawMessage, *helmvalues.Refusal) {
	var all []json.RawMessage
	parsed := map[string][]json.RawMessage{}
	size := 0
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if strings.HasSuffix(name, "NOTES.txt") {
			continue
		}
		text := files[name]
		objects, known := l.parsed[text]
		if !known && len(text) <= maxManifests {
			var err error
			if objects, err = l.parse(text); err != nil {
				return nil, rejected("%s does not render YAML objects", name)
			}
		}
		for _, obj := range objects {
			size += len(obj)
		}
		if max(size, len(text)) > maxManifests {
			return nil, unusable("it renders more than %d MiB", maxManifests>>20)
		}
		parsed[text] = objects
		all = append(all, objects...)
	}
	l.parsed = parsed
	return all, nil
}

// parse returns the objects in one rendered template. A List counts as its items.
func (l *loaded) parse(text string) ([]json.RawMessage, error) {
	documents := releaseutil.SplitManifests(text)
	names := slices.Collect(maps.Keys(documents))
	sort.Sort(releaseutil.BySplitManifestsOrder(names))
	var objects []json.RawMessage
	for _, name := range names {
		var document map[string]any
		if err := utilyaml.Unmarshal([]byte(documents[name]), &document); err != nil {
			return nil, err
		}
		items := []map[string]any{document}
		if kind, _ := document["kind"].(string); strings.HasSuffix(kind, "List") && document["items"] != nil {
			items = object.MapsOf(document["items"])
		}
		for _, item := range items {
			if len(item) == 0 || isTest(item) && !l.release.Tests {
				continue
			}
			encoded, err := json.Marshal(item)
			if err != nil {
				return nil, err
			}
			objects = append(objects, encoded)
		}
	}
	return objects, nil
}

// testEvents matches the annotation of a hook that has no event but tests.
var testEvents = regexp.MustCompile(`^(\s*test(-success|-failure)?\s*,?)+$`)

func isTest(obj map[string]any) bool {
	events, _ := object.MapOf(object.MapOf(obj["metadata"])["annotations"])["helm.sh/hook"].(string)
	return testEvents.MatchString(events)
}
