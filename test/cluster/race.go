package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

// raceVariable is set by make RACE=1.
const raceVariable = "RACE"

// raced are the programs that are then built with the race detector.
var raced = []string{"./gitmirror", "./sidecar"}

// raceReport matches a report of the race detector.
var raceReport = regexp.MustCompile(`(?s)WARNING: DATA RACE\n.*?\n={18}`)

// races returns an error with the first report of the race detector in each log. The exit code does not do, because stories kill programs.
func (w *World) races() error {
	if os.Getenv(raceVariable) == "" {
		return nil
	}
	logs, err := filepath.Glob(w.logFile("*"))
	errs := []error{err}
	for _, log := range logs {
		text, err := os.ReadFile(log)
		if report := raceReport.Find(text); report != nil {
			err = fmt.Errorf("%s: %s", filepath.Base(log), report)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
