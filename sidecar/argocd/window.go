package argocd

import (
	"fmt"
	"slices"
	"time"
	_ "time/tzdata" // the image has no time zones

	"github.com/robfig/cron/v3"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// Argo CD enforces sync windows, because the holder marks its syncs as automated. The holder reads the windows too. So it
// starts no sync that would fail, and it tells gitmirror when the window has ended.

// recheckWindows is how often the windows are read while they block a commit.
const recheckWindows = 10 * time.Second

// NeedsProject reports whether the next decision depends on Seen.Project: a request waits, a window blocked the last one,
// or an operation needs a plan.
func NeedsProject(seen Seen) bool {
	s := Observe(seen)
	switch {
	case seen.Application == nil, s.Leaving():
		return false
	case s.InFlight():
		return s.Run == Recorded && !s.Passed(*s.Trigger.Status.Operation)
	}
	return s.Pending() != nil || s.wasBlocked() || s.IsOverdue()
}

// wasBlocked reports whether the trigger's status says that a window blocks syncs.
func (s State) wasBlocked() bool {
	held := status.Get(s.Trigger.Status.Conditions, v1alpha1.ConditionHeld)
	return held != nil && held.Reason == string(v1alpha1.ReasonBlockedByWindow)
}

// postpone answers a request that a window blocks. gitmirror asks again when the condition Held has another reason.
func (s State) postpone(ask *hold.Ask) hold.Action {
	act := s.Answer(ask, v1alpha1.OutcomeRequestFailed, s.Applier.Blocked)
	act.Reason = v1alpha1.ReasonBlockedByWindow
	act.Event = &hold.Event{Reason: v1alpha1.ReasonBlockedByWindow, Message: fmt.Sprintf("%s, commit %s: %s", s.Applier.Name, ask.Commit, s.Applier.Blocked)}
	return act
}

// blockingWindow returns why the windows of project allow no automated sync of a now, or "". project may be nil.
func blockingWindow(project *argocd.AppProject, a *argocd.Application, now time.Time) string {
	if project == nil {
		return ""
	}
	restricted, allowed := false, false
	for _, w := range project.Spec.SyncWindows {
		if !selects(w, a) {
			continue
		}
		switch active, err := isActive(w, now); {
		case err != nil:
			return "" // Argo CD decides, and reports the error
		case w.Kind == argocd.Deny && active:
			return fmt.Sprintf("a sync window of project %s denies syncs (%q for %s); the newest commit is synced when it ends", project.Name, w.Schedule, w.Duration)
		case w.Kind == argocd.Allow:
			restricted, allowed = true, allowed || active
		}
	}
	if restricted && !allowed {
		return fmt.Sprintf("no sync window of project %s allows syncs now; the newest commit is synced when one begins", project.Name)
	}
	return ""
}

// selects reports whether a window is for a.
func selects(w argocd.SyncWindow, a *argocd.Application) bool {
	var results []bool
	check := func(patterns []string, names ...string) {
		if len(patterns) > 0 {
			results = append(results, slices.ContainsFunc(patterns, func(pattern string) bool {
				return slices.ContainsFunc(names, func(name string) bool { return argocd.Matches(pattern, name) })
			}))
		}
	}
	check(w.Applications, a.Name)
	check(w.Namespaces, a.Spec.Destination.Namespace)
	check(w.Clusters, a.Spec.Destination.Name, a.Spec.Destination.Server)
	return slices.Contains(results, true) && !(w.AndOperator && slices.Contains(results, false))
}

// isActive reports whether a window has begun and not ended. As in Argo CD, the present offset of the time zone counts
// for the whole window.
func isActive(w argocd.SyncWindow, now time.Time) (bool, error) {
	schedule, err := cron.ParseStandard(w.Schedule)
	if err != nil {
		return false, err
	}
	length, err := time.ParseDuration(w.Duration)
	if err != nil {
		return false, err
	}
	if zone, err := time.LoadLocation(w.TimeZone); err == nil { // an unknown zone is UTC
		now = now.In(time.FixedZone(now.In(zone).Zone()))
	}
	return schedule.Next(now.Add(-length)).Before(now), nil
}
