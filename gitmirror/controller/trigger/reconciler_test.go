package trigger

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	testclock "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/controllertest"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// fakeMirror says what a test wants, and remembers what it was told.
type fakeMirror struct {
	run.Git
	controllertest.States
	pushed  []types.NamespacedName
	undone  []ledger.ResetField
	applied string // what Undone was told last

	changed   map[string][]object.Identity // by the commit since which
	unfetched *apply.Unfetched
	unapplied bool // a pushed edit is not applied
	onlyEdits bool // no push came since the applied commit
	untouched bool // all commits have the same files
}

func (m *fakeMirror) Changed(c run.Comparison) ([]object.Identity, error) {
	return m.changed[c.From], nil
}

func (m *fakeMirror) Commits(types.NamespacedName) history.Commits { return m }

func (m *fakeMirror) Unfetched(types.NamespacedName) *apply.Unfetched { return m.unfetched }

func (m *fakeMirror) Includes(string, string) bool { return !m.unapplied }

func (m *fakeMirror) AreEdits(run.Range) bool { return m.onlyEdits }

func (m *fakeMirror) Pushed(run.Range, object.Identity) ([]object.Change, error) { return nil, nil }

func (m *fakeMirror) Ran(types.NamespacedName, ledger.Run) {}

func (*fakeMirror) Claimable(context.Context, []types.NamespacedName) run.Claimable { return nil }

func (*fakeMirror) IgnoredByAnnotation([]types.NamespacedName) []v1alpha1.IgnoredFields { return nil }

func (*fakeMirror) EndUnclaimable(types.NamespacedName, run.Unclaimable) {}

func (m *fakeMirror) HandOver(_ types.NamespacedName, objects []v1alpha1.HandedObject) []v1alpha1.HandedObject {
	return objects
}

func (m *fakeMirror) Releases(context.Context, types.NamespacedName, []v1alpha1.ObjectReference) []v1alpha1.EditedObject {
	return nil
}

func (m *fakeMirror) Same(string, string) bool { return m.untouched }

func (m *fakeMirror) KSOPSDigest(string, string) (string, error) { return "", nil }

func (m *fakeMirror) HasOpenRange(string) bool { return false }

func (m *fakeMirror) Parent(string) string { return "" }

func (m *fakeMirror) HasPush(string, string) bool { return false }

func (m *fakeMirror) EndsWithEdit(string, string) bool { return false }

func (m *fakeMirror) Edited([]types.NamespacedName, string, string) ([]object.Identity, bool) {
	return nil, false
}

func (m *fakeMirror) HasEdits(name types.NamespacedName) bool { return m.States[name.Name].Busy }

func (m *fakeMirror) Undone(_ types.NamespacedName, applied string, _ time.Time) []ledger.ResetField {
	m.applied = applied
	return m.undone
}

func (m *fakeMirror) Push(name types.NamespacedName) { m.pushed = append(m.pushed, name) }

// asked is a trigger that holds its applier, the target and provider that bind it, and the reconciler that asks it.
type asked struct {
	*testing.T
	client client.Client
	sent   []map[string]any
	mirror *fakeMirror
	clock  *testclock.FakePassiveClock
	r      *Reconciler
	lease  *apply.Lease
	ids    int
}

func ask(t *testing.T, more ...client.Object) *asked {
	t.Helper()
	a := &asked{T: t, clock: testclock.NewFakePassiveClock(controllertest.Noon), mirror: &fakeMirror{States: map[string]core.Report{
		"web": {Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Hour)}},
	}}}
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), eventsv1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	trigger := &v1alpha1.FluxTrigger{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "t1"},
		Spec: v1alpha1.FluxTriggerSpec{TriggerSpec: v1alpha1.TriggerSpec{
			QuietPeriod: &metav1.Duration{Duration: 30 * time.Second}, MaxWait: &metav1.Duration{Duration: 5 * time.Minute},
		}},
		Status: v1alpha1.TriggerStatus{
			Source:     &v1alpha1.TriggerSource{URL: "https://git.example/shop", Branch: "main", Path: "apps"},
			Conditions: []metav1.Condition{{Type: string(v1alpha1.ConditionHeld), Status: metav1.ConditionTrue, Reason: "Suspended"}},
		},
	}
	provider := &v1alpha1.GitProvider{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "repo"}, Spec: v1alpha1.GitProviderSpec{URL: "https://git.example/shop.git"},
		Status: v1alpha1.GitProviderStatus{AcceptedURL: "https://git.example/shop.git"}}
	a.client = controllertest.WithIndexes(scheme).WithObjects(append(more, trigger, provider, controllertest.Target("web", "repo"))...).
		WithStatusSubresource(trigger, provider).WithInterceptorFuncs(interceptor.Funcs{
		SubResourceApply: func(ctx context.Context, c client.Client, sub string, ac runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			body, err := runtime.DefaultUnstructuredConverter.ToUnstructured(ac)
			if err != nil {
				return err
			}
			a.sent = append(a.sent, body)
			return merge(ctx, c, body)
		},
	}).Build()
	a.restart()
	return a
}

// restart makes a new reconciler, which remembers nothing.
func (a *asked) restart() {
	a.r = &Reconciler{
		New:    func() v1alpha1.Trigger { return &v1alpha1.FluxTrigger{} },
		Client: a.client, Mirror: a.mirror, Clock: a.clock, Requests: NewRequestCounter(), Skips: NewSkipWriter(a.client),
		Lease: func(string) *apply.Lease { return a.lease },
		NewID: func() string {
			a.ids++
			return fmt.Sprint("id-", a.ids)
		},
	}
}

// merge does for a trigger's status what the API server does, which merges conditions by their type; the fake one does not.
func merge(ctx context.Context, c client.Client, body map[string]any) error {
	var sent, there v1alpha1.FluxTrigger
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(body, &sent); err != nil {
		return err
	}
	if err := c.Get(ctx, client.ObjectKeyFromObject(&sent), &there); err != nil {
		return err
	}
	if sent.ResourceVersion != there.ResourceVersion || sent.UID != there.UID {
		return apierrors.NewConflict(v1alpha1.GroupVersion.WithResource("fluxtriggers").GroupResource(), sent.Name, errors.New("it changed"))
	}
	there.Status.Request, there.Status.RepairPending = sent.Status.Request, sent.Status.RepairPending
	there.Status.Obstacle = sent.Status.Obstacle
	for _, next := range sent.Status.Conditions {
		if old := status.Get(there.Status.Conditions, v1alpha1.ConditionType(next.Type)); old != nil {
			*old = next
		} else {
			there.Status.Conditions = append(there.Status.Conditions, next)
		}
	}
	return c.Status().Update(ctx, &there)
}

// pass reconciles once and returns the trigger as it is then.
func (a *asked) pass() (*v1alpha1.FluxTrigger, ctrl.Result) {
	a.Helper()
	res, err := a.r.Reconcile(a.Context(), ctrl.Request{NamespacedName: controllertest.Shop})
	if err != nil {
		a.Fatal(err)
	}
	return a.trigger(), res
}

func (a *asked) trigger() *v1alpha1.FluxTrigger {
	a.Helper()
	t := &v1alpha1.FluxTrigger{}
	if err := a.client.Get(a.Context(), controllertest.Shop, t); err != nil {
		a.Fatal(err)
	}
	return t
}

// answer is the holder's answer to the newest request.
func (a *asked) answer(o v1alpha1.RequestOutcome) {
	a.Helper()
	t := a.trigger()
	t.Status.LastHandledRequest = &v1alpha1.HandledRequest{ID: t.Status.Request.ID, Outcome: o}
	if err := a.client.Status().Update(a.Context(), t); err != nil {
		a.Fatal(err)
	}
}

func TestARequestIsAllThatIsWrittenOnATriggerAndOnlyOnTheOneThatWasRead(t *testing.T) {
	a := ask(t)
	read := a.trigger()
	a.pass()
	want := []map[string]any{{
		"apiVersion": "holdfast.dev/v1alpha1", "kind": "FluxTrigger",
		"metadata": map[string]any{"namespace": "shop", "name": "web", "uid": "t1", "resourceVersion": read.ResourceVersion},
		"status": map[string]any{"request": map[string]any{
			"id": "id-1", "orNewer": true, "reason": "CatchUp", "commit": "c1", "revision": "main@sha1:c1", "requestedAt": "2030-01-02T12:00:00Z",
		}},
	}}
	if diff := cmp.Diff(want, a.sent); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if _, res := a.pass(); len(a.sent) != 1 || res.RequeueAfter != 30*time.Second {
		t.Errorf("%d writes, then %+v", len(a.sent), res)
	}
}

func TestARequestThatNobodyAnswersIsAMissingHolder(t *testing.T) {
	a := ask(t)
	a.pass()
	a.pass()
	a.clock.SetTime(a.clock.Now().Add(30 * time.Second))
	f, _ := a.pass()
	c := status.Get(f.Status.Conditions, v1alpha1.ConditionHolderAvailable)
	if c == nil || c.Status != metav1.ConditionFalse || c.Reason != string(v1alpha1.ReasonHolderMissing) {
		t.Fatalf("HolderAvailable is %+v", c)
	}
	if f.Status.Request == nil || !status.IsTrue(f.Status.Conditions, v1alpha1.ConditionHeld) {
		t.Errorf("the request or the holder's own condition went with the write: %+v", f.Status)
	}
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c2", MovedAt: controllertest.Noon.Add(-time.Hour)}}
	if f, _ = a.pass(); f.Status.Request.Commit != "c1" {
		t.Errorf("asked for %s without a holder", f.Status.Request.Commit)
	}
	a.restart()
	if f, _ = a.pass(); f.Status.Request.Commit != "c1" {
		t.Errorf("asked for %s without a holder after a restart", f.Status.Request.Commit)
	}
	a.answer(v1alpha1.OutcomeStale)
	f, _ = a.pass()
	if !status.IsTrue(f.Status.Conditions, v1alpha1.ConditionHolderAvailable) || f.Status.Request.Commit != "c2" {
		t.Errorf("with an answer there is a holder to ask: %+v, request %+v", f.Status.Conditions, f.Status.Request)
	}
}

func TestALeaseThatIsNotRenewedIsAMissingHolder(t *testing.T) {
	a := ask(t)
	f := a.trigger()
	f.Status.Holder = "flux-system/holdfast-holder-kc-0"
	if err := a.client.Status().Update(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	a.lease = &apply.Lease{Present: true, Renewed: true, Since: controllertest.Noon.Add(-30 * time.Second), Lasts: 30 * time.Second}
	if f, _ = a.pass(); status.HolderMissing(f.Status.Conditions) == nil || f.Status.Request != nil {
		t.Errorf("asked for %+v of %+v", f.Status.Request, f.Status.Conditions)
	}
	a.lease.Since = controllertest.Noon
	f, res := a.pass()
	if !status.IsTrue(f.Status.Conditions, v1alpha1.ConditionHolderAvailable) || f.Status.Request == nil || res.RequeueAfter != 30*time.Second {
		t.Errorf("renewed: asked for %+v of %+v, then %+v", f.Status.Request, f.Status.Conditions, res)
	}
}

func TestNothingIsAskedForWhile(t *testing.T) {
	for says, state := range map[string]core.Report{
		"an edit waits":             {Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Hour), Queue: core.Queue{Busy: true}}},
		"a stream does not run":     {Blind: true, Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Hour)}},
		"the tip is not known":      {Branch: core.Branch{MovedAt: controllertest.Noon.Add(-time.Hour)}},
		"the branch has just moved": {Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Second)}},
	} {
		t.Run(says, func(t *testing.T) {
			a := ask(t)
			a.mirror.States["web"] = state
			f, res := a.pass()
			if f.Status.Request != nil {
				t.Errorf("asked for %+v", f.Status.Request)
			}
			if quiet := 29 * time.Second; says == "the branch has just moved" && res.RequeueAfter != quiet {
				t.Errorf("it comes back after %v, want %v", res.RequeueAfter, quiet)
			}
		})
	}
}

func TestNothingIsAskedForWhileATriggerOrItsSourceIsSuspended(t *testing.T) {
	a := ask(t)
	for _, reason := range []v1alpha1.Reason{v1alpha1.ReasonTriggerSuspended, v1alpha1.ReasonSourceSuspended, v1alpha1.ReasonBlockedByWindow, v1alpha1.ReasonSuspended} {
		f := a.trigger()
		status.Get(f.Status.Conditions, v1alpha1.ConditionHeld).Reason = string(reason)
		if err := a.client.Status().Update(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		if f, _ = a.pass(); (f.Status.Request != nil) != (reason == v1alpha1.ReasonSuspended) {
			t.Errorf("%s: asked for %+v", reason, f.Status.Request)
		}
	}
}

func TestOnlyTargetsThatWriteWhatTheApplierFetchesCount(t *testing.T) {
	other := &v1alpha1.GitProvider{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "other"}, Spec: v1alpha1.GitProviderSpec{URL: "https://git.example/other"}}
	a := ask(t, other, controllertest.Target("zz", "other"))
	a.mirror.States["zz"] = core.Report{Branch: core.Branch{Tip: "zz", MovedAt: controllertest.Noon, Queue: core.Queue{Busy: true}}}
	if f, _ := a.pass(); f.Status.Request == nil || f.Status.Request.Commit != "c1" {
		t.Errorf("asked for %+v", f.Status.Request)
	}
}

// The holder's deadline runs beside EditsUnseen (sidecar/flux/deadline_test.go). Other obstacles would stop it.
func TestASuccessorThatWaitsForTheOldRecordsLeavesAPushToTheDeadline(t *testing.T) {
	old := controllertest.Target("old", "repo")
	old.Spec.Path = "before"
	a := ask(t, old)
	waiting := core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Hour), Queue: core.Queue{Busy: true}}
	suspended := waiting
	suspended.Suspended = true
	a.mirror.States["old"] = core.Report{Branch: suspended, SourceMismatch: true}
	a.mirror.States["web"] = core.Report{Branch: waiting, Blind: true, TakesOver: "old"}
	a.pass()
	a.clock.SetTime(controllertest.Noon.Add(time.Hour))
	if f, _ := a.pass(); f.Status.Request != nil || f.Status.Obstacle == nil || f.Status.Obstacle.Reason != v1alpha1.ReasonEditsUnseen {
		t.Errorf("the request is %+v, and the obstacle %+v", f.Status.Request, f.Status.Obstacle)
	}
}

func TestOneBusyTargetOfSeveralIsEnough(t *testing.T) {
	a := ask(t, controllertest.Target("zz", "repo"))
	a.mirror.States["zz"] = core.Report{Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Hour), Queue: core.Queue{Busy: true}}}
	if f, _ := a.pass(); f.Status.Request != nil {
		t.Errorf("asked for %+v", f.Status.Request)
	}
}

func TestAnEditOfAnotherTeamInHandCountsOnlyIfTheApplyCouldUndoIt(t *testing.T) {
	for _, row := range []struct {
		says   string
		change func(*v1alpha1.GitTarget, *v1alpha1.GitProvider)
		waits  bool
	}{
		{"it is in the folder that is applied", func(*v1alpha1.GitTarget, *v1alpha1.GitProvider) {}, true},
		{"it is below it", func(g *v1alpha1.GitTarget, _ *v1alpha1.GitProvider) { g.Spec.Path = "apps/b" }, true},
		{"it is somewhere above it", func(g *v1alpha1.GitTarget, _ *v1alpha1.GitProvider) { g.Spec.Path = "." }, true},
		{"another folder", func(g *v1alpha1.GitTarget, _ *v1alpha1.GitProvider) { g.Spec.Path = "apps2" }, false},
		{"another branch", func(g *v1alpha1.GitTarget, _ *v1alpha1.GitProvider) { g.Spec.Branch = "dev" }, false},
		{"another repository", func(_ *v1alpha1.GitTarget, p *v1alpha1.GitProvider) {
			p.Spec.URL = "https://git.example/bank"
			p.Status.AcceptedURL = p.Spec.URL
		}, false},
		{"credentials that were refused", func(_ *v1alpha1.GitTarget, p *v1alpha1.GitProvider) { p.Status.AcceptedURL = "" }, false},
	} {
		t.Run(row.says, func(t *testing.T) {
			g := controllertest.Target("bank", "repo")
			g.Namespace, g.Spec.ApplyTriggerRef = "bank", nil
			p := &v1alpha1.GitProvider{ObjectMeta: metav1.ObjectMeta{Namespace: "bank", Name: "repo"}, Spec: v1alpha1.GitProviderSpec{URL: "https://git.example/shop"}}
			p.Status.AcceptedURL = p.Spec.URL
			row.change(g, p)
			a := ask(t, g, p)
			a.mirror.States["bank"] = core.Report{Branch: core.Branch{Tip: "c0", Queue: core.Queue{Busy: true}}}
			f, _ := a.pass()
			if waits := f.Status.Request == nil; waits != row.waits {
				t.Errorf("waits: %t, want %t", waits, row.waits)
			}
			if r := f.Status.Request; r != nil && r.Commit != "c1" {
				t.Errorf("asked for %s, which the trigger's own target does not know", r.Commit)
			}
		})
	}
}

func TestALateApplyHasTheEditsPushedAndNamesThoseThatAreNot(t *testing.T) {
	a := ask(t)
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c1", Queue: core.Queue{Busy: true}},
		Unpushed: []v1alpha1.WaitingEdit{{Object: v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "shop", Name: "limits"}, State: v1alpha1.EditWaiting}}}
	if f, res := a.pass(); f.Status.Request != nil || len(a.mirror.pushed) != 0 || res.RequeueAfter != 5*time.Minute {
		t.Fatalf("request %+v, pushed %v, again after %v", f.Status.Request, a.mirror.pushed, res.RequeueAfter)
	}
	a.clock.SetTime(controllertest.Noon.Add(5 * time.Minute))
	if f, _ := a.pass(); f.Status.Request != nil || !slices.Equal(a.mirror.pushed, []types.NamespacedName{controllertest.Shop}) {
		t.Fatalf("request %+v, pushed %v", f.Status.Request, a.mirror.pushed)
	}
	a.clock.SetTime(controllertest.Noon.Add(5*time.Minute + 10*time.Second))
	if f, _ := a.pass(); f.Status.Request == nil {
		t.Fatal("not asked for")
	}
	var events eventsv1.EventList
	if err := a.client.List(t.Context(), &events); err != nil || len(events.Items) != 1 {
		t.Fatalf("%d Events: %v", len(events.Items), err)
	}
	if e := events.Items[0]; e.Reason != string(v1alpha1.ReasonEditsNotPushed) || !strings.Contains(e.Note, "ConfigMap shop/limits") || e.Regarding.Kind != "FluxTrigger" {
		t.Errorf("told %+v", e)
	}
}

func TestAnEditThatAnApplyHasUndoneIsAppliedAtOnce(t *testing.T) {
	a := ask(t)
	f := a.trigger()
	f.Status.Operation = &v1alpha1.Operation{Phase: v1alpha1.OperationSucceeded, Commit: "c0", AppliedRevision: "main@sha1:c00"}
	if err := a.client.Status().Update(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	web := object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Namespace: "shop", Name: "web"}
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon, Queue: core.Queue{Busy: true}}}
	a.mirror.undone = []ledger.ResetField{{Object: web, Field: "spec.replicas", State: v1alpha1.EditWaiting, Since: controllertest.Noon}}
	if f, _ = a.pass(); f.Status.Request != nil || !f.Status.RepairPending || len(a.mirror.pushed) != 1 || a.mirror.applied != "c00" {
		t.Fatalf("in hand: %+v, pushed %v, applied %s", f.Status, a.mirror.pushed, a.mirror.applied)
	}
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c2", MovedAt: controllertest.Noon}}
	a.mirror.undone[0].State, a.mirror.undone[0].New = v1alpha1.EditOvertaken, true
	if f, _ = a.pass(); f.Status.Request == nil || f.Status.Request.Reason != v1alpha1.ApplyRepair || f.Status.Request.Commit != "c2" || !f.Status.RepairPending {
		t.Fatalf("pushed: %+v", f.Status)
	}
	a.mirror.undone[0].State = v1alpha1.EditOverridden
	if f, _ = a.pass(); f.Status.RepairPending {
		t.Error("what the Kustomization overrides is to be repaired")
	}
	var events eventsv1.EventList
	if err := a.client.List(t.Context(), &events); err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, e := range events.Items {
		if strings.Contains(e.Note, "apps/Deployment shop/web (spec.replicas)") {
			got[e.Reason] = e.Regarding.Kind
		}
	}
	if diff := cmp.Diff(map[string]string{"EditOvertaken": "FluxTrigger", "EditOverridden": "GitTarget"}, got); diff != "" {
		t.Errorf("Events (-want +got)\n%s", diff)
	}
}

func TestTheCommandThatDeletesAnObjectNamesANamespaceOnlyIfItHasOne(t *testing.T) {
	for want, id := range map[string]object.Identity{
		"kubectl delete configmap web -n shop":                     {Kind: "ConfigMap", Namespace: "shop", Name: "web"},
		"kubectl delete clusterrole.rbac.authorization.k8s.io web": {Group: "rbac.authorization.k8s.io", Kind: "ClusterRole", Name: "web"},
	} {
		a := ask(t)
		a.mirror.undone = []ledger.ResetField{{Object: id, Field: ledger.Deleted, State: v1alpha1.EditOverridden, New: true}}
		a.pass()
		var events eventsv1.EventList
		if err := a.client.List(t.Context(), &events); err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(events.Items, func(e eventsv1.Event) bool { return strings.HasSuffix(e.Note, want) }) {
			t.Errorf("no Event ends in %q: %v", want, events.Items)
		}
	}
}

func TestAFailedApplyIsAskedForAgainMoreAndMoreSlowly(t *testing.T) {
	a := ask(t)
	f, _ := a.pass()
	for _, wait := range []time.Duration{15 * time.Second, 30 * time.Second, time.Minute} {
		a.answer(v1alpha1.OutcomeFailed)
		id := f.Status.Request.ID
		for range 3 { // however often Reconcile runs
			var res ctrl.Result
			if f, res = a.pass(); f.Status.Request.ID != id || res.RequeueAfter != wait {
				t.Fatalf("request %s, again after %v, want %s after %v", f.Status.Request.ID, res.RequeueAfter, id, wait)
			}
		}
		a.clock.SetTime(a.clock.Now().Add(wait))
		if f, _ = a.pass(); f.Status.Request.ID == id {
			t.Fatalf("not asked again after %v", wait)
		}
	}
}

func TestAfterARestartTheTipThatWasAppliedIsNotAskedForAgain(t *testing.T) {
	a := ask(t)
	a.pass()
	a.answer(v1alpha1.OutcomeSucceeded)
	a.restart()
	if f, res := a.pass(); f.Status.Request.ID != "id-1" || res.RequeueAfter != 0 {
		t.Errorf("request %+v, %+v", f.Status.Request, res)
	}
}

func TestSomebodyElsesPushIsTheReason(t *testing.T) {
	a := ask(t)
	a.pass()
	a.answer(v1alpha1.OutcomeSucceeded)
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c2", ForeignMoves: 1, MovedAt: controllertest.Noon.Add(-time.Hour)}}
	if f, _ := a.pass(); f.Status.Request.Reason != v1alpha1.ApplyForeignCommit {
		t.Errorf("asked because of %s", f.Status.Request.Reason)
	}
	a.answer(v1alpha1.OutcomeSucceeded)
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c3", ForeignMoves: 1, MovedAt: controllertest.Noon.Add(-time.Hour)}}
	if f, _ := a.pass(); f.Status.Request.Reason != v1alpha1.ApplyPublish {
		t.Errorf("asked because of %s", f.Status.Request.Reason)
	}
}

func TestALostRaceIsDecidedAnew(t *testing.T) {
	a := ask(t)
	stale := a.trigger()
	moved := a.trigger()
	moved.Labels = map[string]string{"moved": "on"}
	if err := a.client.Update(t.Context(), moved); err != nil {
		t.Fatal(err)
	}
	a.r.Client = staleReader{a.client, stale}
	f, res := a.pass()
	if f.Status.Request != nil || res.RequeueAfter == 0 {
		t.Errorf("request %+v, %+v", f.Status.Request, res)
	}
	a.r.Client = a.client
	if f, _ = a.pass(); f.Status.Request == nil {
		t.Error("not asked in the next pass")
	}
}

func TestATriggerThatIsGoneIsForgotten(t *testing.T) {
	a := ask(t)
	a.pass()
	if err := a.client.Delete(t.Context(), a.trigger()); err != nil {
		t.Fatal(err)
	}
	if _, err := a.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: controllertest.Shop}); err != nil {
		t.Fatal(err)
	}
	if len(a.r.memory) != 0 {
		t.Errorf("%d triggers remembered", len(a.r.memory))
	}
}

// staleReader is a client whose cache lags behind with one trigger.
type staleReader struct {
	client.Client
	trigger *v1alpha1.FluxTrigger
}

func (s staleReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	f, ok := obj.(*v1alpha1.FluxTrigger)
	if !ok {
		return s.Client.Get(ctx, key, obj, opts...)
	}
	if key != client.ObjectKeyFromObject(s.trigger) {
		return errors.New("another trigger")
	}
	s.trigger.DeepCopyInto(f)
	return nil
}

func TestARefusedEditIsPutBackWhereItsTargetSaysSo(t *testing.T) {
	for policy, want := range map[v1alpha1.RefusalPolicy]v1alpha1.ApplyReason{
		v1alpha1.RefusalReport: v1alpha1.ApplyCatchUp, v1alpha1.RefusalReapply: v1alpha1.ApplyRefusal,
	} {
		a := ask(t)
		a.pass()
		a.answer(v1alpha1.OutcomeSucceeded)
		var g v1alpha1.GitTarget
		if err := a.client.Get(t.Context(), controllertest.Shop, &g); err != nil {
			t.Fatal(err)
		}
		g.Spec.OnRefusal = policy
		if err := a.client.Update(t.Context(), &g); err != nil {
			t.Fatal(err)
		}
		a.mirror.States["web"] = core.Report{Unwanted: []ledger.Record{{State: v1alpha1.EditRefused, Since: controllertest.Noon}}, Branch: core.Branch{Tip: "c1"}}
		a.pass()
		a.answer(v1alpha1.OutcomeSucceeded)
		if f, _ := a.pass(); f.Status.Request.Reason != want {
			t.Errorf("%s: the newest request is %+v", policy, f.Status.Request)
		}
	}
}

func TestAPendingRepairSurvivesARestart(t *testing.T) {
	a := ask(t)
	applied := func(commit string) {
		f := a.trigger()
		f.Status.RepairPending = true
		f.Status.Operation = &v1alpha1.Operation{Phase: v1alpha1.OperationSucceeded, Commit: commit, AppliedRevision: "main@sha1:" + commit}
		if err := a.client.Status().Update(t.Context(), f); err != nil {
			t.Fatal(err)
		}
	}
	applied("c1")
	a.mirror.States["web"] = core.Report{Blind: true}
	if f, _ := a.pass(); f.Status.Request != nil || !f.Status.RepairPending {
		t.Fatalf("before the first fetch: %+v", f.Status)
	}
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c2", MovedAt: controllertest.Noon}}
	if f, _ := a.pass(); f.Status.Request == nil || f.Status.Request.Reason != v1alpha1.ApplyRepair {
		t.Fatalf("within the quiet period: %+v", f.Status)
	}
	applied("c2")
	a.answer(v1alpha1.OutcomeSucceeded)
	if f, _ := a.pass(); f.Status.RepairPending {
		t.Errorf("after the apply: %+v", f.Status)
	}
}

func TestAClusterThatHasGoneBackIsRepairedOnce(t *testing.T) {
	a := ask(t)
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Hour)}}
	a.pass()
	a.clock.SetTime(controllertest.Noon.Add(time.Hour))
	a.pass()
	a.answer(v1alpha1.OutcomeSucceeded)

	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: "c1", MovedAt: controllertest.Noon.Add(-time.Hour)}, RewoundAt: a.clock.Now()}
	f, _ := a.pass()
	repair := f.Status.Request
	if repair == nil || repair.Reason != v1alpha1.ApplyRepair {
		t.Fatalf("the request is %+v", repair)
	}
	a.answer(v1alpha1.OutcomeSucceeded)
	if f, _ = a.pass(); f.Status.Request.ID != repair.ID {
		t.Errorf("another request follows: %+v", f.Status.Request)
	}
}
