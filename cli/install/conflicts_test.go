package install

import (
	"context"
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// answerDryRuns lets a function answer each server-side apply. The function gets the options without the dry run.
func (w *world) answerDryRuns(answer func(*unstructured.Unstructured, *client.ApplyOptions) error) {
	w.client = interceptor.NewClient(w.client.(client.WithWatch), interceptor.Funcs{
		Apply: func(_ context.Context, _ client.WithWatch, o runtime.ApplyConfiguration, list ...client.ApplyOption) error {
			options := (&client.ApplyOptions{}).ApplyOptions(list)
			if len(options.DryRun) == 0 {
				w.t.Error("the plan writes")
			}
			options.DryRun = nil
			return answer(&unstructured.Unstructured{Object: o.(runtime.Unstructured).UnstructuredContent()}, options)
		},
	})
}

// withChangedInjector returns a world with a release, in which a field manager has set the injector's memory limit to 999Mi.
func withChangedInjector(t *testing.T, manager string) *world {
	w := newWorld(t, fluxIn("a"))
	first, err := w.PlanInstall(t.Context(), request(t, "old"))
	must(t, err)
	must(t, w.Install(t.Context(), first))
	isInjector := func(o client.Object) bool {
		return o.GetName() == injectorName && o.GetObjectKind().GroupVersionKind().Kind == "Deployment"
	}
	server := fake.NewClientBuilder().Build() // it has the field manager of the API server
	const limit = `[{"op":"replace","path":"/spec/template/spec/containers/0/resources/limits/memory","value":"999Mi"}]`
	for _, o := range first.objects {
		if isInjector(o) {
			must(t, server.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(o), client.FieldOwner("helm")))
			must(t, server.Patch(t.Context(), o, client.RawPatch(types.JSONPatchType, []byte(limit)), client.FieldOwner(manager)))
		}
	}
	w.answerDryRuns(func(o *unstructured.Unstructured, options *client.ApplyOptions) error {
		if !isInjector(o) {
			return nil
		}
		return server.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(o), options)
	})
	return w
}

func TestAPlanNamesTheFieldsThatItTakesOver(t *testing.T) {
	const field = `Deployment holdfast-system/holdfast-injector: .spec.template.spec.containers[name="injector"].resources.limits.memory`
	for _, row := range []struct {
		rule, manager, set string
		takesOver          bool
		want               string
	}{
		{"a field that kubectl has changed", "kubectl-set", "", true, field + " (kubectl-set)|--set|!999Mi"},
		{"a value that keeps the change is no conflict", "kubectl-set", "injector.resources.limits.memory=999Mi", false, "plan:|!kubectl-set"},
		{"a client-side write of Helm is no change of a person", "helm", "", false, "plan:|!limits.memory"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			plan, err := withChangedInjector(t, row.manager).PlanInstall(t.Context(), request(t, "new", row.set))
			must(t, err)
			expect(t, strings.Join(plan.Lines(), "\n"), strings.Split(row.want, "|")...)
			if plan.change.TakeOver != row.takesOver {
				t.Errorf("the upgrade takes fields over: %t", plan.change.TakeOver)
			}
		})
	}
}

func TestAFailedUpgradeSaysThatTakenFieldsAreNotRestored(t *testing.T) {
	w := withChangedInjector(t, "kubectl-set")
	w.unpullable = injectorName
	expect(t, fmt.Sprint(w.install(t.Context(), request(t, "new"))), "the changes are undone, but the fields that were taken over")
}

func TestOnlyAnUnansweredDryRunStopsThePlan(t *testing.T) {
	olderKind := &apierrors.StatusError{ErrStatus: metav1.Status{Code: 500, Message: ".spec.allowedGitTargets: field not declared in schema"}}
	for answer, want := range map[error]string{
		olderKind: "plan:",
		apierrors.NewBadRequest("a policy refuses it"): "plan:",
		apierrors.NewServiceUnavailable("overloaded"):  "overloaded",
	} {
		w := newWorld(t, fluxIn("a"))
		must(t, w.install(t.Context(), request(t, "old")))
		w.answerDryRuns(func(*unstructured.Unstructured, *client.ApplyOptions) error { return answer })
		expect(t, w.planned(request(t, "new")), want)
	}
}
