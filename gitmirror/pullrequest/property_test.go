package pullrequest_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

var seeds = flag.Uint64("proposal.seeds", 500, "how many random histories to try")

// history makes random things happen in a world.
type history struct {
	*world
	random *rand.Rand
	values int
	log    []string
}

func (h *history) note(words ...any) { h.log = append(h.log, fmt.Sprintln(words...)) }

func (h *history) newValue() string {
	h.values++
	return fmt.Sprint("v", h.values)
}

// review is what a person does with an open request.
func (h *history) review() {
	open := h.allOpen()
	if len(open) == 0 {
		return
	}
	r := open[h.random.IntN(len(open))]
	h.note("request", r.Number)
	switch choice := h.random.IntN(6); choice {
	case 3:
		h.note("close")
		h.close(r.Branch)
	case 4:
		h.note("delete the branch")
		h.decide(r.Branch)
		h.deleteBranch(r.Branch)
	case 5:
		f, value := fields[h.random.IntN(len(fields))], h.newValue()
		if h.random.IntN(2) == 0 {
			value = h.at(h.heads["main"]).tree[f] // a revert
		}
		h.note("a reviewer pushes", f, value)
		h.push(r.Branch, f, value)
	default:
		merged, deletes := h.merge(r.Branch, method(choice)), h.random.IntN(2) == 0
		h.note("merge", choice, merged, deletes)
		if merged && deletes {
			h.deleteBranch(r.Branch)
		}
	}
}

// crash kills gitmirror just after its next write, if a Look makes one.
func (h *history) crash() {
	type killed struct{}
	defer func() {
		if cause := recover(); cause != nil && cause != (killed{}) {
			panic(cause)
		}
		h.afterWrite = nil
		h.restart()
	}()
	h.afterWrite = func() { panic(killed{}) }
	h.wait(time.Minute)
}

func (h *history) step() {
	f, value := fields[h.random.IntN(len(fields))], h.newValue()
	h.user = []string{"alice", "bob"}[h.random.IntN(2)]
	switch h.random.IntN(12) {
	case 0, 1:
		h.note("edit", f, value)
		h.edit(f, value)
	case 2:
		h.note("edit in a race", f, value)
		h.edit(f, value, h.review)
	case 3:
		h.note("edit back", f)
		h.edit(f, h.at(h.heads["main"]).tree[f])
		delete(h.undecided, f)
	case 4:
		h.note("push", f, value)
		h.push("main", f, value)
	case 5:
		h.note("push the live value", f)
		h.push("main", f, h.live[f])
	case 6, 7:
		h.review()
	case 8:
		h.note("crash")
		h.crash()
	case 9:
		h.apiErr = []error{nil, errDown}[h.random.IntN(2)]
		h.note("the API says", h.apiErr)
	default:
		pause, drift := time.Duration(h.random.IntN(90))*time.Second, h.random.IntN(3) == 0
		h.note("apply after", pause, drift)
		h.wait(pause)
		h.flush()
		h.apply(drift)
	}
}

func (h *history) checkLive() {
	for f, e := range h.undecided {
		if h.live[f] != e.value {
			h.fatalf("the edit %v is undone, and the cluster has %s", e, h.live[f])
		}
	}
}

// settle merges all that is proposed, and closes what a reviewer's commit keeps from a merge.
func (h *history) settle() {
	h.apiErr = nil
	for range 16 {
		h.wait(time.Minute)
		h.flush()
		h.apply(false)
		h.checkLive()
		for _, r := range h.state.Open[:min(len(h.state.Open), 1)] {
			if h.openOn(r.Branch) != nil && len(r.Edited) > 0 && !h.merge(r.Branch, squash) && !r.Personal {
				h.fatalf("the request conflicts")
			}
			if h.openOn(r.Branch) != nil && r.Personal {
				h.close(r.Branch)
			}
		}
	}
}

func TestNoEditIsLostOrUndoneAndInTheEndTheClusterEqualsTheBranch(t *testing.T) {
	for seed := range *seeds {
		h := &history{random: rand.New(rand.NewPCG(seed, 0))}
		h.world = newWorld(func(format string, args ...any) {
			t.Fatalf("seed %d: %s\n%v", seed, fmt.Sprintf(format, args...), h.log)
		})
		if seed%2 == 1 {
			h.settings, h.keeps = v1alpha1.GitTargetPullRequest{Grouping: v1alpha1.GroupingPerFix}, true
		}
		for range 5 + seed%35 {
			h.step()
			h.checkLive()
		}
		h.settle()
		if branch := h.at(h.heads["main"]).tree; !maps.Equal(h.live, branch) || h.state.Open != nil || len(h.allOpen()) > 0 {
			h.fatalf("the cluster has %v, and the branch %v; open: %v", h.live, branch, h.state.Open)
		}
	}
}
