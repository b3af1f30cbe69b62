package conditions

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// conds is a condition list of one.
func conds(t v1alpha1.ConditionType, s metav1.ConditionStatus, r v1alpha1.Reason, message string) []metav1.Condition {
	return []metav1.Condition{{Type: string(t), Status: s, Reason: string(r), Message: message}}
}

// working is a target that mirrors; each row breaks one thing.
func working(change ...func(*TargetSeen)) TargetSeen {
	ready := conds(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonSucceeded, "")
	s := TargetSeen{
		Now: noon,
		Target: &v1alpha1.GitTarget{
			ObjectMeta: metav1.ObjectMeta{Name: "web", Generation: 7},
			Spec: v1alpha1.GitTargetSpec{
				GitProviderRef: v1alpha1.LocalReference{Name: "repo"}, KubeProviderRef: v1alpha1.KubeProviderReference{Name: "default"},
				Branch: "main", Path: "apps", ApplyTriggerRef: &v1alpha1.ApplyTriggerReference{Kind: "FluxTrigger", Name: "web"},
			},
		},
		Provider: &v1alpha1.GitProvider{
			ObjectMeta: metav1.ObjectMeta{Name: "repo"},
			Spec:       v1alpha1.GitProviderSpec{URL: "https://git.example/repo", AllowedBranches: []string{"main", "release/*"}},
			Status:     v1alpha1.GitProviderStatus{Conditions: ready},
		},
		KubeProvider: &v1alpha1.KubeProvider{},
		Trigger:      &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Name: "web"}, Status: v1alpha1.TriggerStatus{Conditions: ready}},
		Rules:        1,
		Report:       core.Report{Streams: []core.Stream{{Resource: "deployments.apps", Synced: true}}},
	}
	s.Pushed = "abc"
	for _, f := range change {
		f(&s)
	}
	return s
}

func TestTargetSaysWhatStopsIt(t *testing.T) {
	stalled, passing := v1alpha1.ConditionStalled, v1alpha1.ConditionReconciling
	noHolder := conds(v1alpha1.ConditionHolderAvailable, metav1.ConditionFalse, v1alpha1.ReasonHolderMissing, "the Lease is gone")
	for _, row := range []struct {
		says   string
		seen   TargetSeen
		reason v1alpha1.Reason
		how    v1alpha1.ConditionType
		names  string // the message must hold it
	}{
		{"nothing stops it", working(), v1alpha1.ReasonSucceeded, "", "mirrored"},
		{"its KubeProvider is not there", working(func(s *TargetSeen) { s.KubeProvider = nil }),
			v1alpha1.ReasonKubeProviderNotFound, stalled, "spec.kubeProviderRef"},
		{"its GitProvider is not there", working(func(s *TargetSeen) { s.Provider = nil }),
			v1alpha1.ReasonGitProviderNotFound, stalled, "spec.gitProviderRef"},
		{"its branch is not allowed", working(func(s *TargetSeen) { s.Target.Spec.Branch = "wild" }),
			v1alpha1.ReasonBranchNotAllowed, stalled, "allowedBranches"},
		{"a star matches no slash", working(func(s *TargetSeen) { s.Target.Spec.Branch = "release/1/2" }),
			v1alpha1.ReasonBranchNotAllowed, stalled, "release/1/2"},
		{"a branch under a glob is allowed", working(func(s *TargetSeen) { s.Target.Spec.Branch = "release/1" }),
			v1alpha1.ReasonSucceeded, "", "mirrored"},
		{"its folder cannot be edited", working(func(s *TargetSeen) { s.PathErr = "it is a symlink" }),
			v1alpha1.ReasonPathNotAccepted, stalled, "symlink"},
		{"its GitProvider is refused, and says so itself", working(func(s *TargetSeen) {
			s.Provider.Status.Conditions = conds(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonAuthenticationFailed, "401")
		}), v1alpha1.ReasonGitProviderNotReady, stalled, "AuthenticationFailed"},
		{"its GitProvider has not been checked", working(func(s *TargetSeen) { s.Provider.Status.Conditions = nil }),
			v1alpha1.ReasonGitProviderNotReady, passing, "repo"},
		{"no rule names it", working(func(s *TargetSeen) { s.Rules = 0 }), v1alpha1.ReasonNoWatchRule, stalled, "WatchRule"},
		{"no rule names it, but a fault that would outlast a rule goes first", working(func(s *TargetSeen) { s.Rules, s.Trigger = 0, nil }),
			v1alpha1.ReasonApplyTriggerNotFound, stalled, "spec.applyTriggerRef"},
		{"what passes by itself does not hide what a user must repair", working(func(s *TargetSeen) {
			s.Provider.Status.Conditions = nil
			s.Streams[0] = core.Stream{Resource: "x.y", Denied: true, Err: "forbidden"}
		}), v1alpha1.ReasonForbidden, stalled, "x.y"},
		{"a resource may not be watched", working(func(s *TargetSeen) { s.Streams[0] = core.Stream{Resource: "x.y", Denied: true, Err: "forbidden"} }),
			v1alpha1.ReasonForbidden, stalled, "x.y"},
		{"edits that cannot be written delay applies, and the message says so", working(func(s *TargetSeen) { s.PathErr = "it is a symlink" }),
			v1alpha1.ReasonPathNotAccepted, stalled, "spec.maxWait"},
		{"a resource that cannot be watched delays applies, and the message says so", working(func(s *TargetSeen) { s.Streams[0] = core.Stream{Resource: "x.y", Denied: true, Err: "forbidden"} }),
			v1alpha1.ReasonForbidden, stalled, "asks for no apply"},
		{"without a trigger no apply is delayed", working(func(s *TargetSeen) { s.Target.Spec.ApplyTriggerRef, s.Trigger, s.PathErr = nil, nil, "it is a symlink" }),
			v1alpha1.ReasonPathNotAccepted, stalled, "keeps the edits until it can write them"},
		{"a stream has not listed yet", working(func(s *TargetSeen) { s.Streams[0].Synced = false }),
			v1alpha1.ReasonProgressing, passing, "deployments.apps"},
		{"the branch cannot be fetched", working(func(s *TargetSeen) { s.FetchErr = "status 400" }), v1alpha1.ReasonFetchFailed, stalled, "status 400"},
		{"the repository accepts no commits", working(func(s *TargetSeen) { s.PushErr = "hook says no" }),
			v1alpha1.ReasonPushFailed, stalled, "hook says no"},
		{"an edit waits for a request with a conflict", working(func(s *TargetSeen) {
			s.Pending, s.StuckSince = 1, s.Now
			s.Proposal = &pullrequest.State{Open: []pullrequest.Request{{}, {Conflict: pullrequest.ErrConflict}}}
		}), v1alpha1.ReasonPullRequestFailed, stalled, "conflicts"},
		{"edits that wait a moment leave it ready", working(func(s *TargetSeen) { s.Pending, s.SlowPush = 1, true }),
			v1alpha1.ReasonSucceeded, "", "mirrored"},
		{"while it is suspended it stays ready, and the message counts the edits that wait", working(func(s *TargetSeen) {
			s.Target.Spec.Suspend, s.Pending, s.PushErr = true, 3, "hook says no"
		}), v1alpha1.ReasonTargetSuspended, "", "edits that wait: 3"},
		{"with an edit that cannot be written to Git it stays ready, and the message names the object", working(func(s *TargetSeen) {
			s.Refused = []v1alpha1.RefusedEdit{{Object: "ConfigMap shop/login", Reason: "it is in a List"}}
		}), v1alpha1.ReasonEditRefused, "", "Git does not get the edit of ConfigMap shop/login: it is in a List. If Git has the object, the next apply or Helm upgrade can undo the edit"},
		{"its trigger is not there", working(func(s *TargetSeen) { s.Trigger = nil }),
			v1alpha1.ReasonApplyTriggerNotFound, stalled, "spec.applyTriggerRef"},
		{"its trigger has not seen it", working(func(s *TargetSeen) {
			s.Trigger.Reported().Conditions = conds(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonNotReferenced, "")
		}), v1alpha1.ReasonNotReferenced, passing, "holder"},
		{"its trigger has not seen it, because no holder is running", working(func(s *TargetSeen) { s.Trigger.Reported().Conditions = noHolder }),
			v1alpha1.ReasonNotReferenced, passing, "the Lease is gone"},
		{"no holder is running for its trigger, although the trigger is ready", working(func(s *TargetSeen) {
			s.Trigger.Reported().Conditions = append(slices.Clone(noHolder), s.Trigger.Reported().Conditions...)
		}), v1alpha1.ReasonHolderMissing, stalled, "the Lease is gone"},
		{"another repository is reported before a missing holder", working(func(s *TargetSeen) {
			s.Trigger.Reported().Conditions = append(slices.Clone(noHolder), s.Trigger.Reported().Conditions...)
			s.Trigger.Reported().Source = &v1alpha1.TriggerSource{URL: "https://git.example/other.git", Branch: "main"}
		}), v1alpha1.ReasonSourceMismatch, stalled, "git.example/other"},
		{"a holder is running for its trigger", working(func(s *TargetSeen) {
			s.Trigger.Reported().Conditions = append(conds(v1alpha1.ConditionHolderAvailable, metav1.ConditionTrue, v1alpha1.ReasonHolderRunning, ""), s.Trigger.Reported().Conditions...)
		}), v1alpha1.ReasonSucceeded, "", "mirrored"},
		{"its KubeProvider does not admit its namespace", working(func(s *TargetSeen) { s.KubeProvider.Spec.AccessFrom = &v1alpha1.AccessFrom{} }),
			v1alpha1.ReasonNamespaceNotAuthorized, stalled, "spec.accessFrom"},
		{"its KubeProvider admits it by a label", working(func(s *TargetSeen) {
			s.Labels = map[string]string{"team": "a"}
			s.KubeProvider.Spec.AccessFrom = &v1alpha1.AccessFrom{NamespaceSelectors: []v1alpha1.NamespaceSelector{{MatchLabels: s.Labels}}}
		}), v1alpha1.ReasonSucceeded, "", "mirrored"},
		{"its trigger holds an applier that fetches another repository", working(func(s *TargetSeen) {
			s.Trigger.Reported().Source = &v1alpha1.TriggerSource{URL: "https://git.example/other.git", Branch: "main"}
		}), v1alpha1.ReasonSourceMismatch, stalled, "git.example/other"},
		{"its trigger holds an applier that follows another branch", working(func(s *TargetSeen) {
			s.Trigger.Reported().Source = &v1alpha1.TriggerSource{URL: "https://git.example/repo", Branch: "release/1"}
		}), v1alpha1.ReasonSourceMismatch, stalled, "release/1"},
		{"its trigger holds the Kustomization of its folder, with another form of the URL", working(func(s *TargetSeen) {
			s.Trigger.Reported().Source = &v1alpha1.TriggerSource{URL: "ssh://git@git.example/repo.git", Branch: "main"}
		}), v1alpha1.ReasonSucceeded, "", "mirrored"},
		{"its Kustomization overrides an edit", working(func(s *TargetSeen) { s.Overridden = []string{"apps/Deployment shop/web (spec.replicas)"} }),
			v1alpha1.ReasonEditOverridden, stalled, "spec.replicas"},
		{"its trigger is stalled", working(func(s *TargetSeen) {
			s.Trigger.Reported().Conditions = append(
				conds(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonApplierNotFound, "no Kustomization"),
				conds(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonApplierNotFound, "")...)
		}), v1alpha1.ReasonApplierNotFound, stalled, "no Kustomization"},
	} {
		t.Run(row.says, func(t *testing.T) {
			got := Target(row.seen)
			ready := status.Get(got.Conditions, v1alpha1.ConditionReady)
			if ready.Reason != string(row.reason) || !strings.Contains(ready.Message, row.names) {
				t.Errorf("Ready is %s: %q, want %s naming %q", ready.Reason, ready.Message, row.reason, row.names)
			}
			for _, c := range []v1alpha1.ConditionType{stalled, passing} {
				if has := status.IsTrue(got.Conditions, c); has != (c == row.how) {
					t.Errorf("%s is %t, want it only on %q", c, has, row.how)
				}
			}
			said := status.Get(got.Conditions, v1alpha1.ConditionApplyTriggerReady)
			if unknown := said != nil && said.Status == metav1.ConditionUnknown; unknown != (row.reason == v1alpha1.ReasonNotReferenced) {
				t.Errorf("ApplyTriggerReady is %+v", said)
			}
			if got.ObservedGeneration != 7 || got.Commit != "abc" {
				t.Errorf("status is of generation %d, commit %q", got.ObservedGeneration, got.Commit)
			}
		})
	}
}

func TestTargetCountsRefusedEditsAndNamesTheNewest(t *testing.T) {
	refused := slices.Repeat([]v1alpha1.RefusedEdit{{At: metav1.NewTime(noon.Add(time.Millisecond)), Reason: strings.Repeat("x", 500)}}, 1027)
	got := Target(working(func(s *TargetSeen) { s.Refused = refused }))
	if got.RefusedCount != 1027 || len(got.Refused) != 1000 || !got.Refused[4].At.Time.Equal(noon) { // the API server keeps whole seconds
		t.Errorf("counts %d, names %d", got.RefusedCount, len(got.Refused))
	}
	if stored, _ := json.Marshal(got); len(stored) > 200<<10 || got.Refused[19].Reason != refused[19].Reason {
		t.Errorf("the status has %d bytes, and its 20th refusal the reason %q", len(stored), got.Refused[19].Reason)
	}
	if c := status.Get(got.Conditions, v1alpha1.ConditionEditsAccepted); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "1027 objects") {
		t.Errorf("EditsAccepted is %+v", c)
	}
	if got = Target(working()); !status.IsTrue(got.Conditions, v1alpha1.ConditionEditsAccepted) {
		t.Error("EditsAccepted is not True without any")
	}
}

func TestTargetWithoutATriggerHasNoConditionForOne(t *testing.T) {
	got := Target(working(func(s *TargetSeen) { s.Target.Spec.ApplyTriggerRef, s.Trigger = nil, nil }))
	if status.Get(got.Conditions, v1alpha1.ConditionApplyTriggerReady) != nil {
		t.Error("ApplyTriggerReady is set")
	}
	if !status.IsTrue(got.Conditions, v1alpha1.ConditionReady) {
		t.Error("not Ready")
	}
}

func TestKubeProviderWithoutAuditIsReadyAndSaysWhatIsMissing(t *testing.T) {
	got := KubeProvider(ClusterSeen{Provider: &v1alpha1.KubeProvider{}, Now: noon})
	if !status.IsTrue(got.Conditions, v1alpha1.ConditionReady) {
		t.Error("not Ready")
	}
	audit := status.Get(got.Conditions, v1alpha1.ConditionAuditFactsReceived)
	if audit.Status != metav1.ConditionFalse || !strings.Contains(audit.Message, "--audit-webhook-config-file") {
		t.Errorf("AuditFactsReceived is %s: %q", audit.Status, audit.Message)
	}
	if got = KubeProvider(ClusterSeen{Provider: &v1alpha1.KubeProvider{}, Audited: true, Now: noon}); !status.IsTrue(got.Conditions, v1alpha1.ConditionAuditFactsReceived) {
		t.Error("AuditFactsReceived is not True with facts")
	}
	got = KubeProvider(ClusterSeen{Provider: &v1alpha1.KubeProvider{Status: got}, Now: noon})
	if audit = status.Get(got.Conditions, v1alpha1.ConditionAuditFactsReceived); audit.Status != metav1.ConditionTrue || !strings.Contains(audit.Message, "none has since") {
		t.Errorf("after a restart AuditFactsReceived is %s: %q", audit.Status, audit.Message)
	}
}

func TestATriggersHolderIsAsClaimedOrAsItWas(t *testing.T) {
	trigger := func(conds []metav1.Condition) *v1alpha1.FluxTrigger {
		return &v1alpha1.FluxTrigger{Status: v1alpha1.TriggerStatus{Conditions: conds}}
	}
	others := conds(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonSucceeded, "")
	if got := Trigger(trigger(others), apply.HolderClaim{}, noon); got != nil {
		t.Errorf("of nothing known it says %+v", got)
	}
	got := Trigger(trigger(others), apply.HolderClaim{Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonHolderMissing, Message: "gone"}, noon)
	if len(got) != 1 || got[0].Reason != string(v1alpha1.ReasonHolderMissing) || status.HolderMissing(got) == nil {
		t.Errorf("it says %+v", got)
	}
	for _, row := range []struct {
		says string
		op   *v1alpha1.Operation
		want string
	}{
		{"nothing was resumed", nil, "stays as it is"},
		{"the remedy needs only kubectl", nil, "run: kubectl -n flux-system rollout restart deployment/kustomize-controller --field-manager=holdfast-install\n"},
		{"an operation may have resumed it", &v1alpha1.Operation{Phase: v1alpha1.OperationRequested}, "run: flux suspend kustomization app -n flux-system\n"},
		{"and was suspended again", &v1alpha1.Operation{Phase: v1alpha1.OperationSettling, SuspendToken: "t2"}, "stays as it is"},
		{"Flux prunes, which a suspend would stop", &v1alpha1.Operation{Phase: v1alpha1.OperationRunning, Origin: v1alpha1.OriginDeletion}, "stays as it is"},
	} {
		f := trigger(nil)
		f.Spec.KustomizationRef, f.Status.Operation = v1alpha1.NamespacedReference{Namespace: "flux-system", Name: "app"}, row.op
		if says := Trigger(f, apply.HolderClaim{Status: metav1.ConditionFalse}, noon)[0].Message; !strings.Contains(says+"\n", row.want) {
			t.Errorf("%s: it says %q", row.says, says)
		}
	}
	if kept := Trigger(trigger(append(got, others...)), apply.HolderClaim{}, noon.Add(time.Hour)); !equality.Semantic.DeepEqual(kept, got) {
		t.Errorf("it was %+v and is %+v", got, kept)
	}
}

func TestWithoutAHolderALocalHoldLetsFluxDeploy(t *testing.T) {
	f := &v1alpha1.FluxTrigger{}
	f.Status.Hold = &v1alpha1.HoldStatus{Type: v1alpha1.HoldLocal}
	says := Trigger(f, apply.HolderClaim{Status: metav1.ConditionFalse}, noon)[0].Message
	if !strings.Contains(says, "Flux applies the Kustomization on its own") {
		t.Errorf("it says %q", says)
	}
}

func TestAMissingHolderGetsTwoSentences(t *testing.T) {
	local := v1alpha1.TriggerStatus{Hold: &v1alpha1.HoldStatus{Type: v1alpha1.HoldLocal}}
	resumed := v1alpha1.TriggerStatus{Operation: &v1alpha1.Operation{Phase: v1alpha1.OperationRequested}}
	for name, trigger := range map[string]v1alpha1.Trigger{
		"Flux with a stored hold":    &v1alpha1.FluxTrigger{},
		"Flux with a local hold":     &v1alpha1.FluxTrigger{Status: local},
		"Flux during an operation":   &v1alpha1.FluxTrigger{Status: resumed},
		"Argo CD with a stored hold": &v1alpha1.ArgoCDTrigger{},
		"Argo CD with a local hold":  &v1alpha1.ArgoCDTrigger{Status: local},
	} {
		says := Trigger(trigger, apply.HolderClaim{Status: metav1.ConditionFalse, Message: "gone"}, noon)[0].Message
		if strings.Count(says, ". ") != 1 {
			t.Errorf("%s: it says %q", name, says)
		}
	}
}
