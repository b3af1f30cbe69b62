package controller

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// The functions of this file run after the write of a status. That write fails if the object has changed, so only one gitmirror
// sees each change of a condition.

const (
	// relearnWithin is how long a new gitmirror may take to find a problem again that the last one has reported.
	relearnWithin = time.Minute
	// holderGrace is how long a holder may be missing without an Event. Each restart of its controller takes it away for a moment.
	holderGrace = time.Minute
	// eventLasts is how long an API server keeps an Event by default.
	eventLasts = time.Hour
)

// targetProblems are the problems of a GitTarget whose end gets an Event. Package target reports their beginning.
var targetProblems = []struct {
	condition   v1alpha1.ConditionType
	reason, end v1alpha1.Reason
	note        string
}{
	{v1alpha1.ConditionEditsApplied, v1alpha1.ReasonEditOverridden, v1alpha1.ReasonEditsApplied, "no edit is overridden any more"},
	{v1alpha1.ConditionEditsApplied, v1alpha1.ReasonUpgradeFailed, v1alpha1.ReasonEditsApplied, "no edit waits for a failed upgrade any more"},
	{v1alpha1.ConditionPushed, v1alpha1.ReasonPullRequestFailed, v1alpha1.ReasonPushRecovered, "edits reach their pull requests again"},
}

// announceEnds writes an Event for each problem of t that its next status lacks. The end of an inherited problem waits, because
// the new gitmirror may only not know that problem yet. It returns when to call it again, or 0.
func (r *GitTargetReconciler) announceEnds(ctx context.Context, t *v1alpha1.GitTarget, next v1alpha1.GitTargetStatus) (wait time.Duration) {
	if note := endOfRefusals(t.Status, next); note != "" {
		const reason = v1alpha1.ReasonEditsAccepted
		tellOrLog(ctx, r.Client, r.Chat, notice{id: t.ResourceVersion + "-" + string(reason), kind: "GitTarget", about: t, reason: reason, note: note})
	}
	for _, p := range targetProblems {
		key := problem{t.UID, p.reason}
		_, isDelayed := r.delayedEnds.Load(key)
		was, is := status.Get(t.Status.Conditions, p.condition), status.Get(next.Conditions, p.condition)
		isReported := was != nil && was.Reason == string(p.reason)
		isOver := is != nil && (is.Status == metav1.ConditionTrue || is.Reason == string(v1alpha1.ReasonProgressing))
		switch {
		case !isOver, !isReported && !isDelayed:
		case r.Chat.isInherited(notice{about: t, reason: p.reason}):
			r.delayedEnds.Store(key, nil)
			wait = relearnWithin
		case isDelayed && p.reason == v1alpha1.ReasonEditOverridden && hasOverriddenEdit(next): // a restart clears only the condition
		default:
			r.delayedEnds.Delete(key)
			tellOrLog(ctx, r.Client, r.Chat, notice{id: t.ResourceVersion + "-" + string(p.end), kind: "GitTarget", about: t, reason: p.end, note: p.note})
		}
	}
	return wait
}

// endOfRefusals names the refused edits that a status has and the next one lacks, or returns "". gitmirror does not know whether
// somebody has made them in Git, because a push that sets an edited field to any value ends its refusal.
func endOfRefusals(before, next v1alpha1.GitTargetStatus) string {
	listsAll := int(next.RefusedCount) == len(next.Refused)
	if !listsAll || status.Get(next.Conditions, v1alpha1.ConditionEditsAccepted) == nil { // a watch has no such condition
		return ""
	}
	var ended []string
	for _, e := range before.Refused {
		if !slices.ContainsFunc(next.Refused, func(still v1alpha1.RefusedEdit) bool { return still.Object == e.Object }) {
			ended = append(ended, e.Object+" by "+cmp.Or(e.Author, "an unknown user"))
		}
	}
	if len(ended) == 0 {
		return ""
	}
	const editsNamed = 3
	return status.Message("the refused edit of %s is gone from the cluster, unless somebody has made it in Git too", remedy.ListFirst(ended, editsNamed))
}

func hasOverriddenEdit(st v1alpha1.GitTargetStatus) bool {
	for _, edit := range st.Committed {
		if edit.State == v1alpha1.EditOverridden {
			return true
		}
	}
	return false
}

// problem is one kind of problem of one object.
type problem struct {
	object types.UID
	reason v1alpha1.Reason
}

// inherit notes the problems that the last gitmirror has reported for a target, and that a new process knows only when it meets
// them again. For a while, they get no second message. A failed upgrade is not among them, because its record has the failure.
// c may be nil.
func (c *Chat) inherit(t *v1alpha1.GitTarget) {
	for _, kind := range []v1alpha1.ConditionType{v1alpha1.ConditionPushed, v1alpha1.ConditionEditsApplied} {
		if was := status.Get(t.Status.Conditions, kind); c != nil && was != nil && was.Reason != string(v1alpha1.ReasonUpgradeFailed) {
			c.inherited.Set(problem{t.UID, v1alpha1.Reason(was.Reason)}, was.Message, relearnWithin)
		}
	}
}

// isInherited reports whether inherit has noted the problem of an Event a moment ago. The override of another edit is a new
// problem. c may be nil.
func (c *Chat) isInherited(n notice) bool {
	if c == nil {
		return false
	}
	message, found := c.inherited.Get(problem{n.about.GetUID(), n.reason})
	return found && strings.Contains(message.(string), n.edit)
}

// announceHolder writes one Event when a trigger has had no holder for holderGrace, and one when a holder is back. conditions are the
// new ones. It returns when to call it again, or 0.
func (r *RequestReconciler) announceHolder(ctx context.Context, seen observed, conditions []metav1.Condition) time.Duration {
	t := seen.trigger
	was, is := status.HolderMissing(t.Reported().Conditions), status.HolderMissing(conditions)
	if is == nil {
		if was != nil && seen.now.Sub(was.LastTransitionTime.Time) >= holderGrace {
			r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonHolderRunning, "a holder is running again, so commits are applied")
		}
		return 0
	}
	since := is.LastTransitionTime.Unix()
	lasted := seen.now.Sub(is.LastTransitionTime.Time)
	if lasted < holderGrace {
		return holderGrace - lasted
	}
	if lasted >= eventLasts || seen.memory.holderMissingSince == since { // a new gitmirror knows of the message only by its Event
		return 0
	}
	missing := notice{id: fmt.Sprint("holder-", since), kind: v1alpha1.KindOf(t), about: t, reason: v1alpha1.ReasonHolderMissing, note: is.Message}
	if err := tell(ctx, r.Client, r.Chat, missing); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "an Event could not be written", "reason", missing.reason)
		return holderGrace
	}
	seen.memory.holderMissingSince = since
	return 0
}
