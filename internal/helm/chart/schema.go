package chart

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// schemaURL is where Helm puts a chart's schema, so a relative $ref leads to file:///name.
const schemaURL = "file:///values.schema.json"

// schemas has the compiled schemas of a chart and its subcharts, by their text.
type schemas map[string]*jsonschema.Schema

// of returns the schema of a chart, or nil if it has none.
func (s schemas) of(chart *helmchart.Chart) (*jsonschema.Schema, *search.Refusal) {
	if schema, known := s[string(chart.Schema)]; known || len(chart.Schema) == 0 {
		return schema, nil
	}
	compiler := jsonschema.NewCompiler()
	compiler.UseLoader(chartFiles{chart})
	schema, err := compiler.Compile(schemaURL)
	if _, ok := errors.AsType[*jsonschema.LoadURLError](err); ok {
		return nil, unusable("values.schema.json of %s is not JSON, or has a $ref to an address outside the chart", chart.Name())
	}
	if err != nil {
		return nil, unusable("values.schema.json of %s is not a valid schema", chart.Name())
	}
	s[string(chart.Schema)] = schema
	return schema, nil
}

// chartFiles loads what a schema refers to, from the chart alone.
type chartFiles struct{ chart *helmchart.Chart }

// Load returns a JSON file of the chart, or of a subchart whose schema has that address. A URN allows every value, as in Helm.
func (c chartFiles) Load(url string) (any, error) {
	if strings.HasPrefix(url, "urn:") {
		return true, nil
	}
	for _, chart := range append([]*helmchart.Chart{c.chart}, c.chart.Dependencies()...) {
		published := publishedAt(chart)
		for _, file := range chart.Raw {
			if chart == c.chart && "file:///"+file.Name == url || published+file.Name == url {
				return jsonschema.UnmarshalJSON(bytes.NewReader(file.Data))
			}
		}
	}
	return nil, errors.New("not in the chart")
}

// publishedAt returns the folder in the $id of a chart's schema, or "". A chart may refer to the schema of its library by that address.
func publishedAt(chart *helmchart.Chart) string {
	var schema struct {
		ID string `json:"$id"`
	}
	_ = json.Unmarshal(chart.Schema, &schema) // then it has no address
	return schema.ID[:strings.LastIndexByte(schema.ID, '/')+1]
}

// validate checks the merged values of a chart, which are at path in the release's values, and those of its subcharts.
func (s schemas) validate(chart *helmchart.Chart, path []string, values map[string]any, excuses func(error) bool) *search.Refusal {
	schema, refusal := s.of(chart)
	if refusal != nil {
		return refusal
	}
	if schema != nil {
		if err := schema.Validate(values); err != nil && !excuses(err) {
			return rejected("values.schema.json of %s forbids %s", chart.Name(), forbidden(path, err, excuses))
		}
	}
	for _, subchart := range chart.Dependencies() {
		own := object.MapOf(values[subchart.Name()])
		if own == nil {
			continue
		}
		if refusal := s.validate(subchart, slices.Concat(path, []string{subchart.Name()}), own, excuses); refusal != nil {
			return refusal
		}
	}
	return nil
}

// forbidden returns the path of the value that failed a validation. The error's own text has the value.
func forbidden(path []string, err error, excuses func(error) bool) string {
	var below []string
	if failed, ok := errors.AsType[*jsonschema.ValidationError](err); ok {
		for len(failed.Causes) > 0 {
			counts := slices.IndexFunc(failed.Causes, func(cause *jsonschema.ValidationError) bool { return !excuses(cause) })
			failed = failed.Causes[max(counts, 0)]
		}
		below = failed.InstanceLocation
	}
	return strings.Join(slices.Concat([]string{"values"}, path, below), ".")
}
