package chart

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"sync"
	"time"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/holdfast-gitops/holdfast/internal/helmvalues"
)

// Limits of the process of one chart.
const (
	cpuOfRender  = 5 * time.Second
	cpuOfProcess = 30 * time.Second
	lifetime     = time.Minute // on the clock; a busy machine is no fault of the chart, so its end is no refusal
	maxMemory    = 256 << 20
	atOnce       = 2
)

// Limits of what one render returns, because the caller has none.
const (
	maxManifests = 16 << 20 // bytes
	maxFields    = 500_000
	maxDepth     = 100
)

// MemoryOfRenders is how many bytes the processes of one Renderer may need together.
const MemoryOfRenders = atOnce * maxMemory

// Release is what a render knows besides the chart and the values.
type Release struct {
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

	// UniqueKeys rejects values that make a template render a key twice. Helm takes the last one, but Flux's post-renderers fail.
	UniqueKeys bool
}

// Renderer starts the processes of charts. It runs one for each team at a time, so that a team cannot take them all.
type Renderer struct {
	program string
	slots   chan struct{}
	teams   sync.Map // of the name to a chan struct{} with one slot
}

// NewRenderer returns a Renderer. program is the path of a program that calls ServeIfAsked.
func NewRenderer(program string) *Renderer {
	return &Renderer{program: program, slots: make(chan struct{}, atOnce)}
}

// Chart is a loaded chart in its process. It is for one goroutine and one search, and must be closed.
//
// Its methods return a *helmvalues.Refusal if the chart or the values are at fault. Other errors may pass.
type Chart struct {
	ctx      context.Context
	cmd      *exec.Cmd
	requests io.Writer
	answers  *json.Decoder
	stderr   head
	end      func() // stops the process, and frees its slots
}

// Open loads a chart from its archive, a .tgz with the subcharts. It waits until the team may start a process. The end
// of ctx stops the process.
func (r *Renderer) Open(ctx context.Context, team string, archive []byte, release Release) (*Chart, error) {
	free, err := r.reserve(ctx, team)
	if err != nil {
		return nil, fmt.Errorf("wait to render the chart: %w", err)
	}
	ctx, kill := context.WithTimeout(ctx, lifetime)
	c := &Chart{ctx: ctx, cmd: exec.CommandContext(ctx, r.program, argument)}
	c.cmd.Env = []string{}
	c.cmd.Stderr = &c.stderr
	c.end = sync.OnceFunc(func() {
		kill()
		_ = c.cmd.Wait() // cmd.ProcessState has the result
		free()
	})
	requests, errIn := c.cmd.StdinPipe()
	answers, errOut := c.cmd.StdoutPipe()
	if err := errors.Join(errIn, errOut, c.cmd.Start()); err != nil {
		c.Close()
		return nil, fmt.Errorf("start to render the chart: %w", err)
	}
	context.AfterFunc(ctx, c.end) // other teams need not wait for a slow caller
	c.requests, c.answers = requests, json.NewDecoder(answers)
	if _, err := c.ask(request{Verb: verbLoad, Archive: archive, Release: release}); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// reserve takes the slot of the team, and then one of all.
func (r *Renderer) reserve(ctx context.Context, team string) (free func(), err error) {
	stored, _ := r.teams.LoadOrStore(team, make(chan struct{}, 1))
	own := stored.(chan struct{})
	select {
	case own <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	select {
	case r.slots <- struct{}{}:
	case <-ctx.Done():
		<-own
		return nil, ctx.Err()
	}
	return func() {
		<-r.slots
		<-own
	}, nil
}

// Close ends the process.
func (c *Chart) Close() { c.end() }

// Outline returns the values that the chart has. The user's values decide which subcharts count, and which keys a
// schema's open maps have.
func (c *Chart) Outline(values map[string]any) (helmvalues.Outline, error) {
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
	if _, err = c.requests.Write(text); err == nil {
		err = c.answers.Decode(&result)
	}
	if err != nil {
		return answer{}, c.whyEnded()
	}
	if result.Refusal != nil {
		return answer{}, result.Refusal
	}
	return result, nil
}

// whyEnded returns the error for a process that gave no answer.
func (c *Chart) whyEnded() error {
	interrupted := c.ctx.Err()
	c.end()
	state := c.cmd.ProcessState
	switch {
	case c.stderr.has(tooSlow):
		return unusable("a render needs more than %s of processor time", cpuOfRender)
	case c.stderr.has("out of memory", "cannot allocate memory", "stack overflow", "failed to allocate"),
		c.stderr.has("SIGSEGV") && c.stderr.has("runtime.(*spanQueue)"): // the collector of Go 1.26 does not check that it has got memory
		return unusable("it needs more than %d MiB", maxMemory>>20)
	case state != nil && state.UserTime()+state.SystemTime() > cpuOfProcess-time.Second:
		return unusable("the search needs more than %s of processor time", cpuOfProcess)
	case interrupted != nil:
		return fmt.Errorf("render the chart: %w", interrupted)
	}
	return fmt.Errorf("render the chart: its process ended: %s", state)
}

func unusable(format string, args ...any) *helmvalues.Refusal {
	return &helmvalues.Refusal{Code: helmvalues.Unusable, Detail: fmt.Sprintf(format, args...)}
}

func rejected(format string, args ...any) *helmvalues.Refusal {
	return &helmvalues.Refusal{Code: helmvalues.Rejected, Detail: fmt.Sprintf(format, args...)}
}

// head keeps the start of what a process writes. It may have rendered values, so it is never shown.
type head struct{ text []byte }

func (h *head) Write(p []byte) (int, error) {
	h.text = append(h.text, p[:min(len(p), 1024-len(h.text))]...)
	return len(p), nil
}

func (h *head) has(phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(phrase string) bool { return bytes.Contains(h.text, []byte(phrase)) })
}
