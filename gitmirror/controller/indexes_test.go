package controller_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/holdfast-gitops/holdfast/gitmirror/controller"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/controllertest"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

func TestTheIndexesFindWhatAScanFinds(t *testing.T) {
	var targets []*v1alpha1.GitTarget
	var all []v1alpha1.Trigger
	var objects []client.Object
	for i, folder := range []string{"", ".", "apps", "./apps/", "apps/web", "apps/web/eu", "apps2", "/apps", "../apps", "db"} {
		name := metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint("n", i)}
		g := &v1alpha1.GitTarget{ObjectMeta: name, Spec: v1alpha1.GitTargetSpec{Branch: "main", Path: folder}}
		g.Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Kind: "FluxTrigger", Name: fmt.Sprint("n", i%4*3)}
		status := v1alpha1.TriggerStatus{Source: &v1alpha1.TriggerSource{Branch: "main", Path: folder}}
		var trigger v1alpha1.Trigger = &v1alpha1.FluxTrigger{ObjectMeta: name, Status: status}
		switch i {
		case 3:
			status.Source.Paths = []string{folder, "apps2"}
			trigger = &v1alpha1.ArgoCDTrigger{ObjectMeta: name, Status: status}
		case 5:
			g.Spec.ApplyTriggerRef = nil
		case 6:
			trigger = &v1alpha1.FluxTrigger{ObjectMeta: name}
		case 9:
			g.Spec.Branch = "other"
		}
		targets, all, objects = append(targets, g), append(all, trigger), append(objects, g, trigger)
	}
	c := controllertest.Holding(t, objects...)
	for _, trigger := range all {
		want := slices.DeleteFunc(slices.Clone(targets), func(g *v1alpha1.GitTarget) bool {
			return !binding.Names(g, trigger) && !controller.SharesFolder(trigger, g)
		})
		got, err := controller.TargetsNear(t.Context(), c, trigger)
		if diff := cmp.Diff(namesIn(want), namesIn(got)); err != nil || diff != "" {
			t.Errorf("GitTargets of trigger %s: %v; -want +got:\n%s", trigger.GetName(), err, diff)
		}
	}
	for _, g := range targets {
		want := slices.DeleteFunc(slices.Clone(all), func(trigger v1alpha1.Trigger) bool { return !controller.SharesFolder(trigger, g) })
		got, err := controller.TriggersSharing(t.Context(), c, g)
		if diff := cmp.Diff(namesIn(want), namesIn(got)); err != nil || diff != "" {
			t.Errorf("triggers of folder %q: %v; -want +got:\n%s", g.Spec.Path, err, diff)
		}
	}
}

// reversing lists WatchRules in another order, as a cache may at any time.
type reversing struct{ client.Reader }

func (r reversing) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	err := r.Reader.List(ctx, list, opts...)
	slices.Reverse(list.(*v1alpha1.WatchRuleList).Items)
	return err
}

func TestTheRulesOfATargetKeepTheirOrder(t *testing.T) {
	named := func(namespace, name, target string) client.Object {
		r := &v1alpha1.WatchRule{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
		r.Spec.GitTargetRef.Name = target
		return r
	}
	c := controllertest.Holding(t, named("shop", "a", "web"), named("shop", "b", "web"), named("shop", "c", "db"), named("bank", "d", "web"))
	rules, err := controller.RulesOf(t.Context(), reversing{c}, controllertest.Target("web", "repo"))
	if err != nil || len(rules) != 2 || rules[0].Name != "a" || rules[1].Name != "b" {
		t.Errorf("got %v, %v; want a and b", rules, err)
	}
}

func namesIn[T client.Object](objects []T) (all []string) {
	for _, o := range objects {
		all = append(all, o.GetName())
	}
	return all
}

func TestAnApplierOverlapsOnlyTargetsOfTheClusterThatItAppliesTo(t *testing.T) {
	spec, objs := controllertest.Complete()
	git := objs[3].(*v1alpha1.GitProvider)
	git.Status.AcceptedURL = git.Spec.URL
	for destination, want := range map[string]bool{"": true, "https://spoke.example": false} {
		trigger := &v1alpha1.FluxTrigger{Status: v1alpha1.TriggerStatus{Source: &v1alpha1.TriggerSource{URL: git.Spec.URL, Branch: "main", Path: "apps", Destination: destination}}}
		if got := controller.Overlaps(t.Context(), controllertest.Holding(t, objs...), trigger, spec, git); got != want {
			t.Errorf("destination %q: %t", destination, got)
		}
		ofChart := spec.DeepCopy()
		ofChart.Status.FileTable = v1alpha1.NewFileTable(v1alpha1.ObjectFile{Object: v1alpha1.ObjectReference{Kind: v1alpha1.ValuesFileKind, Name: "apps/values.yaml"}})
		if controller.Overlaps(t.Context(), controllertest.Holding(t, objs...), trigger, ofChart, git) {
			t.Errorf("destination %q: it waits for the values of another Application", destination)
		}
	}
}
