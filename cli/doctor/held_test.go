package doctor

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

func TestAnApplierThatManagesFluxIsNamedWithoutAWarning(t *testing.T) {
	const system = "Kustomization flux-system/flux-system"
	for _, row := range []struct {
		rule   string
		others []remedy.Problem
		warns  bool
	}{
		{"all other appliers are held", nil, false},
		{"another applier is not held", []remedy.Problem{{Message: "Kustomization flux-system/shop is not held"}}, true},
	} {
		c := Facts{SelfManaged: []string{system}, Unheld: row.others}.held()
		shown := c.Summary
		if len(c.Problems) > 0 {
			shown = fmt.Sprint(c.Problems)
		}
		if (c.Verdict == Warning) != row.warns || !strings.Contains(shown, system) {
			t.Errorf("%s: %+v", row.rule, c)
		}
	}
}

func TestATriggerIsJudgedByTheStateOfItsApp(t *testing.T) {
	const app = "Kustomization shop/web"
	held := metav1.Condition{Type: "Held", Status: "True"}
	for _, row := range []struct {
		rule       string
		conditions []metav1.Condition
		ofPolicy   v1alpha1.Reason
		want       string
	}{
		{"a failed apply is no matter of the install", []metav1.Condition{held, {Type: "Ready", Status: "False"}}, "", ""},
		{"the trigger cannot hold", []metav1.Condition{{Type: "Held", Status: "False"}, {Type: "Ready", Status: "False", Message: "no"}}, "", app + " is not held: its FluxTrigger says: no"},
		{"the holder that has reported the hold is gone", []metav1.Condition{held, {Type: "HolderAvailable", Status: "False"}}, "", app + ": no running holder says whether it is held"},
		{"the policy has a problem with a held app", []metav1.Condition{held}, v1alpha1.ReasonCannotBeHeld, app + ": HoldPolicy all says: pinned"},
	} {
		trigger := &v1alpha1.FluxTrigger{}
		trigger.Spec.KustomizationRef = v1alpha1.NamespacedReference{Namespace: "shop", Name: "web"}
		trigger.Status.Conditions = row.conditions
		policy := v1alpha1.HoldPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "all"}}
		policy.Status.Appliers = []v1alpha1.PolicyApplier{{Kind: "Kustomization", Name: "web", State: v1alpha1.PolicyApplierHeld, Reason: row.ofPolicy, Message: "pinned"}}
		var facts Facts
		facts.noteTrigger(trigger, []v1alpha1.HoldPolicy{policy})
		got := ""
		for _, p := range facts.held().Problems {
			got += p.Message
		}
		if got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestAMistypedProtectedKindIsNamed(t *testing.T) {
	trigger := &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
	trigger.Status.Conditions = []metav1.Condition{{Type: "Held", Status: "True"}}
	for named, want := range map[string]int{"web": 1, "another": 0} {
		gate := v1alpha1.GitOpsSource{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "gate"}}
		gate.Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Kind: "FluxTrigger", Name: named}
		gate.Status.Conditions = []metav1.Condition{{Type: "Ready", Status: "False", Reason: "UnknownKind", Message: "PVC/* protects nothing"}}
		facts := Facts{Sources: []v1alpha1.GitOpsSource{gate}}
		facts.noteTrigger(trigger, nil)
		if got := fmt.Sprint(facts.held().Problems); strings.Count(got, "GitOpsSource gate says: PVC/* protects nothing") != want {
			t.Errorf("the gate of %s: got %s", named, got)
		}
	}
}
