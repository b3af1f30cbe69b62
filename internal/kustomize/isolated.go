package kustomize

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// argument makes a program serve one build, if it is the only one.
const argument = "kustomize-build"

// Bounds of a build in a process of its own. A small file can make kustomize work for hours, or need any amount of memory.
const (
	within    = 10 * time.Second
	maxMemory = 384 << 20
	atOnce    = 2
)

// MemoryOfBuilds is how many bytes the processes of one Isolated may need together.
const MemoryOfBuilds = atOnce * maxMemory

// request is what a process gets on its standard input.
type request struct {
	Folder string            `json:"folder"`
	Files  map[string][]byte `json:"files"`
}

// interrupted is the error of a build that did not get to its end, for example on a busy machine.
type interrupted struct{ error }

// Interrupted marks the error for package render.
func (interrupted) Interrupted() {}

// Isolated returns a function that does the same as Build, each time in a process of its own. program is the path of a program that
// calls ServeIfAsked. The end of ctx interrupts all builds.
func Isolated(ctx context.Context, program string) func(folder string, files map[string][]byte) ([]json.RawMessage, error) {
	slots := make(chan struct{}, atOnce)
	return func(folder string, files map[string][]byte) ([]json.RawMessage, error) {
		input, err := json.Marshal(request{folder, files})
		if err != nil {
			return nil, err
		}
		slots <- struct{}{}
		defer func() { <-slots }()
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		cmd := exec.CommandContext(ctx, program, argument)
		cmd.Env, cmd.Stdin = []string{}, bytes.NewReader(input)
		answer, err := cmd.Output()
		var failed *exec.ExitError
		switch {
		case errors.As(err, &failed) && ctx.Err() != nil && failed.UserTime() > within*3/4: // it had the processor
			return nil, fmt.Errorf("it needs more than %s", within)
		case err != nil && ctx.Err() != nil:
			return nil, interrupted{fmt.Errorf("kustomize did not end within %s: %w", within, ctx.Err())}
		case errors.As(err, &failed) && failed.Exited():
			return nil, errors.New(string(bytes.TrimSpace(failed.Stderr)))
		case err != nil:
			return nil, interrupted{fmt.Errorf("run kustomize: %w", err)}
		}
		var objects []json.RawMessage
		return objects, json.Unmarshal(answer, &objects)
	}
}

// ServeIfAsked runs one build and ends the process, if Isolated has started it.
func ServeIfAsked() {
	if len(os.Args) == 2 && os.Args[1] == argument {
		os.Exit(serve(os.Stdin, os.Stdout, os.Stderr))
	}
}

func serve(in io.Reader, out, errs io.Writer) int {
	os.Stderr = nil // kustomize warns there of deprecated fields
	log.SetOutput(io.Discard)
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(maxMemory / 2)
	go func() {
		used := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
		for range time.Tick(20 * time.Millisecond) {
			if metrics.Read(used); used[0].Value.Uint64() > maxMemory {
				fmt.Fprintf(errs, "it needs more than %d MiB", maxMemory>>20)
				os.Exit(1)
			}
		}
	}()
	var r request
	err := json.NewDecoder(in).Decode(&r)
	var objects []json.RawMessage
	if err == nil {
		objects, err = Build(r.Folder, r.Files)
	}
	if err == nil {
		err = json.NewEncoder(out).Encode(objects)
	}
	if err != nil {
		fmt.Fprint(errs, err)
		return 1
	}
	return 0
}
