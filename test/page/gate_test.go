package page

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestABlockedPlanNamesActionObjectRuleAndCommit(t *testing.T) {
	h := serve(t, fleet(t)...)
	b := open(t, h, "/")
	b.live()
	h.change("team-docs", "docs", func(f *v1alpha1.FluxTrigger) {
		set(f, "Ready", "False", "ApplyBlocked", "the commit is not applied")
		f.Status.Gate = &v1alpha1.GateStatus{Plan: &v1alpha1.Plan{Commit: commit, PlanRecord: v1alpha1.PlanRecord{Verdict: v1alpha1.PlanBlocked, Summary: "1 Delete"},
			Actions: []v1alpha1.PlannedAction{{Action: v1alpha1.ActionDelete, Rule: v1alpha1.RulePrune, Object: v1alpha1.ObjectReference{Kind: "Role", Namespace: "docs", Name: "<b>a"}}}}}
	})
	b.await("the plan", row("team-docs/docs")+`.matches("[data-attention]:has(.blocked)")`)
	if text := get[string](b, `document.querySelector(".blocked").textContent`); !strings.Contains(text, "Commit 012345678") || !strings.Contains(text, "Delete Role docs/<b>a: against safety.prune") {
		t.Error(text)
	}
}
