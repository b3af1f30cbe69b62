package flux

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestJudge(t *testing.T) {
	busy := ready("False", "DependencyNotReady")
	tests := []struct {
		name   string
		before edit // changes before the record
		after  edit // changes after the record
		want   v1alpha1.Reason
		says   string
	}{
		{"a run that applied the commit", nil, ran, v1alpha1.ReasonApplied, rev(c1)},
		{"a handled token alone proves nothing", nil, handled(t2), v1alpha1.ReasonNothingRan, "no run"},
		{"observedGeneration proves nothing", nil, func(s *Seen) { s.Kustomization.Status.ObservedGeneration = s.Kustomization.Generation }, v1alpha1.ReasonNothingRan, "no run"},
		{"a commit applied before the operation proves nothing", nil, applied(rev(c1)), v1alpha1.ReasonNothingRan, "no run"},
		{"a run in the same second changes the total of the history", nil, historyTop("d1", "ReconciliationSucceeded", 5), v1alpha1.ReasonApplied, rev(c1)},
		{"a new digest in the history is a run", nil, historyTop("d2", "ReconciliationSucceeded", 1), v1alpha1.ReasonApplied, rev(c1)},
		{"Ready changed, and the history has no new run", nil, ready("True", "ReconciliationSucceeded"), v1alpha1.ReasonNothingRan, "status.history"},
		{"a Flux without history is judged by Ready", historyTop("", "", 0), ready("True", "ReconciliationSucceeded"), v1alpha1.ReasonApplied, rev(c1)},
		{"a Flux without history that did not change Ready", historyTop("", "", 0), handled(t2), v1alpha1.ReasonNothingRan, "no run"},
		{"the first run", all(historyTop("", "", 0), func(s *Seen) { s.Kustomization.Status.Conditions = nil }), ran, v1alpha1.ReasonApplied, rev(c1)},
		{"a dependency that is not ready", nil, ready("False", "DependencyNotReady"), v1alpha1.ReasonNotReady, "DependencyNotReady: said by Flux"},
		{"a second run that finds a dependency busy leaves the first one valid", nil, all(ran, busy), v1alpha1.ReasonApplied, rev(c1)},
		{"a busy dependency after a run of another commit", nil, all(ran, busy, applied(rev(c2))), v1alpha1.ReasonRevisionMismatch, c2},
		{"a busy dependency does not hide the failure of the first run", nil, all(historyTop("d2", "HealthCheckFailed", 1), busy), v1alpha1.ReasonNotReady, "status.history says HealthCheckFailed"},
		{"a second run that fails otherwise counts", nil, all(ran, ready("False", "ArtifactFailed")), v1alpha1.ReasonNotReady, "ArtifactFailed"},
		{"an artifact that is missing", nil, ready("False", "ArtifactFailed"), v1alpha1.ReasonNotReady, "ArtifactFailed"},
		{"a build that failed leaves no history", nil, ready("False", "BuildFailed"), v1alpha1.ReasonNotReady, "BuildFailed"},
		{"a health check that was cancelled", nil, ready("False", "HealthCheckCanceled"), v1alpha1.ReasonNotReady, "HealthCheckCanceled"},
		{"a health check that failed", nil, all(ready("False", "HealthCheckFailed"), historyTop("d2", "HealthCheckFailed", 1)), v1alpha1.ReasonNotReady, "HealthCheckFailed"},
		{"a controller that crashed during the run", nil, ready("Unknown", "Progressing"), v1alpha1.ReasonNotReady, "stopped in the middle"},
		{"a run that was interrupted in the second of the baseline", nil, func(s *Seen) {
			s.Kustomization.Status.Conditions = []metav1.Condition{{Type: "Ready", Status: "Unknown", Reason: "Progressing", LastTransitionTime: past}}
		}, v1alpha1.ReasonNotReady, "stopped in the middle"},
		{"no Ready condition", nil, func(s *Seen) { s.Kustomization.Status.Conditions = nil }, v1alpha1.ReasonNotReady, "no Ready"},
		{"Ready is True, and the history has a failed prune", nil, historyTop("d2", "PruneFailed", 1), v1alpha1.ReasonNotReady, "PruneFailed"},
		{"another commit than the source has", nil, all(ran, applied(rev(c2))), v1alpha1.ReasonRevisionMismatch, c2},
		{"another commit that the source has now", nil, all(ran, applied(rev(c2)), hasArtifact(c2)), v1alpha1.ReasonApplied, "the branch went on"},
		{"another commit that the source of an unbound trigger has now", nil, all(ran, applied(rev(c2)), hasArtifact(c2), verdict(v1alpha1.ReasonSourceMismatch)), v1alpha1.ReasonRevisionMismatch, c2},
		{"an older commit, and the source has the requested one", nil, all(ran, applied(rev(c2)), hasArtifact(c1)), v1alpha1.ReasonRevisionMismatch, c1},
		{"no applied revision and no artifact do not match", nil, all(ran, applied(""), hasArtifact("")), v1alpha1.ReasonRevisionMismatch, c1},
		{"T1 that is handled when Flux adds its finalizer proves nothing", historyTop("", "", 0), handled(t1), v1alpha1.ReasonNothingRan, "no run"},
		{"T1 that is handled before the dependency is ready proves nothing", ready("False", "DependencyNotReady"), handled(t1), v1alpha1.ReasonNothingRan, "no run"},
		{"access to the source denied", nil, ready("False", "AccessDenied"), v1alpha1.ReasonNotReady, "AccessDenied"},
		{"an invalid health check expression", nil, all(ready("False", "InvalidCELExpression"), func(s *Seen) { s.Kustomization.Status.ObservedGeneration = s.Kustomization.Generation }), v1alpha1.ReasonNotReady, "InvalidCELExpression"},
		{"an apply that failed", nil, all(ready("False", "ReconciliationFailed"), historyTop("d2", "ReconciliationFailed", 1)), v1alpha1.ReasonNotReady, "ReconciliationFailed"},
		{"a prune that failed", nil, all(ready("False", "PruneFailed"), historyTop("d2", "PruneFailed", 1)), v1alpha1.ReasonNotReady, "PruneFailed"},
		{"a failed health check after the apply keeps the old revision", nil, all(ready("False", "HealthCheckFailed"), historyTop("d2", "HealthCheckFailed", 1), applied(rev(c2))), v1alpha1.ReasonNotReady, "HealthCheckFailed"},
		{"the history has a success, and Ready is still Unknown", nil, all(historyTop("d1", "ReconciliationSucceeded", 5), ready("Unknown", "Progressing")), v1alpha1.ReasonNotReady, "stopped in the middle"},
		{"the history has a success, and Ready is still False", ready("False", "BuildFailed"), historyTop("d1", "ReconciliationSucceeded", 5), v1alpha1.ReasonNotReady, "BuildFailed"},
		{"Ready was Unknown before, and nothing ran", ready("Unknown", "Progressing"), handled(t2), v1alpha1.ReasonNothingRan, "no run"},
		{"Ready was Unknown before, and a run succeeded", ready("Unknown", "Progressing"), ran, v1alpha1.ReasonApplied, rev(c1)},
		{"the same failure within the same second leaves no trace", ready("False", "BuildFailed"), ready("False", "BuildFailed"), v1alpha1.ReasonNothingRan, "no run"},
		{"the last attempted revision proves nothing", nil, func(s *Seen) { s.Kustomization.Status.LastAttemptedRevision = rev(c1) }, v1alpha1.ReasonNothingRan, "no run"},
		{"an inventory proves nothing", nil, inventory("team_a__ConfigMap"), v1alpha1.ReasonNothingRan, "no run"},
		{"Reconciling proves nothing", nil, progressing(8), v1alpha1.ReasonNothingRan, "no run"},
		{"a new digest with the same total is a run", nil, historyTop("d9", "ReconciliationSucceeded", 4), v1alpha1.ReasonApplied, rev(c1)},
		{"an older commit from a cached source", nil, all(ran, applied(rev(c2)), hasArtifact(c1)), v1alpha1.ReasonRevisionMismatch, c2},
		{"T2 without T1 proves nothing", nil, all(handled(t2), requestedAt(t2)), v1alpha1.ReasonNothingRan, "no run"},
		{"a short hash of the commit is not the commit", nil, all(ran, applied("main@sha1:"+c1[:7])), v1alpha1.ReasonRevisionMismatch, c1},
		{"the same commit as a bare revision", nil, all(ran, applied("sha1:"+c1)), v1alpha1.ReasonApplied, c1},
		{"the same commit under another ref name", nil, all(ran, applied("refs/heads/main@sha1:"+c1)), v1alpha1.ReasonApplied, c1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := seen(suspended(t2))
			if tt.before != nil {
				tt.before(&s)
			}
			operation(v1alpha1.OperationSettling)(&s)
			tt.after(&s)
			got := Judge(s.Trigger.Status.Operation, s.Kustomization, Observe(s).BoundTip())
			phase := v1alpha1.OperationFailed
			if tt.want == v1alpha1.ReasonApplied {
				phase = v1alpha1.OperationSucceeded
			}
			if got.Reason != tt.want || got.Phase != phase || !strings.Contains(got.Message, tt.says) {
				t.Errorf("got %+v; want %s %s saying %q", got, phase, tt.want, tt.says)
			}
		})
	}
}

func TestABaselineOfAnEmptyStatusEqualsItself(t *testing.T) {
	s := seen(func(s *Seen) { s.Kustomization.Status.Conditions, s.Kustomization.Status.History = nil, nil })
	if b := BaselineOf(s.Kustomization); traces(b, s.Kustomization) {
		t.Errorf("baseline %+v differs from itself", b)
	}
	if ready := (v1alpha1.Baseline{ReadyTransition: &metav1.Time{Time: now}, ReadyReason: "Progressing"}); !traces(ready, s.Kustomization) {
		t.Error("a removed Ready condition leaves no trace")
	}
}
