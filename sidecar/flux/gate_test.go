package flux

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// gated is a request for a verified commit that has that effect on a claim. A round has frozen the source.
func gated(effect gate.Effect, edits ...edit) Seen {
	return seen(held, behind, request("r1", c1), func(s *Seen) {
		g := s.GitRepository
		g.Spec.Suspend, g.Annotations[v1alpha1.RoundAnnotation] = true, "mark"
		g.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "holdfast", Operation: "Apply",
			FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:annotations":{"f:` + v1alpha1.RoundAnnotation + `":{}}}}`)}}
		s.Gate.Sources = []v1alpha1.GitOpsSource{{Status: v1alpha1.GitOpsSourceStatus{Revisions: []v1alpha1.Revision{{Commit: c1}, {Commit: c2}}}}}
		s.Gate.Survey.ApprovalsCount = true
		claim("data", effect)(s)
	}, all(edits...))
}

func claim(name string, effect gate.Effect) edit {
	return func(s *Seen) {
		s.Gate.Survey.Objects = append(s.Gate.Survey.Objects,
			gate.Observed{Object: v1alpha1.ObjectReference{Kind: "PersistentVolumeClaim", Name: name}, Owner: gate.Ours, Effect: effect})
	}
}

// planned ends the survey that Decide asks for, and stores the status that follows.
func planned(s *Seen) {
	s.Gate.Survey.Key = Decide(*s).Survey
	if st := Decide(*s).Status; st != nil {
		st.Request = s.Trigger.Status.Request
		s.Trigger.Status = *st
	}
}

func TestWhatTheGateLetsBegin(t *testing.T) {
	approved := all(claim("kept", gate.Keeps), planned, func(s *Seen) {
		s.Trigger.Annotations = map[string]string{v1alpha1.ApprovalAnnotation: s.Trigger.Status.Gate.Plan.Digest + " carol"}
	}, request("r2", c2), hasArtifact(c2))
	unchecked := func(s *Seen) {
		s.Gate.Sources[0].Spec.Source.SignedCommitsRequired, s.Gate.Sources[0].Status.Revisions = true, nil
	}
	for _, row := range []struct {
		rule    string
		seen    Seen
		begins  bool
		blocked string
	}{
		{"an Update", gated(gate.Changes), true, ""},
		{"not before source-controller confirms the freeze", gated(gate.Changes, func(s *Seen) { s.GitRepository.Generation++ }), false, ""},
		{"also if a Receiver has announced a push since", gated(gate.Changes, source("push", "push")), true, ""},
		{"no Delete", gated(gate.Prunes), false, "Delete"},
		{"an approved Delete, also at a later commit", gated(gate.Prunes, approved, claim("other", gate.Changes)), true, ""},
		{"not with a further Delete", gated(gate.Prunes, approved, claim("other", gate.Prunes)), false, "Delete"},
		{"nor without the admission policy", gated(gate.Prunes, approved, func(s *Seen) { s.Gate.Survey.ApprovalsCount = false }), false, "does not count"},
		{"nothing that cannot be planned", gated(gate.Changes, func(s *Seen) { s.Gate.Survey.Failure = "no build" }), false, "no build"},
		{"no unsigned commit", gated(gate.Changes, func(s *Seen) { s.Gate.Sources[0].Status.Revisions[0].Problem = "unsigned" }), false, "unsigned"},
		{"nothing before gitmirror's check", gated(gate.Changes, unchecked), false, ""},
		{"nor if the remote stays silent", gated(gate.Changes, unchecked, planned, later(time.Minute)), false, "has not verified"},
		{"no other folder", gated(gate.Changes, func(s *Seen) { s.Gate.Sources[0].Spec.Source.Path = "other" }), false, "source.path"},
		{"nothing with two sources", gated(gate.Changes, func(s *Seen) { s.Gate.Sources = append(s.Gate.Sources, s.Gate.Sources...) }), false, "delete one"},
	} {
		planned(&row.seen)
		st := row.seen.Trigger.Status
		if plan := st.Gate.Blocked(); (st.Operation != nil) != row.begins || (plan != nil) != (row.blocked != "") || plan != nil && !strings.Contains(plan.Message, row.blocked) {
			t.Errorf("%s: operation %+v, blocked %+v", row.rule, st.Operation, plan)
		}
	}
}

func TestAVerdictIsForOneCommitAndOneSpec(t *testing.T) {
	if act := Decide(gated(gate.Changes, planned)); act.Verb != hold.Resume {
		t.Fatal(tell(act))
	}
	for name, change := range map[string]edit{
		"the artifact":      hasArtifact(c2),
		"the freeze":        func(s *Seen) { s.GitRepository.Spec.Suspend = false },
		"the Kustomization": func(s *Seen) { s.Kustomization.Spec.Force = true },
		"the GitOpsSource":  func(s *Seen) { s.Gate.Sources[0].Generation++ },
	} {
		if act := Decide(gated(gate.Changes, planned, change)); act.Verb == hold.Resume {
			t.Errorf("resumed after a change of %s", name)
		}
	}
}

func TestADeletedKustomizationPrunesWithinTheLimits(t *testing.T) {
	for effect, prunes := range map[gate.Effect]bool{gate.Skips: true, gate.Prunes: false} {
		s := gated(effect, answered("r1"), func(s *Seen) {
			k := s.Kustomization
			k.DeletionTimestamp, k.Spec.Prune, k.Finalizers = &past, true, append(k.Finalizers, "finalizers.fluxcd.io")
		}, planned)
		if op := s.Trigger.Status.Operation; (op != nil && op.Phase == v1alpha1.OperationRequested) != prunes {
			t.Errorf("%v: %+v", effect, op)
		}
	}
}
