package trigger

import (
	"testing"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/controllertest"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
)

var repo = client.ObjectKey{Namespace: "shop", Name: "repo"}

// bystander returns a trigger that has applied c1, and whose files no later commit changes. neighbours are other GitTargets.
func bystander(t *testing.T, neighbours ...client.Object) *asked {
	a := ask(t, neighbours...)
	a.pass()
	a.answer(v1alpha1.OutcomeSucceeded)
	f := a.trigger()
	f.Spec.OnPush = v1alpha1.OnPushRunIfTouched
	if err := a.client.Update(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	f.Status.Source.HandsOver, f.Status.AtRest = true, &v1alpha1.Rest{Commit: "c1"}
	if err := a.client.Status().Update(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	a.mirror.untouched, a.mirror.onlyEdits = true, true
	a.pass()
	a.sent = nil
	return a
}

func neighbour() client.Object {
	target := controllertest.Target("blog", "repo")
	target.Spec.Path, target.Spec.ApplyTriggerRef.Name = "blog", "blog"
	return target
}

// pushed moves the branch, and reconciles until the delay of the push is over.
func (a *asked) pushed(commit string) ctrl.Result {
	moves := a.mirror.States["web"].ForeignMoves + 1
	a.mirror.States["web"] = core.Report{Branch: core.Branch{Tip: commit, MovedAt: a.clock.Now(), ForeignMoves: moves}}
	_, res := a.pass()
	return a.passAfter(res.RequeueAfter)
}

func (a *asked) passAfter(wait time.Duration) ctrl.Result {
	a.clock.SetTime(a.clock.Now().Add(wait))
	_, res := a.pass()
	return res
}

// writeSkips lets the SkipWriter write, and returns the commits in the list.
func (a *asked) writeSkips() (commits string) {
	a.Helper()
	<-a.r.Skips.wakes
	if _, err := a.r.Skips.Reconcile(a.Context(), ctrl.Request{NamespacedName: repo}); err != nil {
		a.Fatal(err)
	}
	for _, skip := range a.provider().Status.Skips {
		commits += skip.Commit
	}
	return commits
}

func (a *asked) provider() *v1alpha1.GitProvider {
	a.Helper()
	provider := &v1alpha1.GitProvider{}
	if err := a.client.Get(a.Context(), repo, provider); err != nil {
		a.Fatal(err)
	}
	return provider
}

func TestAnUntouchedTriggerIsListedAndNotWritten(t *testing.T) {
	a := bystander(t, neighbour())
	for _, commit := range []string{"c2", "c3"} {
		res := a.pushed(commit)
		if listed := a.writeSkips(); listed != commit {
			t.Fatalf("the list has %q, want %s", listed, commit)
		}
		if res = a.passAfter(res.RequeueAfter); res.RequeueAfter != 0 {
			t.Errorf("after the list for %s, gitmirror waits for %s", commit, res.RequeueAfter)
		}
	}
	a.restart()
	a.passAfter(time.Hour)
	if len(a.sent) > 0 || len(a.r.Skips.collected) > 0 {
		t.Errorf("gitmirror has written %v, and collected %v", a.sent, a.r.Skips.collected)
	}
}

func TestATriggerGetsItsOwnRequestIfTheListDoesNotArrive(t *testing.T) {
	a := bystander(t, neighbour())
	res := a.pushed("c2")
	a.passAfter(res.RequeueAfter - time.Millisecond)
	if len(a.sent) > 0 {
		t.Fatalf("gitmirror has not waited for the list: %v", a.sent)
	}
	a.passAfter(a.passAfter(time.Millisecond).RequeueAfter)
	if request := a.trigger().Status.Request; request.Commit != "c2" || !request.NoRun {
		t.Fatalf("the request is %+v", request)
	}
	if late := a.writeSkips(); late != "" {
		t.Errorf("the late list has %s", late)
	}

	a.answer(v1alpha1.OutcomeCurrent)
	a.pushed("c3")
	if listed := a.writeSkips(); listed != "c3" {
		t.Errorf("after the next push, the list has %q", listed)
	}
}

func TestAPushThatTouchesAListedTriggerIsAskedFor(t *testing.T) {
	a := bystander(t, neighbour())
	a.pushed("c2")
	a.mirror.untouched, a.mirror.onlyEdits = false, false
	a.pushed("c3")
	a.writeSkips()
	a.passAfter(time.Minute)
	if request := a.trigger().Status.Request; request.Commit != "c3" || request.NoRun {
		t.Errorf("the request is %+v", request)
	}
}

func TestAnAppThatIsAloneOnItsBranchGetsItsOwnRequest(t *testing.T) {
	a := bystander(t)
	a.pushed("c2")
	if request := a.trigger().Status.Request; request.Commit != "c2" || !request.NoRun {
		t.Errorf("the request is %+v", request)
	}
}
