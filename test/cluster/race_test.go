package cluster

import (
	"os"
	"strings"
	"testing"
)

func TestAReportOfTheRaceDetectorFailsTheWorld(t *testing.T) {
	t.Setenv("RACE", "1")
	w := &World{Dir: t.TempDir()}
	if err := os.Mkdir(w.LogDir(), 0o700); err != nil {
		t.Fatal(err)
	}
	const line = "==================\n"
	for text, want := range map[string]bool{"started\n": false, line + "WARNING: DATA RACE\nWrite at 0xc0 by goroutine 7:\n" + line: true} {
		if err := os.WriteFile(w.logFile(Gitmirror), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := w.races(); (err != nil) != want || want && !strings.Contains(err.Error(), "goroutine 7") {
			t.Errorf("the log %q gives %v", text, err)
		}
	}
}
