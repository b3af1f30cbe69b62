package kustomize

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/holdfast-gitops/holdfast/internal/program/child"
)

type request struct {
	Folder string            `json:"folder"`
	Files  map[string][]byte `json:"files"`
}

type answer struct {
	Objects []json.RawMessage `json:"objects"`
	Error   string            `json:"error,omitempty"`
}

// interrupted is the error of a build that did not get to its end, for example on a busy machine.
type interrupted struct{ error }

// Interrupted marks the error for package render.
func (interrupted) Interrupted() {}

// Isolated returns a function that does the same as Build, in a process of the team. The program of the pool must call
// ServeIfAsked. The end of ctx interrupts all builds.
func Isolated(ctx context.Context, pool *child.Pool, team string) func(folder string, files map[string][]byte) ([]json.RawMessage, error) {
	return func(folder string, files map[string][]byte) ([]json.RawMessage, error) {
		session, err := pool.Open(ctx, child.Kustomize, team)
		if err != nil {
			return nil, interrupted{err}
		}
		defer session.Close()
		text, _ := json.Marshal(request{folder, files}) // texts and bytes cannot fail
		var result answer
		err = session.Ask(text, &result)
		var crash child.CrashError
		switch {
		case errors.As(err, new(child.LimitError)):
			return nil, err
		case errors.As(err, &crash):
			return nil, errors.New(crash.Stderr)
		case errors.Is(err, context.DeadlineExceeded):
			return nil, interrupted{fmt.Errorf("kustomize did not end within %s: %w", child.Kustomize.Within, err)}
		case err != nil:
			return nil, interrupted{fmt.Errorf("run kustomize: %w", err)}
		case result.Error != "":
			return nil, errors.New(result.Error)
		}
		return result.Objects, nil
	}
}

// ServeIfAsked runs builds until its input ends, and then ends the process, if Isolated has started it.
func ServeIfAsked() {
	child.ServeIfAsked(child.Kustomize, func(r request) answer {
		objects, err := Build(r.Folder, r.Files)
		if err != nil {
			return answer{Error: err.Error()}
		}
		return answer{Objects: objects}
	})
}
