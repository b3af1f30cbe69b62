package chart

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/program/child"
)

// Limits of what one render returns, because the caller has none.
const (
	maxManifests = 16 << 20 // bytes
	maxFields    = 500_000
	maxDepth     = 100
)

// Options is what a render knows besides the chart and the values.
type Options struct {
	Name      string
	Namespace string
	Revision  int

	// IsUpgrade renders an upgrade. If the first render fails as one, all renders are installs. Some charts refuse an upgrade
	// if lookup does not find their password.
	IsUpgrade bool

	// KubeVersion is the version of the cluster, such as v1.37.2. Empty: Helm's default.
	KubeVersion string

	// APIVersions are the APIs of the cluster, such as apps/v1 and apps/v1/Deployment. Empty: Helm's default.
	APIVersions []string

	// BuiltInAPIs adds Helm's default to APIVersions, as helm template does.
	BuiltInAPIs bool

	// Parameters are what WithParameters sets, in their order.
	Parameters []Parameter

	// Version is the chart's version as the applier spells it. Flux adds a digest, and then drops a leading v. It is ignored
	// if the archive has another version.
	Version string

	// Tests keeps the hooks that only a test of the release runs.
	Tests bool

	// SkipSchema renders values that the chart's schemas forbid.
	SkipSchema bool

	// Unread names the sources of values that the release has and the renders lack, such as a Secret. What the chart misses in
	// the first render is then no reason to reject values, and a required value is StandIn.
	Unread string

	// UniqueKeys rejects values that make a template render a key twice. Helm takes the last one, but Flux's post-renderers fail.
	UniqueKeys bool
}

// Renderer starts the processes of charts. It runs one for each team at a time, so that a team cannot take them all.
type Renderer struct{ Pool *child.Pool }

// NewRenderer returns a Renderer with a pool of its own. program is the path of a program that calls ServeIfAsked.
func NewRenderer(program string) *Renderer { return &Renderer{child.NewPool(program, 0)} }

// Chart is a loaded chart in its process. It is for one goroutine and one search, and must be closed.
//
// Its methods return a *search.Refusal if the chart or the values are at fault. Other errors may pass.
type Chart struct{ session *child.Session }

// Open loads a chart from its archive, a .tgz with the subcharts. It waits until the team may start a process. The end
// of ctx stops the process.
func (r *Renderer) Open(ctx context.Context, team string, archive []byte, release Options) (*Chart, error) {
	session, err := r.Pool.Open(ctx, child.Helm, team)
	if err != nil {
		return nil, err
	}
	c := &Chart{session}
	if _, err := c.ask(request{Verb: verbLoad, Archive: archive, Options: release}); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Close ends the process.
func (c *Chart) Close() { c.session.Close() }

// Outline returns the values that the chart has. The user's values decide which subcharts count, and which keys a
// schema's open maps have.
func (c *Chart) Outline(values map[string]any) (search.Outline, error) {
	result, err := c.ask(request{Verb: verbOutline, Values: values})
	return result.Outline, err
}

// Render returns the objects and hooks that the chart makes of the user's values, without the files in crds/. The
// caller may change them. It refuses values that give tpl an action which the first render did not give it.
func (c *Chart) Render(values map[string]any) ([]map[string]any, error) {
	return c.objects(request{Verb: verbRender, Values: values})
}

// Redraw is Render with other constants for the random values. So the objects that differ between both have such a value.
func (c *Chart) Redraw(values map[string]any) ([]map[string]any, error) {
	return c.objects(request{Verb: verbRedraw, Values: values})
}

func (c *Chart) objects(r request) ([]map[string]any, error) {
	result, err := c.ask(r)
	if err != nil {
		return nil, err
	}
	objects := make([]map[string]any, len(result.Objects))
	for i, text := range result.Objects {
		if utiljson.Unmarshal(text, &objects[i]) != nil {
			return nil, rejected("a template renders a number that is out of range")
		}
	}
	return objects, nil
}

func (c *Chart) ask(r request) (answer, error) {
	text, err := json.Marshal(r)
	if err != nil {
		return answer{}, rejected("they are not JSON")
	}
	var result answer
	err = c.session.Ask(text, &result)
	switch {
	case errors.As(err, new(child.LimitError)):
		return answer{}, unusable("%v", err)
	case err != nil:
		return answer{}, fmt.Errorf("render the chart: %w", err)
	case result.Refusal != nil:
		return answer{}, result.Refusal
	}
	return result, nil
}

func unusable(format string, args ...any) *search.Refusal {
	return &search.Refusal{Code: search.Unusable, Detail: fmt.Sprintf(format, args...)}
}

func rejected(format string, args ...any) *search.Refusal {
	return &search.Refusal{Code: search.Rejected, Detail: fmt.Sprintf(format, args...)}
}
