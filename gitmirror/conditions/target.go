package conditions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// TargetSeen is the input of Target. A nil object does not exist.
type TargetSeen struct {
	Now          time.Time // UTC
	Target       *v1alpha1.GitTarget
	Provider     *v1alpha1.GitProvider
	KubeProvider *v1alpha1.KubeProvider
	ApplierIn    *v1alpha1.KubeProvider // of the trigger
	Unreachable  error                  // why the cluster does not answer
	Labels       map[string]string      // of the target's namespace
	Trigger      v1alpha1.Trigger       // that spec.applyTriggerRef names
	Rules        int                    // WatchRules that name the target and are not refused
	Rejection    string                 // why the applier would reject gitmirror's signature
	Unwatchable  Fault                  // what is wrong with the applier that spec.applierRef names
	Overrides    []string               // see v1alpha1.Protection
	Secrets      SecretsSeen

	core.Report // from the old status if the target does not run
}

// Validate returns why a GitTarget cannot be mirrored at all, judged by the objects that it refers to.
func Validate(s TargetSeen) Fault {
	spec := s.Target.Spec
	switch {
	case binding.Withdrawal(s.Target) != "":
		return Fault{Reason: v1alpha1.ReasonSourceMismatch, Message: binding.Withdrawal(s.Target)}
	case s.KubeProvider == nil:
		return Fault{Reason: v1alpha1.ReasonKubeProviderNotFound, Message: fmt.Sprintf(
			"spec.kubeProviderRef names KubeProvider %q, which does not exist; create it or name another", spec.KubeProviderRef.Name)}
	case !binding.Admits(s.KubeProvider, s.Target.Namespace, s.Labels):
		return Fault{Reason: v1alpha1.ReasonNamespaceNotAuthorized, Message: fmt.Sprintf(
			"KubeProvider %q does not admit namespace %q (see its spec.accessFrom), so nothing is mirrored; "+
				"add a selector there that matches the namespace's labels, or label the namespace", s.KubeProvider.Name, s.Target.Namespace)}
	case s.Provider == nil:
		return Fault{Reason: v1alpha1.ReasonGitProviderNotFound, Message: fmt.Sprintf(
			"spec.gitProviderRef names GitProvider %q, which does not exist in this namespace; create it or name another", spec.GitProviderRef.Name)}
	case !binding.AllowsBranch(s.Provider, spec.Branch):
		return Fault{Reason: v1alpha1.ReasonBranchNotAllowed, Message: fmt.Sprintf(
			"spec.branch is %q, and GitProvider %q allows only %s; add the branch to its spec.allowedBranches, or make a GitTarget for another branch",
			spec.Branch, spec.GitProviderRef.Name, strings.Join(s.Provider.Spec.AllowedBranches, ", "))}
	}
	return modeFault(s)
}

// Target returns the whole status of a GitTarget.
func Target(s TargetSeen) v1alpha1.GitTargetStatus {
	if s.Target.Watches() {
		return watching(s)
	}
	l := on(s.Target.Status.Conditions, s.Target.Generation, s.Now)
	validated := cmp.Or(Validate(s), clusterFault(s), pathFault(s), providerFault(s))
	l.set(v1alpha1.ConditionValidated, validated, "the branch and the folder can be written")
	streams := streamFault(s)
	l.set(v1alpha1.ConditionStreamsRunning, streams, "every resource is watched")
	pushed := pushFault(s)
	l.set(v1alpha1.ConditionPushed, pushed, "nothing waits to be pushed")
	refused := refusedFault(s)
	l.set(v1alpha1.ConditionEditsAccepted, refused, "every edit can be written to Git")
	trigger := triggerCondition(l, s)
	edits := editsCondition(l, s)
	s.Secrets.setCondition(l, s)
	st := v1alpha1.GitTargetStatus{
		ObservedGeneration: s.Target.Generation,
		Conditions:         l.ready(worst(validated, unless(pushed.Passing || s.Target.Spec.Suspend, pushed), trigger, edits, streams), s.mirrored()),
	}
	st = s.WithRecords(st)
	st.Protection = s.protection(validated, streams, pushed)
	if s.Trigger != nil && s.Trigger.Reported().Operation.InFlight() {
		keepChecksums(st.Refused, s.Target.Status.Refused)
	}
	notice := cmp.Or(s.Secrets.notice(s), refused) // a missing key is the cause of refusals
	if notice.None() && st.PullRequest != nil {
		notice = Fault{Reason: v1alpha1.ReasonInReview, Message: status.AllInReview(st.OpenPullRequests()) + status.UndoneInReview(st).Remark()}
	}
	if s.Target.Spec.Suspend {
		notice = pushed
	}
	if !notice.None() && status.IsTrue(st.Conditions, v1alpha1.ConditionReady) {
		// Ready stays True: a health check of the GitTarget must not fail the very apply that puts the edit back.
		status.Set(&st.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, notice.Reason, s.Target.Generation, s.Now, "%s", notice.Message)
	}
	return st
}

// WithRecords returns a status with all that the next gitmirror needs of it.
func (s TargetSeen) WithRecords(st v1alpha1.GitTargetStatus) v1alpha1.GitTargetStatus {
	st.Commit, st.EditTrail = cmp.Or(s.Pushed, s.Target.Status.Commit), s.Trail
	st.Refused, st.RefusedCount = newest(s.Refused), int32(len(s.Refused))
	st.Temporary, st.TemporaryCount = s.Temporary, s.TemporaryCount
	st.LeftOut, st.Withheld = s.LeftOut, s.Withheld
	st.Uneditable = *cmp.Or(s.Uneditable, &s.Target.Status.Uneditable)
	s.pullRequests().Store(&st)
	return st
}

// pullRequests returns the requests. The last one stays if they are turned off, so that no name of a branch is used again.
func (s TargetSeen) pullRequests() pullrequest.State {
	if s.Proposal != nil {
		return *s.Proposal
	}
	return pullrequest.Stored(s.Target.Status)
}

// The reasons and the held-back fields in status.refused are limited, so that the list has room for each object.
const (
	refusalsWithDetails = 20       // have their details in any case
	detailBytes         = 64 << 10 // of all entries
	heldBackFieldBytes  = 150      // an estimate
)

// newest returns the newest refused edits for the status, with times in whole seconds.
func newest(refused []v1alpha1.RefusedEdit) []v1alpha1.RefusedEdit {
	listed := slices.Clone(refused[:min(len(refused), v1alpha1.MaxRefusedEdits)])
	size := 0
	for i := range listed {
		edit := &listed[i]
		edit.At = metav1.NewTime(edit.At.Truncate(time.Second))
		size += len(edit.Reason) + len(edit.File) + heldBackFieldBytes*len(edit.HeldBack)
		if i >= refusalsWithDetails && size > detailBytes {
			edit.Reason, edit.File, edit.HeldBack = "the status has no room for the reason", "", nil
		}
	}
	return listed
}

// keepChecksums copies the stored checksum into each refused edit that stays. Otherwise a run that changes 20 such objects could cause
// 20 status writes. The new checksums are written when the run ends. After a crash, the next gitmirror knows these edits by their digests.
func keepChecksums(next, stored []v1alpha1.RefusedEdit) {
	for i, edit := range next {
		for _, before := range stored {
			if edit.StaysUntil != nil && before.Object == edit.Object && before.At.Equal(&edit.At) {
				next[i].Checksum = before.Checksum
			}
		}
	}
}

// refusedFault counts the refused edits and names the newest.
func refusedFault(s TargetSeen) Fault {
	if len(s.Refused) == 0 {
		return Fault{}
	}
	newest, outlook := s.Refused[0], "If Git has the object, the next apply or Helm upgrade can undo the edit"
	if newest.StaysUntil != nil {
		outlook = "It stays live until " + newest.StaysUntil.UTC().Format(time.RFC3339)
	}
	if n := len(s.Refused); n > 1 {
		outlook += fmt.Sprintf("; %d objects have such edits", n)
	}
	return Fault{Reason: v1alpha1.ReasonEditRefused, Message: fmt.Sprintf("Git does not get the edit of %s: %s. %s", newest.Object, newest.Reason, outlook)}
}

// waiting says what happens to edits while they cannot be written to Git.
func (s TargetSeen) waiting() string {
	if s.Target.Watches() {
		return ""
	}
	hasOpenRequest := s.Proposal != nil && len(s.Proposal.Open) > 0
	if s.Target.Spec.ApplyTriggerRef == nil || hasOpenRequest {
		return "; gitmirror keeps the edits until it can write them"
	}
	return "; gitmirror keeps the edits until it can write them. An apply that would undo them waits, but not longer than spec.maxWait of the trigger"
}

// unless returns f, or no fault if not is true.
func unless(not bool, f Fault) Fault {
	if not {
		return Fault{}
	}
	return f
}

func clusterFault(s TargetSeen) Fault {
	if s.Unreachable == nil {
		return Fault{}
	}
	return Unreachable(s.KubeProvider.Name, s.Unreachable)
}

func pathFault(s TargetSeen) Fault {
	if s.PathErr == "" {
		return Fault{}
	}
	return Fault{Reason: v1alpha1.ReasonPathNotAccepted, Message: fmt.Sprintf("folder %q: %s%s", s.Target.Spec.Path, s.PathErr, s.waiting())}
}

func providerFault(s TargetSeen) Fault {
	if s.Provider == nil || status.IsTrue(s.Provider.Status.Conditions, v1alpha1.ConditionReady) {
		return Fault{}
	}
	ready := status.Get(s.Provider.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil {
		return Fault{Reason: v1alpha1.ReasonGitProviderNotReady, Passing: true,
			Message: fmt.Sprintf("GitProvider %q has not been checked yet", s.Provider.Name)}
	}
	return Fault{Reason: v1alpha1.ReasonGitProviderNotReady, Message: fmt.Sprintf(
		"%s; gitmirror keeps the edits until GitProvider %q is ready (%s)", ready.Message, s.Provider.Name, ready.Reason)}
}

// holdsParent reports whether a trigger's applier has children, for whose values it may be held. t may be nil.
func holdsParent(t v1alpha1.Trigger) bool {
	return t != nil && t.Reported().Source != nil && t.Reported().Source.HasChildren
}

func streamFault(s TargetSeen) Fault {
	if s.Unreachable != nil {
		return clusterFault(s)
	}
	if s.Rules == 0 && !holdsParent(s.Trigger) && s.Target.Spec.Secrets == nil {
		return Fault{Reason: v1alpha1.ReasonNoWatchRule, Message: fmt.Sprintf(
			"no valid WatchRule in this namespace names GitTarget %q; create one, or see the status of the one that does", s.Target.Name)}
	}
	for _, stream := range s.Streams {
		if stream.Denied {
			return Fault{Reason: v1alpha1.ReasonForbidden, Message: fmt.Sprintf(
				"gitmirror may not list and watch %s in this namespace; give it the rights get, list and watch, or remove the resource from the WatchRule%s: %s",
				stream.Resource, s.unseen(), stream.Err)}
		}
	}
	for _, stream := range s.Streams {
		if !stream.Synced {
			waits := "its first list"
			if stream.Err != "" {
				waits = stream.Err
			}
			return Fault{Reason: v1alpha1.ReasonProgressing, Passing: true, Message: fmt.Sprintf("waiting for %s: %s", stream.Resource, waits)}
		}
	}
	if s.TakesOver != "" {
		return Fault{Reason: v1alpha1.ReasonProgressing, Passing: true, Message: fmt.Sprintf(
			"taking over the edits of GitTarget %s, which the app has left; if this lasts, see the status of that GitTarget", s.TakesOver)}
	}
	return Fault{}
}

// unseen says what happens to applies while edits cannot be seen.
func (s TargetSeen) unseen() string {
	if s.Target.Spec.ApplyTriggerRef == nil {
		return ""
	}
	return "; gitmirror asks for no apply until it can see the edits"
}

// Unsigned returns why commits may not be pushed without a signature, if they would be. One such commit would keep the applier from all
// later ones.
func Unsigned(s TargetSeen) Fault {
	if s.Trigger == nil || s.Trigger.Reported().Source == nil || !s.Trigger.Reported().Source.Verified || s.Provider == nil || s.Provider.Spec.Commit.SigningKey != nil {
		return Fault{}
	}
	return Fault{Reason: v1alpha1.ReasonSigningKeyMissing, Message: fmt.Sprintf(
		"nothing is pushed, because GitRepository %s accepts only signed commits; set spec.commit.signingKey of GitProvider %q. Edits that wait: %d",
		s.Trigger.Reported().Source.GitRepository, s.Provider.Name, s.Pending)}
}

// WaitsForSignature reports whether the status of a GitTarget says that the applier would reject its commits.
func WaitsForSignature(t *v1alpha1.GitTarget) bool {
	pushed := status.Get(t.Status.Conditions, v1alpha1.ConditionPushed)
	return pushed != nil && (pushed.Reason == string(v1alpha1.ReasonSigningKeyMissing) || pushed.Reason == string(v1alpha1.ReasonSignatureNotAccepted))
}

func pushFault(s TargetSeen) Fault {
	mismatch, unsigned, conflict := SourceMismatch(s), Unsigned(s), conflictFault(s)
	switch {
	case !mismatch.None():
		return mismatch
	case s.Target.Spec.Suspend:
		return Fault{Reason: v1alpha1.ReasonTargetSuspended, Message: fmt.Sprintf(
			"nothing is written to Git, because spec.suspend is true; edits that wait: %d", s.Pending)}
	case !unsigned.None():
		return unsigned
	case s.Rejection != "":
		return Fault{Reason: v1alpha1.ReasonSignatureNotAccepted, Message: fmt.Sprintf("nothing is pushed, because %s. Edits that wait: %d", s.Rejection, s.Pending)}
	case s.PushErr != "":
		return Fault{Reason: v1alpha1.ReasonPushFailed, Message: s.PushErr + "; gitmirror keeps the edits and tries again to push them"}
	case s.FetchErr != "":
		return Fault{Reason: v1alpha1.ReasonFetchFailed, Message: "gitmirror cannot fetch the branch, so it could push no edit: " + s.FetchErr}
	case s.Proposal != nil && s.Proposal.Failing() != nil:
		failing := s.Proposal.Failing()
		return Fault{Reason: v1alpha1.ReasonPullRequestFailed, Message: status.PullRequestFailed(failing.PullRequest, failing.Failure)}
	case s.ChartErr != "":
		return Fault{Reason: v1alpha1.ReasonChartUnavailable, Message: s.ChartErr}
	case !conflict.None():
		return conflict
	case s.SlowPush:
		return Fault{Reason: v1alpha1.ReasonProgressing, Passing: true, Message: "edits are being collected or pushed"}
	}
	return Fault{}
}

// conflictFault names a pull request with a conflict, if edits wait and none of them can be pushed.
func conflictFault(s TargetSeen) Fault {
	if s.Pending == 0 || s.StuckSince.IsZero() {
		return Fault{}
	}
	for _, r := range s.pullRequests().Open {
		if r.Conflict != nil {
			return Fault{Reason: v1alpha1.ReasonPullRequestFailed, Message: fmt.Sprintf("new edits for %s wait: %v", r.PullRequest, r.Conflict)}
		}
	}
	return Fault{}
}

// triggerCondition sets ApplyTriggerReady from the trigger's own Ready, and returns the fault for the target's Ready.
func triggerCondition(l *list, s TargetSeen) Fault {
	ref := s.Target.Spec.ApplyTriggerRef
	if ref == nil {
		status.Clear(&l.conds, v1alpha1.ConditionApplyTriggerReady)
		return Fault{}
	}
	if f := handedBack(s.Trigger); !f.None() { // Ready stays True, so that no health check fails in an emergency
		l.set(v1alpha1.ConditionApplyTriggerReady, f, "")
		return Fault{}
	}
	f := triggerFault(s)
	l.set(v1alpha1.ConditionApplyTriggerReady, f, fmt.Sprintf("%s %q holds its app", ref.Kind, ref.Name))
	return f
}

// handedBack returns a fault if holdfast release keeps a trigger from holding. t may be nil.
func handedBack(t v1alpha1.Trigger) Fault {
	if t == nil {
		return Fault{}
	}
	ready := status.Get(t.Reported().Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Reason != string(v1alpha1.ReasonReleased) {
		return Fault{}
	}
	return Fault{Reason: v1alpha1.ReasonReleased, Message: ready.Message}
}

// editsCondition sets EditsApplied, and returns the fault for the target's Ready.
func editsCondition(l *list, s TargetSeen) Fault {
	if s.Target.Spec.ApplyTriggerRef == nil {
		status.Clear(&l.conds, v1alpha1.ConditionEditsApplied)
		return Fault{}
	}
	f := upgradeFault(s.Trail.Committed)
	if len(s.Overridden) > 0 {
		f = Fault{Reason: v1alpha1.ReasonEditOverridden, Message: "the app sets other values than these edits, which are in Git: " + strings.Join(s.Overridden, ", ") +
			"; change the value in the Kustomization (such as spec.images or spec.patches) or in the Application (spec.source), or set the field in Git to the value that the app sets"}
	}
	l.set(v1alpha1.ConditionEditsApplied, f, "the app overrides no edit")
	return f
}

// Binds returns whether the target makes the trigger act, as far as the trigger's status tells what its applier
// applies. provider is nil if it does not exist.
func Binds(trigger v1alpha1.Trigger, target *v1alpha1.GitTarget, provider *v1alpha1.GitProvider, clusters binding.Providers) binding.Verdict {
	return binding.Judge(trigger, binding.Published(trigger), []binding.Candidate{{Target: *target, Provider: provider, Providers: clusters}})
}

func triggerFault(s TargetSeen) Fault {
	ref := s.Target.Spec.ApplyTriggerRef
	if s.Trigger == nil {
		return Fault{Reason: v1alpha1.ReasonApplyTriggerNotFound, Message: fmt.Sprintf(
			"spec.applyTriggerRef names %s %q, which does not exist in this namespace; create it, name another, or remove spec.applyTriggerRef", ref.Kind, ref.Name)}
	}
	missing := status.HolderMissing(s.Trigger.Reported().Conditions)
	ready := status.Get(s.Trigger.Reported().Conditions, v1alpha1.ConditionReady)
	if ready == nil || v1alpha1.Reason(ready.Reason) == v1alpha1.ReasonNotReferenced {
		f := Fault{Reason: v1alpha1.ReasonNotReferenced, Passing: true, Unknown: true,
			Message: fmt.Sprintf("%s %q has not noticed this GitTarget yet; for that, a holder must run beside its controller", ref.Kind, ref.Name)}
		if s.ApplierIn.Remote() {
			f.Message = fmt.Sprintf("%s %q has not noticed this GitTarget yet; for that, a holder must run for KubeProvider %s (clusters.holders of the chart), with the rights that https://github.com/holdfast-gitops/holdfast/blob/main/docs/operate/clusters.md names. Its log says if one is missing", ref.Kind, ref.Name, s.ApplierIn.Name)
		}
		if missing != nil {
			f.Message += ": " + missing.Message
		}
		return f
	}
	if bound := s.Binding(); bound.Reason == v1alpha1.ReasonSourceMismatch {
		return Fault{Reason: bound.Reason, Message: fmt.Sprintf("%s %q: %s", ref.Kind, ref.Name, bound.Message)}
	}
	if missing != nil {
		return Fault{Reason: v1alpha1.ReasonHolderMissing, Message: fmt.Sprintf("%s %q: %s", ref.Kind, ref.Name, missing.Message)}
	}
	if presence.Absence(s.Trigger.Reported()) != nil { // the holder has not noticed this gitmirror yet
		return Fault{}
	}
	// An obstacle comes from the GitTargets, whose other conditions name its cause.
	if obstacle := s.Trigger.Reported().Obstacle; ready.Status == metav1.ConditionTrue || obstacle != nil && ready.Reason == string(obstacle.Reason) {
		return Fault{}
	}
	return Fault{
		Reason:  v1alpha1.Reason(ready.Reason),
		Message: fmt.Sprintf("%s %q: %s", ref.Kind, ref.Name, ready.Message),
		Passing: !status.IsTrue(s.Trigger.Reported().Conditions, v1alpha1.ConditionStalled),
	}
}
