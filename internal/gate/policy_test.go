package gate

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestTwoPoliciesAllowOnlyWhatBothAllow(t *testing.T) {
	type safety = v1alpha1.Safety
	deletes := func(edit func(*safety)) safety {
		s := safety{Prune: true, AllowEmpty: true, Allow: []v1alpha1.PlanAction{v1alpha1.ActionDelete}}
		edit(&s)
		return s
	}
	open := deletes(func(*safety) {})
	removal := []Observed{{Object: v1alpha1.ObjectReference{Kind: "Job", Name: "a"}, Owner: Ours, Effect: Prunes}}
	if plan := Judge(Strictest(open, open), removal); plan.Verdict != v1alpha1.PlanAllowed {
		t.Errorf("both allow it: %s", plan.Message)
	}
	for rule, strict := range map[string]safety{
		"prune":              deletes(func(s *safety) { s.Prune = false }),
		"allow":              deletes(func(s *safety) { s.Allow = nil }),
		"allowEmpty":         deletes(func(s *safety) { s.AllowEmpty = false }),
		"maximumDeletes":     deletes(func(s *safety) { s.MaximumDeletes = new(int32(0)) }),
		"protectedResources": deletes(func(s *safety) { s.ProtectedResources = []string{"Job/*"} }),
	} {
		for _, both := range []safety{Strictest(strict, open), Strictest(open, strict)} {
			if plan := Judge(both, removal); string(plan.Actions[0].Rule) != rule {
				t.Errorf("%s: %+v", rule, plan)
			}
		}
	}
}

func TestTheLowerMaximumDeletesOfTwoPoliciesCounts(t *testing.T) {
	low, high := v1alpha1.Safety{MaximumDeletes: new(int32(1))}, v1alpha1.Safety{MaximumDeletes: new(int32(5))}
	for name, both := range map[string]v1alpha1.Safety{"raised": Strictest(low, high), "lowered": Strictest(high, low)} {
		if got := *both.MaximumDeletes; got != 1 {
			t.Errorf("%s: %d, want 1", name, got)
		}
	}
}

func TestAPolicyRecordsTheTrustedKeysOnlyIfSignaturesAreRequired(t *testing.T) {
	for required, want := range map[bool]string{true: "signers", false: ""} {
		git := v1alpha1.GitSource{SignedCommitsRequired: required, TrustedKeysRef: &v1alpha1.LocalReference{Name: "signers"}}
		source := &v1alpha1.GitOpsSource{Spec: v1alpha1.GitOpsSourceSpec{Source: git}}
		if got := PolicyOf(source).SignedBy; got != want {
			t.Errorf("signedCommitsRequired is %t: %q, want %q", required, got, want)
		}
	}
}

func TestAPolicyIsLooserIfItTrustsOrAllowsMore(t *testing.T) {
	signedBy := func(secret string) *v1alpha1.GatePolicy { return &v1alpha1.GatePolicy{SignedBy: secret} }
	plain := &v1alpha1.GatePolicy{}
	prunes := &v1alpha1.GatePolicy{Safety: v1alpha1.Safety{Prune: true}}
	reports := &v1alpha1.GatePolicy{Safety: v1alpha1.Safety{Mode: v1alpha1.SafetyReport}}
	for _, row := range []struct {
		name      string
		now, next *v1alpha1.GatePolicy
		want      string
	}{
		{"the source allows more", plain, prunes, "safety.prune becomes true"},
		{"it is removed", plain, nil, "it is deleted, or names another trigger"},
		{"it requires no signature any more", signedBy("a"), plain, "source.signedCommitsRequired becomes false"},
		{"it trusts other keys", signedBy("a"), signedBy("b"), "source.trustedKeysRef becomes b"},
		{"not with the same keys", signedBy("a"), signedBy("a"), ""},
		{"not if it begins to require a signature", plain, signedBy("a"), ""},
		{"not if it is new", nil, prunes, ""},
		{"not if it only reported", reports, nil, ""},
	} {
		if got := Looser(row.now, row.next); got != row.want {
			t.Errorf("%s: %q, want %q", row.name, got, row.want)
		}
	}
}

func TestReadyNamesAnEarlierPolicyAndAMissingFence(t *testing.T) {
	for _, row := range []struct {
		status                 v1alpha1.GateStatus
		saysEarlier, saysFence bool
	}{
		{v1alpha1.GateStatus{Fenced: true}, false, false},
		{v1alpha1.GateStatus{Fenced: true, Earlier: &v1alpha1.GatePolicy{}}, true, false},
		{v1alpha1.GateStatus{}, false, true},
		{v1alpha1.GateStatus{Earlier: &v1alpha1.GatePolicy{}}, true, true},
	} {
		text := Caveats(&row.status)
		if strings.Contains(text, "still counts") != row.saysEarlier || strings.Contains(text, "gate.fence") != row.saysFence {
			t.Errorf("%+v: %q", row, text)
		}
	}
}

func TestAChangeOfTheOwnGateNeedsAnApproval(t *testing.T) {
	named := func(kind, name string) v1alpha1.ObjectReference {
		return v1alpha1.ObjectReference{Group: "holdfast.dev", Kind: kind, Namespace: "a", Name: name}
	}
	own := Own{Trigger: named("FluxTrigger", "web"), Source: "web", Targets: []string{"web"}}
	open := v1alpha1.Safety{Prune: true, AllowEmpty: true, Allow: []v1alpha1.PlanAction{v1alpha1.ActionUpdate, v1alpha1.ActionDelete}}
	for _, row := range []struct {
		rule    string
		object  v1alpha1.ObjectReference
		effect  Effect
		along   []Dependent
		blocked bool
	}{
		{"a change of the source", named("GitOpsSource", "web"), Changes, nil, true},
		{"not the source as it is", named("GitOpsSource", "web"), Keeps, nil, false},
		{"not the source of another trigger", named("GitOpsSource", "db"), Changes, nil, false},
		{"the removal of the source", named("GitOpsSource", "web"), Prunes, nil, true},
		{"of the trigger", own.Trigger, Prunes, nil, true},
		{"of its GitTarget", named("GitTarget", "web"), Prunes, nil, true},
		{"of their namespace", v1alpha1.ObjectReference{Kind: "Namespace", Name: "a"}, Prunes, []Dependent{{Object: own.Trigger}}, true},
		{"not of another GitTarget", named("GitTarget", "db"), Prunes, nil, false},
		{"no change of the trigger", own.Trigger, Changes, nil, false},
	} {
		observed := []Observed{{Object: row.object, Owner: Ours, Effect: row.effect, Along: row.along}}
		if plan := Judge(open, own.Guard("c1", observed)); (plan.Digest != "") != row.blocked {
			t.Errorf("%s: %+v", row.rule, plan)
		}
	}
	change := []Observed{{Object: named("GitOpsSource", "web"), Owner: Ours, Effect: Changes}}
	if Judge(open, own.Guard("c1", change)).Digest == Judge(open, own.Guard("c2", change)).Digest {
		t.Error("an approval opens the change of another commit")
	}
}

func TestAChangeNeedsAnApprovalIfThePolicyBeforeItRequiredASignature(t *testing.T) {
	for _, row := range []struct {
		name    string
		object  Observed
		blocked bool
	}{
		{"an Update", seen("a", Ours, Changes), true},
		{"a Create, with no live object to change", seen("a", Absent, Keeps), true},
		{"not an object that stays as it is", seen("a", Ours, Keeps), false},
	} {
		plan := Judge(v1alpha1.Safety{}, Own{Unverified: true}.Guard("c1", []Observed{row.object}))
		if strings.Contains(plan.Message, "required a signature") != row.blocked {
			t.Errorf("%s: %+v", row.name, plan)
		}
	}
}

func TestASourceIsInGitIfAnApplierHasWrittenIt(t *testing.T) {
	for manager, want := range map[string]bool{"helm-controller": true, "argocd-application-controller": true, "kubectl": false} {
		source := &v1alpha1.GitOpsSource{}
		source.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: manager}}
		if got := PolicyOf(source).InGit; got != want {
			t.Errorf("%s: %t", manager, got)
		}
	}
}
