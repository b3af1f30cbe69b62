package child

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
)

// LimitError says which limit of its Task the input has exceeded.
type LimitError struct{ error }

// CrashError means that a process has ended itself, as by a panic.
type CrashError struct {
	error
	Stderr string // it may have parts of the input, so the message lacks it
}

// Session is the use of a process by one goroutine.
type Session struct {
	*process
	ctx context.Context

	// Close gives the process back. It must be called.
	Close func()
}

type process struct {
	Cmd      *exec.Cmd
	task     Task
	requests io.Writer
	answers  *json.Decoder
	stderr   head
	end      func()
	failed   bool
	worked   time.Duration // for the requests that it has answered
	expiry   *time.Timer   // runs while it rests
}

func start(program string, task Task) (*process, error) {
	p := &process{Cmd: exec.Command(program, task.argument), task: task}
	p.Cmd.Env = []string{}
	p.Cmd.Stderr = &p.stderr
	p.end = sync.OnceFunc(func() {
		_ = p.Cmd.Process.Kill() // it may have ended
		_ = p.Cmd.Wait()         // ProcessState has the result
	})
	requests, errIn := p.Cmd.StdinPipe()
	answers, errOut := p.Cmd.StdoutPipe()
	p.requests, p.answers = requests, json.NewDecoder(answers)
	return p, errors.Join(errIn, errOut, p.Cmd.Start())
}

// Ask sends a request in JSON, and decodes its answer. After an error, the process has ended.
// Only a LimitError and a CrashError say something about the input.
func (s *Session) Ask(request []byte, answer any) error {
	begin := time.Now()
	_, err := s.requests.Write(request)
	if err != nil || s.answers.Decode(answer) != nil {
		interrupted := s.ctx.Err()
		s.failed = true
		s.Close()
		return s.whyEnded(interrupted)
	}
	s.worked += time.Since(begin)
	return nil
}

func (p *process) whyEnded(interrupted error) error {
	state, task := p.Cmd.ProcessState, p.task
	ended := fmt.Errorf("its process ended: %s", state)
	switch {
	case state == nil:
	case p.stderr.has(tooSlow):
		return LimitError{fmt.Errorf("a render needs more than %s of processor time", task.cpuOfRequest)}
	case p.stderr.has(tooLarge, "cannot allocate memory", "stack overflow", "failed to allocate"),
		p.stderr.has("SIGSEGV") && p.stderr.has("runtime.(*spanQueue)"): // the collector of Go 1.26 does not check that it has got memory
		return LimitError{fmt.Errorf("it needs more than %d MiB", task.Memory>>20)}
	case task.cpuOfProcess > 0 && state.UserTime()+state.SystemTime() > task.cpuOfProcess-time.Second:
		return LimitError{fmt.Errorf("the search needs more than %s of processor time", task.cpuOfProcess)}
	case interrupted != nil && state.UserTime()-p.worked > task.Within*3/4: // a busy machine is no fault of the input
		return LimitError{fmt.Errorf("it needs more than %s", task.Within)}
	case interrupted != nil:
		return interrupted
	case state.Exited() && len(p.stderr.text) > 0:
		return CrashError{ended, string(bytes.TrimSpace(p.stderr.text))}
	}
	return ended
}

// head keeps the start of what a process writes.
type head struct{ text []byte }

func (h *head) Write(p []byte) (int, error) {
	h.text = append(h.text, p[:min(len(p), 1024-len(h.text))]...)
	return len(p), nil
}

func (h *head) has(phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(phrase string) bool { return bytes.Contains(h.text, []byte(phrase)) })
}
