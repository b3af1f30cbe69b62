package controller

import (
	"errors"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier"
)

// resumed returns a stage with an operation that is resumed and has not started.
func resumed(t *testing.T) *stage {
	t.Helper()
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.wrote("resumed", "status Requested", "resume guarded")
	s.now = s.now.Add(3 * time.Second)
	s.wrote("the run does not start", "status Running")
	return s
}

func TestAnOperationFailsIfNoHolderFollowedItForTooLong(t *testing.T) {
	s := resumed(t)
	s.r.memory = memory{} // a crash
	s.now = s.now.Add(2 * time.Minute)
	s.wrote("suspended and reported", "suspend guarded", "event OperationUnfollowed", "status Settling")
	s.fluxWrites(succeeds)
	s.fluxWrites(handlesToken)
	s.wrote("and failed", "status Failed", "event ApplyFailed")
	if op := s.trigger().Status.Operation; op.Abandoned != v1alpha1.ReasonOperationUnfollowed {
		t.Errorf("the operation does not say that it was not followed: %+v", op)
	}
}

func TestAHolderThatRestartsInTimeFollowsItsOperation(t *testing.T) {
	s := resumed(t)
	s.r.memory = memory{}
	s.now = s.now.Add(30 * time.Second)
	s.wrote("nothing to do yet")
	s.now = s.now.Add(time.Minute)
	s.wrote("still followed, although a minute has passed")
	s.fluxWrites(starts)
	s.wrote("suspended when the run starts", "suspend guarded", "status Settling")
}

func TestStopSuspendsAResumeWhoseStatusWriteFailed(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	recorded := false
	s.before = func(write string) error {
		if write == "status Requested" {
			s.now = s.now.Add(3 * time.Second) // so that Running is written with the resume
		}
		if strings.HasPrefix(write, "resume") {
			recorded = true
		} else if recorded && strings.HasPrefix(write, "status") {
			return errors.New("connection refused")
		}
		return nil
	}
	if _, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err == nil {
		t.Fatal("no error")
	}
	s.before = nil
	if err := s.flux.Stop(t.Context(), s.r); err != nil || !s.kustomization().Spec.Suspend {
		t.Errorf("err %v, suspended %t", err, s.kustomization().Spec.Suspend)
	}
}

func TestStopSuspendsAResumeThatIsNotReportedYet(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.wrote("resumed", "status Requested", "resume guarded")
	if err := s.flux.Stop(t.Context(), s.r); err != nil || !s.kustomization().Spec.Suspend {
		t.Errorf("err %v, suspended %t", err, s.kustomization().Spec.Suspend)
	}
}

func TestAHandBackThatTheServerNeverTakesEnds(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.now = s.now.Add(time.Hour)
	f := s.trigger()
	if err := s.store.Delete(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	s.missesGitmirror("status")
	s.awaitsFetch("status")
	s.before = func(write string) error {
		if strings.HasPrefix(write, "release") {
			return applier.ErrMoved // as for an object that the schema does not accept
		}
		return nil
	}
	pass := func() error {
		_, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
		return err
	}
	if err := pass(); err == nil || !errors.Is(err, errStillMoving) {
		t.Fatalf("want an error, so that the next try waits: %v", err)
	}
	f = s.trigger()
	since := metav1.NewTime(s.now.Add(-10 * time.Minute))
	f.Status.ReleasingSince = &since
	if err := s.store.Status().Update(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	s.writes = nil
	if err := pass(); err == nil {
		t.Error("a failed hand-back returns no error")
	}
	if err := s.store.Get(t.Context(), key, f); !apierrors.IsNotFound(err) {
		t.Errorf("the trigger still exists after ten minutes (%v); writes: %v", err, s.writes)
	}
}
