package controller

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"github.com/google/go-cmp/cmp"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier"
	"github.com/holdfast-gitops/holdfast/internal/report"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

func TestAnAdoptionWritesTheFinalizerThenSuspendsThenWaits(t *testing.T) {
	s := newStage(t)
	s.wrote("first the finalizer", "finalizers")
	s.wrote("then the suspend", "suspend guarded", "status")
	if len(s.pass()) != 0 {
		t.Error("wrote something before Flux handled the suspend")
	}
	if status.IsTrue(s.trigger().Status.Conditions, v1alpha1.ConditionHeld) {
		t.Error("held before Flux handled the suspend")
	}
	s.fluxWrites(handlesToken)
	s.wrote("then it is held", "status")
	k := s.kustomization()
	if !k.Spec.Suspend || k.Annotations[v1alpha1.HeldByAnnotation] != "cluster/app-uid" {
		t.Errorf("suspend %v, annotations %v", k.Spec.Suspend, k.Annotations)
	}
}

func TestOneOperationWritesInThisOrder(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.wrote("recorded, then resumed", "status Requested", "resume guarded")
	s.fluxWrites(starts)
	s.wrote("suspended as soon as it started", "suspend guarded", "status Settling")
	s.fluxWrites(succeeds)
	if len(s.pass()) != 0 {
		t.Error("judged before the suspend was handled")
	}
	s.fluxWrites(handlesToken)
	s.wrote("judged, answered and reported", "status Succeeded", "event Applied")
	f := s.trigger()
	if h := f.Status.LastHandledRequest; h == nil || h.ID != "r1" || h.Outcome != v1alpha1.OutcomeSucceeded || h.Token != f.Status.Operation.Token {
		t.Errorf("answered %+v", h)
	}
	if f.Status.Request == nil || f.Status.Request.ID != "r1" {
		t.Errorf("the holder changed gitmirror's request to %+v", f.Status.Request)
	}
	if !s.kustomization().Spec.Suspend {
		t.Error("the applier stays resumed")
	}
}

func TestOnlyTheRecordAndTheResumeReadFromTheAPIServer(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.pass()
	s.live = 0
	s.fluxWrites(starts)
	s.wrote("suspended", "suspend guarded", "status Settling")
	s.fluxWrites(succeeds)
	s.fluxWrites(handlesToken)
	s.wrote("judged", "status Succeeded", "event Applied")
	s.request("r2")
	s.wrote("answered", "status Succeeded")
	if answer := s.trigger().Status.LastHandledRequest; s.live != 0 || answer.Outcome != v1alpha1.OutcomeCurrent {
		t.Errorf("%d live reads, answer %+v", s.live, answer)
	}
}

func TestACorrectionOfDriftWritesTheStatusTwiceAndReadsOnce(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	patch := client.RawPatch(types.MergePatchType, []byte(`{"status":{"request":{"orNewer":true,"reason":"Drift"}}}`))
	if err := s.store.Status().Patch(t.Context(), s.trigger(), patch); err != nil {
		t.Fatal(err)
	}
	s.live = 0
	s.wrote("recorded, then resumed", "status Requested", "resume guarded")
	s.fluxWrites(starts)
	s.wrote("suspended", "suspend guarded")
	s.fluxWrites(succeeds)
	s.wrote("not judged yet")
	s.fluxWrites(handlesToken)
	s.wrote("judged", "status Succeeded", "event Applied")
	const triggerKustomizationAndSource = 3
	if op := s.trigger().Status.Operation; s.live != triggerKustomizationAndSource || op.SuspendToken == "" || op.StartedAt == nil {
		t.Errorf("%d live reads, operation %+v", s.live, op)
	}
}

func TestBehindSinceIsWrittenLateAndHasTheFirstTime(t *testing.T) {
	s := newStage(t)
	s.hold()
	var g sourcev1.GitRepository
	if err := s.store.Get(t.Context(), client.ObjectKey{Namespace: "team", Name: "repo"}, &g); err != nil {
		t.Fatal(err)
	}
	g.Status.Artifact.Revision = "main@sha1:" + strings.Repeat("2", 40)
	if err := s.store.Status().Update(t.Context(), &g); err != nil {
		t.Fatal(err)
	}
	first := s.now
	s.wrote("not yet")
	s.now = s.now.Add(5 * time.Second)
	s.wrote("it lasts", "status")
	if since := s.trigger().Status.BehindSince; since == nil || !since.Time.Equal(first) {
		t.Errorf("behind since %v, want %s", since, first)
	}
}

func TestARunThatDoesNotStartIsReportedLater(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	res, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
	if err != nil || res.RequeueAfter > 3*time.Second {
		t.Fatalf("err %v, timer %s", err, res.RequeueAfter)
	}
	s.wrote("not yet")
	s.now = s.now.Add(res.RequeueAfter)
	s.wrote("reported", "status Running")
}

func TestATriggerAtRestSendsNoRequests(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.live = 0
	res, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
	if err != nil || res.RequeueAfter != 0 || s.live != 0 || len(s.pass()) != 0 {
		t.Errorf("err %v, timer %s, %d live reads, writes %v", err, res.RequeueAfter, s.live, s.writes)
	}
}

func TestNothingIsResumedWhenTheRecordCannotBeWritten(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.before = func(write string) error {
		if strings.HasPrefix(write, "status") {
			return errors.New("connection refused")
		}
		return nil
	}
	s.writes = nil
	if _, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err == nil || len(s.writes) != 0 {
		t.Errorf("err %v after %v", err, s.writes)
	}
	if !s.kustomization().Spec.Suspend {
		t.Error("resumed")
	}
}

func TestAResumeThatFindsTheKustomizationChangedDecidesAgain(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	changed := false
	s.before = func(write string) error {
		if strings.HasPrefix(write, "resume") && !changed { // a user runs flux reconcile between the read and the resume
			changed = true
			k := s.kustomization()
			k.Annotations[meta.ReconcileRequestAnnotation] = "by-hand"
			return s.store.Update(t.Context(), k)
		}
		return nil
	}
	s.pass()
	if k := s.kustomization(); !k.Spec.Suspend || k.Annotations[meta.ReconcileRequestAnnotation] != "by-hand" {
		t.Fatalf("resumed although the object had changed: suspend %v, token %s", k.Spec.Suspend, k.Annotations[meta.ReconcileRequestAnnotation])
	}
	s.fluxWrites(handlesToken)
	s.wrote("resumed for the same record once that is handled", "resume guarded")
	if k, op := s.kustomization(), s.trigger().Status.Operation; k.Annotations[meta.ReconcileRequestAnnotation] != op.Token {
		t.Errorf("resumed with %s, recorded %s", k.Annotations[meta.ReconcileRequestAnnotation], op.Token)
	}
}

func TestAStatusThatChangedSinceIsReadAgain(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	changed := false
	s.before = func(write string) error {
		if write == "status Requested" && !changed { // gitmirror writes another request at the same time
			changed = true
			s.request("r2")
		}
		return nil
	}
	s.pass()
	if op := s.trigger().Status.Operation; op == nil || op.RequestID != "r2" {
		t.Errorf("recorded %+v over a newer request", op)
	}
}

func TestNoOperationEndsWhileTheLeaderIsUnknown(t *testing.T) {
	s := newStage(t)
	s.flux.Leader = leads{unreadable: errors.New("the Lease cannot be read")}
	s.hold()
	s.request("r1")
	s.pass()
	s.fluxWrites(starts)
	s.wrote("suspended", "suspend guarded", "status Settling")
	s.fluxWrites(succeeds)
	s.fluxWrites(handlesToken)
	s.pass()
	if op := s.trigger().Status.Operation; op.Phase != v1alpha1.OperationSettling {
		t.Errorf("ended %s: %s", op.Phase, op.Message)
	}
	s.flux.Leader = leads{}
	s.r.Heartbeat = s.trigger().Status.Operation.Controller // this controller led all the time
	s.wrote("judged when the leader is known", "status Succeeded", "event Applied")
}

func TestAResumeByAnotherClientIsUndoneAndReportedOnce(t *testing.T) {
	s := newStage(t)
	s.hold()
	k := s.kustomization()
	k.Spec.Suspend = false
	s.suspendOwner = ownerOf("flux", metav1.ManagedFieldsOperationUpdate)
	if err := s.store.Update(t.Context(), k); err != nil {
		t.Fatal(err)
	}
	s.wrote("suspended again", "suspend guarded", "status Unresolved", "event ResumedElsewhere")
	s.fluxWrites(handlesToken)
	s.wrote("held again, and reported once", "status")
	var events eventsv1.EventList
	if err := s.store.List(t.Context(), &events); err != nil || len(events.Items) != 1 || !strings.Contains(events.Items[0].Note, "field manager flux") {
		t.Errorf("err %v, events %+v", err, events.Items)
	}
}

func TestAnInvalidSourceRefDoesNotPreventASuspend(t *testing.T) {
	for _, ref := range []kustomizev1.CrossNamespaceSourceReference{
		{Name: "../repo"},
		{Name: ""},
		{Name: strings.Repeat("r", 400)},
		{Name: "repo", Namespace: "team/../team"},
		{Name: "repo", Namespace: strings.Repeat("n", 64)},
	} {
		s := newStage(t)
		s.hold()
		k := s.kustomization()
		k.Spec.Suspend, ref.Kind = false, "GitRepository"
		k.Spec.SourceRef = ref
		s.suspendOwner = ownerOf("flux", metav1.ManagedFieldsOperationUpdate)
		if err := s.store.Update(t.Context(), k); err != nil {
			t.Fatal(err)
		}
		s.wrote("suspended again", "suspend guarded", "status Unresolved", "event ResumedElsewhere")
		if op := s.trigger().Status.Operation; len(op.SourceRef) > 317 {
			t.Errorf("the record names a source of %d bytes", len(op.SourceRef))
		}
		s.fluxWrites(handlesToken)
		s.pass()
		if err := s.store.Delete(t.Context(), s.trigger()); err != nil {
			t.Fatal(err)
		}
		s.missesGitmirror("status")
		s.wrote("handed back", "release guarded", "event Released", "status", "finalizers")
	}
}

func TestAResumeIsToldOnceWhateverBecomesOfTheStatusWrite(t *testing.T) {
	for name, hinder := range map[string]func(*stage) error{
		"gitmirror writes its part of the status first": func(s *stage) error { s.request("r1"); return nil },
		"the API server does not answer":                func(*stage) error { return errors.New("timeout") },
	} {
		s := newStage(t)
		s.hold()
		k := s.kustomization()
		k.Spec.Suspend = false
		s.suspendOwner = ownerOf("flux", metav1.ManagedFieldsOperationUpdate)
		if err := s.store.Update(t.Context(), k); err != nil {
			t.Fatal(err)
		}
		s.before = func(write string) error {
			if !strings.HasPrefix(write, "status") {
				return nil
			}
			s.before = nil
			return hinder(s)
		}
		_, _ = s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
		s.fluxWrites(succeeds)
		s.fluxWrites(handlesToken)
		s.now = s.now.Add(time.Second)
		s.pass()
		var events eventsv1.EventList
		if err := s.store.List(t.Context(), &events); err != nil {
			t.Fatal(err)
		}
		told := slices.DeleteFunc(events.Items, func(e eventsv1.Event) bool { return e.Reason != string(v1alpha1.ReasonResumedElsewhere) })
		if len(told) != 1 {
			t.Errorf("%s: %d Events %+v", name, len(told), told)
		}
	}
}

func TestAnOperationIsFollowedAfterTheTriggerLosesItsGitTarget(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.pass()
	f := s.trigger()
	f.Finalizers = nil // a user removes the finalizer, and then the GitTarget
	if err := s.store.Update(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	target := &v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "web"}}
	if err := s.store.Delete(t.Context(), target); err != nil {
		t.Fatal(err)
	}
	s.fluxWrites(starts)
	s.wrote("suspended", "suspend guarded", "status Settling")
	s.fluxWrites(succeeds)
	s.fluxWrites(handlesToken)
	s.wrote("judged", "status Succeeded", "event Applied")
	s.missesGitmirror("status Succeeded")
	s.awaitsFetch("status Succeeded")
	s.wrote("handed back", "fetch", "release guarded", "event Released", "status Succeeded", "status Succeeded")
	if k := s.kustomization(); k.Spec.Suspend || len(k.Annotations) != 0 {
		t.Errorf("suspend %v, annotations %v", k.Spec.Suspend, k.Annotations)
	}
}

func TestATriggerRecoversWhenItsApplierAppears(t *testing.T) {
	s := newStage(t)
	k := s.kustomization()
	if err := s.store.Delete(t.Context(), k); err != nil {
		t.Fatal(err)
	}
	res, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
	if err != nil || res.RequeueAfter != time.Minute {
		t.Errorf("err %v, next try after %s", err, res.RequeueAfter)
	}
	if c := status.Get(s.trigger().Status.Conditions, v1alpha1.ConditionStalled); c == nil || c.Reason != string(v1alpha1.ReasonApplierNotFound) {
		t.Errorf("Stalled is %+v", c)
	}
	k.ResourceVersion = ""
	if err := s.store.Create(t.Context(), k); err != nil {
		t.Fatal(err)
	}
	s.hold()
	if c := status.Get(s.trigger().Status.Conditions, v1alpha1.ConditionStalled); c != nil {
		t.Errorf("still Stalled: %+v", c)
	}
}

func TestStopSuspendsAResumedApplierOnce(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.pass()
	s.now = s.now.Add(3 * time.Second)
	s.wrote("the run does not start", "status Running")
	s.writes = nil
	for range 2 {
		if err := s.flux.Stop(t.Context(), s.r); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff([]string{"suspend"}, s.writes); diff != "" {
		t.Error(diff)
	}
	// The next process finds the record, sends a suspend with a token of its own, and judges.
	s.wrote("followed", "suspend guarded", "status Settling")
	s.fluxWrites(handlesToken)
	s.wrote("judged", "status Failed", "event ApplyFailed")
}

func TestAUserWhoResumesWhileTheHoldersResumeIsRefusedIsNamed(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.before = func(write string) error {
		if !strings.HasPrefix(write, "resume") {
			return nil
		}
		s.before = nil
		k := s.kustomization()
		k.Spec.Suspend = false
		k.Generation++
		s.suspendOwner = ownerOf("bob", metav1.ManagedFieldsOperationUpdate)
		if err := s.store.Update(t.Context(), k); err != nil {
			t.Fatal(err)
		}
		return apierrors.NewForbidden(schema.GroupResource{}, "app", nil)
	}
	if _, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err == nil {
		t.Error("no error although the server refused")
	}
	s.fluxWrites(starts)
	s.fluxWrites(succeeds)
	s.fluxWrites(handlesToken)
	s.wrote("taken back, and told of", "suspend guarded", "status Settling", "event ResumedElsewhere")
	if op := s.trigger().Status.Operation; !strings.Contains(op.By, "bob") {
		t.Errorf("resumed by %q", op.By)
	}
}

func TestMemoryForgetsADeletedTrigger(t *testing.T) {
	s := newStage(t)
	s.pass()
	s.pass() // suspended, and Flux has not handled it
	s.pass()
	if n := len(s.r.memory.waiting.running); n != 1 {
		t.Fatalf("%d waits in memory, want 1", n)
	}
	f := s.trigger()
	f.Finalizers = nil
	if err := errors.Join(s.store.Update(t.Context(), f), s.store.Delete(t.Context(), s.trigger())); err != nil {
		t.Fatal(err)
	}
	s.pass()
	if n := len(s.r.memory.waiting.running); n != 0 {
		t.Errorf("%d waits in memory, want none", n)
	}
}

func TestASuspendThatFluxDoesNotHandleIsSentAgain(t *testing.T) {
	s := newStage(t)
	s.pass()
	s.wrote("suspended", "suspend guarded", "status")
	s.wrote("waits")
	first := s.kustomization().Annotations[meta.ReconcileRequestAnnotation]
	s.now = s.now.Add(5*time.Minute - time.Second)
	s.wrote("waits")
	s.now = s.now.Add(time.Second)
	s.wrote("sent again", "suspend guarded")
	if again := s.kustomization().Annotations[meta.ReconcileRequestAnnotation]; again == first {
		t.Errorf("sent again with the same token %q", again)
	}
	s.now = s.now.Add(time.Minute)
	s.wrote("waits again")
	s.fluxWrites(handlesToken)
	s.wrote("held", "status")
}

func TestAHandBackRemovesSuspendAnnotationsAndFinalizers(t *testing.T) {
	s := newStage(t)
	s.hold()
	if err := s.store.Delete(t.Context(), s.trigger()); err != nil {
		t.Fatal(err)
	}
	s.missesGitmirror("status")
	s.awaitsFetch("status")
	s.wrote("handed back, then deleted", "fetch", "release guarded", "event Released", "status", "finalizers")
	k := s.kustomization()
	if k.Spec.Suspend || len(k.Annotations) != 0 {
		t.Errorf("suspend %v, annotations %v", k.Spec.Suspend, k.Annotations)
	}
	if err := s.store.Get(t.Context(), key, &v1alpha1.FluxTrigger{}); !apierrors.IsNotFound(err) {
		t.Errorf("the trigger still exists: %v", err)
	}
}

func TestACacheThatLagsStartsNoSecondOperation(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.stale = s.trigger() // with the request, without the answer
	s.pass()
	s.fluxWrites(starts)
	s.wrote("suspended at once", "suspend guarded", "status Settling")
	s.fluxWrites(succeeds)
	s.fluxWrites(handlesToken)
	s.live = 0
	if w := s.pass(); len(w) != 0 || s.live != 0 {
		t.Errorf("%d live reads and the writes %v, although the cache may still catch up", s.live, w)
	}
	s.now = s.now.Add(report.CacheCatchesUp)
	s.pass()
	if op := s.trigger().Status.Operation; op == nil || op.Phase != v1alpha1.OperationSucceeded {
		t.Fatalf("operation %+v", op)
	}
	s.now = s.now.Add(report.CacheCatchesUp)
	if w := s.pass(); len(w) != 0 {
		t.Errorf("wrote %v, based on the old cache", w)
	}
}

func TestASuspendThatIsOvertakenIsSentUnguardedInTheEnd(t *testing.T) {
	s := newStage(t)
	s.hold()
	s.request("r1")
	s.pass()
	s.fluxWrites(starts)
	s.before = func(write string) error { // kustomize-controller writes its status all the time
		if strings.HasPrefix(write, "suspend") {
			s.fluxWrites(func(k *kustomizev1.Kustomization) { k.Status.ObservedGeneration++ })
		}
		return nil
	}
	w := s.pass()
	if n := len(w) - 2; n < 2 || n >= blindAfter || slices.Index(w, "suspend") != n || w[n+1] != "status Settling" {
		t.Errorf("wrote %v", w)
	}
}

func TestAWriteThatAlwaysConflictsReturnsAnError(t *testing.T) {
	s := newStage(t)
	s.before = func(write string) error {
		if strings.HasPrefix(write, "suspend") {
			s.writes = append(s.writes, write)
			return applier.ErrMoved
		}
		return nil
	}
	s.pass()
	s.writes = nil
	if _, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); !errors.Is(err, applier.ErrMoved) || len(s.writes) >= maxPasses {
		t.Errorf("err %v after %d writes", err, len(s.writes))
	}
}
