package history

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// An outage is a fault that lasts beyond the trigger's deadline. Pushes must go live during it.

// IsOutage reports whether the action begins an outage.
func (a Action) IsOutage() bool { return slices.Contains(outages, a) }

// HasOutage reports whether a step of the history begins an outage.
func (h History) HasOutage() bool { return slices.ContainsFunc(outages, h.has) }

const (
	stepsBeforeOutage = 2
	stepsInOutage     = 3 // a push follows them
	reviewEvery       = 5 // seeds
)

// GenerateOutage returns the history with an outage of a seed. Twelve seeds in a row have each outage with each applier and layout.
func GenerateOutage(seed uint64) History {
	random := rand.New(rand.NewPCG(seed, 1))
	h := History{Applier: appliers[seed/2%2], Layout: layouts[seed%3], Route: Direct, Pace: pick(random, paces)}
	if seed%reviewEvery == 0 {
		h.Route = Review
	}
	pushes := []Action{PushImage, PushNote}
	add := func(choices []Action) { h.Steps = append(h.Steps, pick(random, stepsOf(pick(random, choices)))) }
	for range stepsBeforeOutage {
		add(edits)
	}
	h.Steps = append(h.Steps, Step{Action: outages[seed%2]})
	for range stepsInOutage {
		add(pick(random, [][]Action{edits, pushes}))
	}
	add(pushes)
	h.Steps = append(h.Steps, Step{Action: Recover})
	return h
}

// Deploy is a push during an outage, as it was seen last before its time was over.
type Deploy struct {
	Deed   int    // the index of the push in Record.Deeds
	Change Change // that the push makes
	Live   bool   // the cluster has the change
	Ready  string // the message of the trigger's condition Ready

	Reviews []string // the open review branches
}

// CheckDeploy wants a push to be live, unless an edit is named that it waits for.
func (r Record) CheckDeploy(d Deploy) []Violation {
	if d.Live || r.waitsForNamedEdit(d) || r.isHiddenByNamedEdit(d) {
		return nil
	}
	return []Violation{{PushWaits, d.Change, fmt.Sprintf("the trigger says %q", d.Ready)}}
}

func (r Record) checkDeploys() []Violation {
	var found []Violation
	for _, d := range r.Deploys {
		found = append(found, r.CheckDeploy(d)...)
	}
	return found
}

// waitsForNamedEdit reports whether the trigger names the object of an edit, or its review. An edit that was known to be on the
// branch before the push is no reason to wait.
func (r Record) waitsForNamedEdit(d Deploy) bool {
	if slices.ContainsFunc(d.Reviews, func(branch string) bool { return strings.Contains(d.Ready, branch) }) {
		return true
	}
	for _, edit := range r.Deeds[:d.Deed] {
		if !edit.isEdit() {
			continue
		}
		onBranch := slices.ContainsFunc(r.Deeds[d.Deed].Older, func(c Commit) bool { return c.OnBranch && edit.isIn(c) })
		if !onBranch && strings.Contains(d.Ready, "/"+edit.Changes[0].Object) {
			return true
		}
	}
	return false
}

// isHiddenByNamedEdit reports whether the push sets an edited field, and an Event since the push names that object. Holdfast
// cannot read the commit during an outage, so it keeps the field.
func (r Record) isHiddenByNamedEdit(d Deploy) bool {
	isEdited := slices.ContainsFunc(r.Deeds[:d.Deed], func(edit Deed) bool { return edit.isEdit() && edit.touches(d.Change) })
	return isEdited && slices.ContainsFunc(r.Events, func(e Event) bool {
		return e.Version > r.Deeds[d.Deed].After && strings.Contains(e.Message, "/"+d.Change.Object)
	})
}

// isUnseenRemoval reports whether the deed with this index has removed a field or an object while gitmirror was away, and a push
// has followed in that outage. A removal leaves no trace for the holder, so the run of that push may undo it.
func (r Record) isUnseenRemoval(index int) bool {
	if r.Deeds[index].Changes[0].Value != Absent {
		return false
	}
	return slices.ContainsFunc(r.Deploys, func(d Deploy) bool {
		began := r.outageOf(d.Deed)
		return r.Deeds[began].Action == LoseGitmirror && began < index && index < d.Deed
	})
}

// outageOf returns the index of the deed that has begun the outage of a later deed.
func (r Record) outageOf(index int) int {
	for !r.Deeds[index].Action.IsOutage() {
		index--
	}
	return index
}
