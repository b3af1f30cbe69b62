package adopt

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

func TestEachCauseOfAWaitIsShownOnce(t *testing.T) {
	var lines []string
	sick := &Adoption{Applier: "sick", Outcome: Planned}
	h := &holding{all: []*Adoption{{Outcome: Held}, sick}}
	h.Progress = func(line string) { lines = append(lines, line) }
	shown := map[string]bool{}
	for _, cause := range []string{"no answer", "health checks", "health checks"} {
		sick.Problem = remedy.Problemf("%s", cause)
		h.showWaits(shown)
	}
	if len(lines) != 3 || lines[2] != "  waiting: sick: health checks" {
		t.Errorf("%q", lines)
	}
}
