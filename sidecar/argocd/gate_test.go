package argocd

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

func TestASyncPrunesOnlyForAnAllowedDelete(t *testing.T) {
	deletes := v1alpha1.Safety{Prune: true, AllowEmpty: true, Allow: []v1alpha1.PlanAction{v1alpha1.ActionUpdate, v1alpha1.ActionDelete}}
	for name, row := range map[string]struct {
		effect                gate.Effect
		allowed, syncs, prune bool
	}{
		"an Update":         {gate.Changes, true, true, false},
		"an allowed Delete": {gate.Prunes, true, true, true},
		"another Delete":    {gate.Prunes, false, false, false},
	} {
		s := seen(automates(new(false)), operating(false), compared(commit, pruned, kept))
		s.Gate.Sources = []v1alpha1.GitOpsSource{{Status: v1alpha1.GitOpsSourceStatus{Revisions: []v1alpha1.Revision{{Commit: commit}}}}}
		if row.allowed {
			s.Gate.Sources[0].Spec.Safety = deletes
		}
		s.Gate.Survey = hold.Survey{Key: Decide(s).Survey, Objects: []gate.Observed{{Object: v1alpha1.ObjectReference{Kind: "Job"}, Owner: gate.Ours, Effect: row.effect}}}
		s.Trigger.Status = *Decide(s).Status
		asked(&s)
		if syncs := Decide(s).Verb == hold.Resume; syncs != row.syncs || syncs && prunes(s, s.Trigger.Status.Operation) != row.prune {
			t.Errorf("%s: %+v", name, s.Trigger.Status.Operation)
		}
	}
}
