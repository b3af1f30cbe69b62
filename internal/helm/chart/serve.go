package chart

import (
	"encoding/json"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/program/child"
)

// verb is what a request asks for. The first request of a process loads its chart.
type verb string

const (
	verbLoad     verb = "load"
	verbMatch    verb = "match"
	verbOutline  verb = "outline"
	verbRender   verb = "render"
	verbRedraw   verb = "redraw"
	verbInstall  verb = "install"
	verbCRDs     verb = "crds"
	verbDefaults verb = "defaults"
	verbFile     verb = "file"
	verbParse    verb = "parse"
	verbSet      verb = "set"
)

// request is what a process gets on its standard input.
type request struct {
	Verb    verb
	Archive []byte
	Options Options
	Values  map[string]any
	Live    map[string]any
	Path    string
	Text    []byte
}

// answer is what a process writes to its standard output, for each request.
type answer struct {
	Outline search.Outline
	Objects []json.RawMessage
	Values  map[string]any
	Text    []byte
	Refusal *search.Refusal
}

// ServeIfAsked renders a chart until its input ends, and then ends the process, if a Renderer has started it.
func ServeIfAsked() {
	var chart *loaded
	child.ServeIfAsked(child.Helm, func(r request) (result answer) {
		if r.Verb != verbLoad {
			return chart.answer(r)
		}
		chart, result.Refusal = load(r.Archive, r.Options)
		return result
	})
}

func (l *loaded) answer(r request) (result answer) {
	restoreIntegers(r.Values, l.set)
	switch r.Verb {
	case verbLoad: // ServeIfAsked does that
	case verbMatch:
		l.asHelm3 = l.fitsHelm3(r.Values, r.Live)
	case verbOutline:
		result.Outline, result.Refusal = l.outline(r.Values)
	case verbRender:
		result.Objects, result.Refusal = l.render(r.Values, firstDraw)
	case verbRedraw:
		result.Objects, result.Refusal = l.render(r.Values, otherDraw)
	case verbInstall:
		result.Objects, result.Refusal = l.renderInstall(r.Values)
	case verbCRDs:
		result.Objects, result.Refusal = l.crds(r.Values)
	case verbDefaults:
		l.chart.Values = r.Values
	case verbFile:
		result.Text = l.file(r.Path)
	case verbParse:
		result.Values, result.Refusal = parseValues(r.Text)
	case verbSet:
		result.Values, result.Refusal = l.withParameters(r.Values)
	}
	return result
}
