package binding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Most pushes leave most apps of a branch untouched. gitmirror says so once, in status.skips of the GitProvider, in place of a request
// to each trigger. The list names the triggers that may skip, so a lost or late list hides no push. docs/adr/0033-skips.md has the reasons.

// SkipKey returns the name of a trigger in a list of skips, or "" if the trigger needs a request of its own. The trigger must be as
// the API server has it.
//
// The key changes with each request, so a list that arrives after a newer request says nothing. A program that reads only the trigger
// sees the request from before the skips. So that request must have succeeded, and must keep no fields. A gate needs an answer to
// each commit, because that ends its plan.
func SkipKey(t v1alpha1.Trigger) string {
	st := t.Reported()
	request, answer := st.Request, st.LastHandledRequest
	if request == nil || answer == nil || answer.ID != request.ID || len(request.Keep) > 0 || st.Gate != nil {
		return ""
	}
	if answer.Outcome != v1alpha1.OutcomeSucceeded && answer.Outcome != v1alpha1.OutcomeCurrent {
		return ""
	}
	return status.RequestDigest(t.GetUID(), request.ID)
}

// SkipsFor returns the entries that may speak for a trigger: those for the branch and the GitProvider of a GitTarget that names it.
// All these objects are in the trigger's namespace, so the GitProvider of another team has no say.
func SkipsFor(t v1alpha1.Trigger, candidates []Candidate) (skips []v1alpha1.Skip) {
	for _, c := range candidates {
		if c.Provider == nil || !Names(&c.Target, t) {
			continue
		}
		for _, skip := range c.Provider.Status.Skips {
			if skip.Branch == c.Target.Spec.Branch {
				skips = append(skips, skip)
			}
		}
	}
	return skips
}

// SkippedRequest returns the request that the newest entry with a SkipKey stands for, or nil. Among entries of the same second, the
// first one wins.
func SkippedRequest(key string, skips []v1alpha1.Skip) (newest *v1alpha1.ApplyRequest) {
	if key == "" {
		return nil
	}
	for _, skip := range skips {
		applied := appliedCommitIn(skip, key)
		if applied == "" || newest != nil && !skip.At.After(newest.RequestedAt.Time) {
			continue
		}
		newest = &v1alpha1.ApplyRequest{
			ID:          fmt.Sprintf("skip-%.12s-%d", skip.Commit, skip.At.Unix()),
			Reason:      skip.Reason,
			Commit:      skip.Commit,
			Revision:    skip.Branch + "@sha1:" + skip.Commit,
			SameAs:      applied,
			EditedSince: applied,
			NoRun:       true,
			OrNewer:     true,
			RequestedAt: skip.At,
		}
	}
	return newest
}

// appliedCommitIn returns the commit that an entry has for a key, or "".
func appliedCommitIn(skip v1alpha1.Skip, key string) string {
	prefix := key + "="
	for _, listed := range skip.Triggers {
		if applied, found := strings.CutPrefix(listed, prefix); found {
			return applied
		}
	}
	return ""
}

// Joined remembers what JoinSkips has replaced in a status. In the zero Joined, nothing was replaced.
type Joined struct {
	id     string // of the request that the skip stands for
	answer *v1alpha1.HandledRequest
}

// JoinSkips changes the status of a trigger as if gitmirror had made a request for the commit that the trigger skips, and the holder
// had answered Current. It changes nothing if no entry names the trigger. skips are from SkipsFor.
func JoinSkips(t v1alpha1.Trigger, skips []v1alpha1.Skip) Joined {
	request := SkippedRequest(SkipKey(t), skips)
	if request == nil {
		return Joined{}
	}
	st := t.Reported()
	joined := Joined{id: request.ID, answer: st.LastHandledRequest}
	st.Request = request
	st.LastHandledRequest = &v1alpha1.HandledRequest{
		ID: request.ID, Outcome: v1alpha1.OutcomeCurrent, Message: "the folder says the same as at " + request.SameAs + ", which is applied",
	}
	return joined
}

// WithStoredAnswer returns st with the answer from before JoinSkips, unless st has a newer one. The holder must never store the joined
// answer, because the stored request would then look unanswered.
func (j Joined) WithStoredAnswer(st v1alpha1.TriggerStatus) v1alpha1.TriggerStatus {
	if j.answer != nil && st.LastHandledRequest != nil && st.LastHandledRequest.ID == j.id {
		st.LastHandledRequest = j.answer
	}
	return st
}

// SkipOf returns an entry for one trigger. It stands for a request of that branch which needs no run, and whose files are those
// of the applied commit.
func SkipOf(key, branch string, request *v1alpha1.ApplyRequest) v1alpha1.Skip {
	return v1alpha1.Skip{
		Branch: branch, Commit: request.Commit, Reason: request.Reason, At: request.RequestedAt.Rfc3339Copy(),
		Triggers: []string{key + "=" + request.EditedSince},
	}
}

// MergeSkips returns status.skips with new entries. It names each trigger once, and leaves out those that have had a request since, or
// are deleted. triggers are all those of the namespace. If the list is full, it leaves out new triggers, which then get a request.
func MergeSkips(listed, added []v1alpha1.Skip, triggers []v1alpha1.Trigger) []v1alpha1.Skip {
	valid := map[string]bool{}
	for _, t := range triggers {
		valid[SkipKey(t)] = true
	}
	replaced := map[string]bool{}
	for _, skip := range added {
		for _, trigger := range skip.Triggers {
			replaced[keyIn(trigger)] = true
		}
	}
	var list skipList
	for _, skip := range listed {
		for _, trigger := range skip.Triggers {
			if key := keyIn(trigger); valid[key] && !replaced[key] {
				list.add(skip, trigger)
			}
		}
	}
	for _, skip := range added {
		for _, trigger := range skip.Triggers {
			if valid[keyIn(trigger)] {
				list.add(skip, trigger)
			}
		}
	}
	return list.entries
}

// keyIn returns the SkipKey in an element of Skip.Triggers.
func keyIn(trigger string) string {
	key, _, _ := strings.Cut(trigger, "=")
	return key
}

// skipList builds a status.skips within its bounds.
type skipList struct {
	entries  []v1alpha1.Skip
	triggers int
}

// add adds one element of skip.Triggers, if it fits. Triggers with the same commit, reason and time share an entry.
func (l *skipList) add(skip v1alpha1.Skip, trigger string) {
	i := slices.IndexFunc(l.entries, func(entry v1alpha1.Skip) bool {
		return entry.Commit == skip.Commit && entry.Branch == skip.Branch && entry.Reason == skip.Reason && entry.At.Equal(&skip.At)
	})
	switch {
	case l.triggers == v1alpha1.MaxSkippedTriggers, i < 0 && len(l.entries) == v1alpha1.MaxSkips:
		return
	case i < 0:
		skip.Triggers = []string{trigger}
		l.entries = append(l.entries, skip)
	default:
		l.entries[i].Triggers = append(l.entries[i].Triggers, trigger)
	}
	l.triggers++
}
