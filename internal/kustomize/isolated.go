package kustomize

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime/metrics"
	"time"
)

// Argument makes a program serve one build, if it is the only one.
const Argument = "kustomize-build"

// Bounds of a build in a process of its own. A small file can make kustomize work for hours, or need any amount of memory.
const (
	within    = 10 * time.Second
	maxMemory = 384 << 20
	atOnce    = 2
)

// request is what a process gets on its standard input.
type request struct {
	Folder string            `json:"folder"`
	Files  map[string][]byte `json:"files"`
}

// interrupted is the error of a build that did not get to its end, for example on a busy machine.
type interrupted struct{ error }

// Interrupted marks the error for package manifest.
func (interrupted) Interrupted() {}

// Isolated returns a function that does the same as Build, each time in a process of its own. program is the path of a program that
// calls Serve.
func Isolated(program string) func(folder string, read func(file string) ([]byte, error)) ([]map[string]any, error) {
	slots := make(chan struct{}, atOnce)
	return func(folder string, read func(file string) ([]byte, error)) ([]map[string]any, error) {
		files, err := gather(folder, read)
		if err != nil {
			return nil, err
		}
		input, err := json.Marshal(request{folder, files})
		if err != nil {
			return nil, err
		}
		slots <- struct{}{}
		defer func() { <-slots }()
		ctx, cancel := context.WithTimeout(context.Background(), within)
		defer cancel()
		cmd := exec.CommandContext(ctx, program, Argument)
		cmd.Env, cmd.Stdin = []string{}, bytes.NewReader(input)
		answer, err := cmd.Output()
		var failed *exec.ExitError
		switch {
		case ctx.Err() != nil:
			return nil, interrupted{fmt.Errorf("kustomize needs more than %s for %s", within, folder)}
		case errors.As(err, &failed) && failed.Exited():
			return nil, errors.New(string(bytes.TrimSpace(failed.Stderr)))
		case err != nil:
			return nil, interrupted{fmt.Errorf("run kustomize: %w", err)}
		}
		var objects []map[string]any
		return objects, json.Unmarshal(answer, &objects)
	}
}

// Serve runs one build for Isolated, and returns the exit code.
func Serve(in io.Reader, out, errs io.Writer) int {
	go func() {
		used := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
		for range time.Tick(20 * time.Millisecond) {
			if metrics.Read(used); used[0].Value.Uint64() > maxMemory {
				fmt.Fprintf(errs, "kustomize needs more than %d MiB", maxMemory>>20)
				os.Exit(1)
			}
		}
	}()
	var r request
	err := json.NewDecoder(in).Decode(&r)
	var objects []map[string]any
	if err == nil {
		objects, err = build(r.Folder, r.Files)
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
