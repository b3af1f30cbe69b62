// Package prerequisite skips tests that need something which this machine lacks. `make test` names them at its end.
// Only tests import it.
package prerequisite

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// T is a test, of Go or of Ginkgo.
type T interface {
	Helper()
	Skip(args ...any)
	Fatal(args ...any)
}

// Command skips the test if the command is not on PATH. what says which tests need it.
func Command(t T, what, command string) {
	t.Helper()
	if _, err := exec.LookPath(command); err != nil {
		Skip(t, what, command+" is not on PATH")
	}
}

// Skip skips the test, and adds a line to the file in HOLDFAST_SKIPPED.
func Skip(t T, what, why string) {
	t.Helper()
	line := what + ": " + strings.ReplaceAll(why, "\n", "; ")
	if name := os.Getenv("HOLDFAST_SKIPPED"); name != "" {
		file, err := os.OpenFile(name, os.O_APPEND|os.O_WRONLY, 0)
		if err == nil {
			_, err = fmt.Fprintln(file, line)
			err = errors.Join(err, file.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Skip(line)
}
