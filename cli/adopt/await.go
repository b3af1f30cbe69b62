package adopt

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	planner "github.com/holdfast-gitops/holdfast/gitmirror/adopt"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// refusalLasts is how long a refusal must last to be final. The holder and gitmirror see new objects one at a time, and can
// refuse in between. Under a policy, gitmirror also first tries a new credential.
const refusalLasts = 10 * time.Second

// quietFor is how long a wait lasts before its causes are shown.
const quietFor = 5 * time.Second

// remindEvery is how often a long wait says how far it is.
const remindEvery = 30 * time.Second

// refusals has the time since which each adoption has been refused without a break.
type refusals map[*planner.Adoption]time.Time

// noteOutcome gives an adoption its newest outcome. The adoption stays Planned until a refusal has lasted for refusalLasts.
func (since refusals) noteOutcome(a *planner.Adoption, outcome planner.Outcome, problem *remedy.Problem) {
	switch {
	case outcome != planner.Failed:
		a.End(outcome, problem)
		delete(since, a)
	case since[a].IsZero():
		a.Problem = problem
		since[a] = time.Now()
	case time.Since(since[a]) > refusalLasts:
		a.End(planner.Failed, problem)
	}
}

// awaitHeld waits until no adoption is Planned any more, or until ctx ends.
func (h *holding) awaitHeld(ctx context.Context) {
	refused := refusals{}
	began, shown := time.Now(), map[string]bool{}
	remindAfter, total := remindEvery, len(planner.OnlyPlanned(h.all))
	_ = wait.PollUntilContextCancel(ctx, access.PollEvery, true, func(ctx context.Context) (bool, error) { // each adoption has its result
		seen := map[string]*planner.Cluster{} // by namespace
		for _, a := range planner.OnlyPlanned(h.all) {
			if seen[a.Namespace] == nil {
				c := &planner.Cluster{}
				if err := h.ReadNamespace(ctx, a.Namespace, c); err != nil {
					if ctx.Err() == nil || a.Problem == nil {
						a.Problem = remedy.Problemf("%v", err)
					}
					continue
				}
				seen[a.Namespace] = c
			}
			outcome, problem := a.Progress(*seen[a.Namespace])
			refused.noteOutcome(a, outcome, problem)
		}
		if h.Progress != nil && time.Since(began) > quietFor {
			h.showWaits(shown)
		}
		if left := len(planner.OnlyPlanned(h.all)); h.Progress != nil && left > 0 && time.Since(began) > remindAfter {
			h.Progress(fmt.Sprintf("  after %s: %d of %d are done; waiting for %s", remindAfter, total-left, total, planner.OnlyPlanned(h.all)[0].Applier))
			remindAfter += remindEvery
		}
		return len(planner.OnlyPlanned(h.all)) == 0, nil
	})
}

// showWaits says what each adoption waits for, unless that is in shown.
func (h *holding) showWaits(shown map[string]bool) {
	for _, a := range planner.OnlyPlanned(h.all) {
		line := "  waiting: " + a.Applier + ": " + a.Problem.Message
		if len(shown) == 0 {
			h.Progress("The objects are created. Ctrl-C ends only this wait; Holdfast goes on in the cluster.")
		}
		if !shown[line] {
			shown[line] = true
			h.Progress(line)
		}
	}
}
