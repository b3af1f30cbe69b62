package chart

import (
	"bytes"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"text/template"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v4/pkg/chart/common"
	valuesutil "helm.sh/helm/v4/pkg/chart/common/util"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/engine"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
)

// loaded is a chart in the process that renders it.
type loaded struct {
	chart        *helmchart.Chart
	release      Options
	capabilities *common.Capabilities
	schemas      schemas
	missed       map[string]bool // see excuses
	set          map[string]any  // by the parameters
	asHelm3      bool            // see MatchHelm
	modeIsKnown  bool            // a render has worked, so release.IsUpgrade stays
	firstActions actions         // of the first render that has worked
	repeating    map[string]bool // the templates that have a key twice in the first render, which the applier has accepted

	// parsed has the templates of the last render by their text. Most are the same in the next one.
	parsed map[string]manifests
}

func load(archive []byte, release Options) (*loaded, *search.Refusal) {
	chart, err := loader.LoadArchive(bytes.NewReader(archive))
	if err != nil {
		return nil, unusable("Helm cannot load its archive: %.200s", err) // no value is known yet
	}
	if isSameVersion(chart.Metadata.Version, release.Version) {
		chart.Metadata.Version = release.Version
	}
	watchTpl(chart)
	capabilities := common.DefaultCapabilities.Copy()
	if release.KubeVersion != "" {
		version, err := common.ParseKubeVersion(release.KubeVersion)
		if err != nil {
			return nil, unusable("%q is no version of Kubernetes", release.KubeVersion)
		}
		capabilities.KubeVersion = *version
	}
	if release.BuiltInAPIs {
		capabilities.APIVersions = slices.Concat(capabilities.APIVersions, release.APIVersions)
	} else if len(release.APIVersions) > 0 {
		capabilities.APIVersions = release.APIVersions
	}
	l := &loaded{chart: chart, release: release, capabilities: capabilities, schemas: schemas{}, missed: map[string]bool{}}
	set, refusal := l.withParameters(nil)
	l.set = set
	return l, refusal
}

// isSameVersion reports whether two versions differ only in their spelling, or after the +.
func isSameVersion(a, b string) bool {
	first, errFirst := semver.NewVersion(a)
	second, errSecond := semver.NewVersion(b)
	return errFirst == nil && errSecond == nil && first.Equal(second)
}

// withSubcharts returns a copy of the chart that has the subcharts which the values enable, under their aliases.
func (l *loaded) withSubcharts(values map[string]any) (*helmchart.Chart, *search.Refusal) {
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

// render returns the objects of the release with these values. draw has the random functions.
func (l *loaded) render(values map[string]any, draw template.FuncMap) ([]json.RawMessage, *search.Refusal) {
	files, refusal := l.execute(values, draw, l.release.IsUpgrade)
	if refusal != nil && refusal.Code == search.Rejected && l.release.IsUpgrade && !l.modeIsKnown {
		files, refusal = l.execute(values, draw, false)
		l.release.IsUpgrade = refusal != nil
	}
	if refusal != nil {
		return nil, l.withUnread(refusal)
	}
	l.modeIsKnown = true
	return l.objectsIn(files)
}

// execute does what an install or an upgrade does before its post-renderers. It returns the text of each template.
func (l *loaded) execute(values map[string]any, draw template.FuncMap, isUpgrade bool) (map[string]string, *search.Refusal) {
	chart, refusal := l.withSubcharts(values)
	if refusal != nil {
		return nil, refusal
	}
	options := common.ReleaseOptions{Name: l.release.Name, Namespace: l.release.Namespace, Revision: max(l.release.Revision, 1),
		IsUpgrade: isUpgrade, IsInstall: !isUpgrade}
	const skipValidation = true // Helm's validation follows $ref to files and addresses
	top, err := valuesutil.ToRenderValuesWithSchemaValidation(chart, values, options, l.capabilities, skipValidation)
	if err == nil && l.asHelm3 {
		top["Values"], err = coalesceAsHelm3(chart, values)
	}
	if err != nil {
		return nil, rejected("the values of a subchart are not a map")
	}
	if !l.release.SkipSchema {
		merged, _ := top["Values"].(common.Values)
		if refusal := l.schemas.validate(chart, nil, merged, l.excusesSchema); refusal != nil {
			return nil, refusal
		}
	}
	ran := actions{}
	files, err := engine.Engine{CustomTemplateFuncs: ran.functions(l.withExcuses(draw))}.RenderWithContext(context.Background(), chart, top)
	if err != nil {
		return nil, rejected("%s fails", placeOf(chart, err))
	}
	if l.firstActions == nil {
		l.firstActions = ran
	}
	if !ran.within(l.firstActions) {
		return nil, &search.Refusal{Code: search.AddsTemplate}
	}
	return files, nil
}

// place finds a template and its line in an error of Helm.
var place = regexp.MustCompile(`([^\s():"]+):(\d+)`)

// placeOf returns where a render failed. The rest of the error may have values.
func placeOf(chart *helmchart.Chart, err error) string {
	if match := place.FindStringSubmatch(err.Error()); len(match) > 1 && hasTemplate(chart, match[1]) {
		return match[0]
	}
	return "a template"
}

func hasTemplate(chart *helmchart.Chart, name string) bool {
	return slices.ContainsFunc(chart.Templates, func(f *common.File) bool { return chart.ChartFullPath()+"/"+f.Name == name }) ||
		slices.ContainsFunc(chart.Dependencies(), func(subchart *helmchart.Chart) bool { return hasTemplate(subchart, name) })
}
