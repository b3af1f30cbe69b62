package cluster

import (
	"errors"
	"fmt"
	"os"
)

// endedFile lists the programs that have ended by themselves. It is a file, so that a joined world can read it.
const endedFile = "logs/ended.txt"

// reportEnd waits for the end of a program, and reports it unless the world has asked for it.
func (w *World) reportEnd(p *process) {
	<-p.done
	if p.asked.Load() {
		return
	}
	report := &componentError{name: p.name, what: fmt.Sprintf("has ended by itself (%s)", p.cmd.ProcessState), tail: tail(p.log)}
	file, err := os.OpenFile(w.path(endedFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = fmt.Fprintln(file, report)
		err = errors.Join(err, file.Close())
	}
	_, _ = fmt.Fprintln(w.options.Out, errors.Join(report, err))
}

// Ended returns an error that names each program that has ended by itself, with the end of its log. Stop returns it too.
func (w *World) Ended() error {
	text, err := os.ReadFile(w.path(endedFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.New(string(text))
}
