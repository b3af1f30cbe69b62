package chart

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/debug"

	"github.com/holdfast-gitops/holdfast/internal/helmvalues"
)

// argument makes a program serve a chart, if it is the only one.
const argument = "helm-render"

// tooSlow is what a process writes before it ends itself, because a render has used up its processor time.
const tooSlow = "out of processor time"

// verb is what a request asks for. The first request of a process loads its chart.
type verb string

const (
	verbLoad     verb = "load"
	verbMatch    verb = "match"
	verbOutline  verb = "outline"
	verbRender   verb = "render"
	verbRedraw   verb = "redraw"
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
	Release Release
	Values  map[string]any
	Live    map[string]any
	Path    string
	Text    []byte
}

// answer is what a process writes to its standard output, for each request.
type answer struct {
	Outline helmvalues.Outline
	Objects []json.RawMessage
	Values  map[string]any
	Text    []byte
	Refusal *helmvalues.Refusal
}

// ServeIfAsked renders a chart until its input ends, and then ends the process, if a Renderer has started it.
func ServeIfAsked() {
	if len(os.Args) != 2 || os.Args[1] != argument {
		return
	}
	log.SetOutput(io.Discard) // Helm's warnings have values
	runtime.GOMAXPROCS(2)     // each thread's stack counts as memory
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(maxMemory / 2)
	debug.SetMaxStack(maxMemory / 4)
	if err := serve(os.Stdin, os.Stdout); err != nil {
		fmt.Fprint(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func serve(in io.Reader, out io.Writer) error {
	if err := confine(); err != nil {
		return err
	}
	requests, answers := json.NewDecoder(in), json.NewEncoder(out)
	var chart *loaded
	for {
		var r request
		err := requests.Decode(&r)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := grantProcessorTime(); err != nil {
			return err
		}
		var result answer
		if r.Verb == verbLoad {
			chart, result.Refusal = load(r.Archive, r.Release)
		} else {
			result = chart.answer(r)
		}
		if err := answers.Encode(result); err != nil {
			return err
		}
	}
}

func (l *loaded) answer(r request) (result answer) {
	restoreIntegers(r.Values, l.set)
	switch r.Verb {
	case verbLoad: // serve does that
	case verbMatch:
		l.asHelm3 = l.fitsHelm3(r.Values, r.Live)
	case verbOutline:
		result.Outline, result.Refusal = l.outline(r.Values)
	case verbRender:
		result.Objects, result.Refusal = l.render(r.Values, nil)
	case verbRedraw:
		result.Objects, result.Refusal = l.render(r.Values, otherDraw)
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
