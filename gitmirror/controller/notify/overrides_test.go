package notify

import (
	"strings"
	"testing"

	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/controllertest"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/chat"
)

func TestEachOverrideOfAHeldApplicationHasAnEventAndTheChatHearsOnce(t *testing.T) {
	const field, typed = "helm.parameters[password]", "typed-by-alice"
	scheme := runtime.NewScheme()
	if err := argocd.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct {
		rule   string
		change func(*argocd.Application)
		want   string
	}{
		{"it lasts", func(*argocd.Application) {}, "Git does not get the live change of " + field + ". Make it in Git too, or it can hide pushes or be undone by ApplicationSet argocd/all"},
		{"the set has removed it", func(a *argocd.Application) { a.Spec.Source.Helm = nil }, "the live change of " + field + " is undone already"},
		{"nothing else writes the Application", func(a *argocd.Application) { a.OwnerReferences = nil }, "Git does not get the live change of " + field + ". As long as"},
		{"the Application is not held", func(a *argocd.Application) { a.Annotations = nil }, ""},
	} {
		old := &argocd.Application{Spec: argocd.Spec{Source: &argocd.Source{}}, ObjectMeta: metav1.ObjectMeta{
			Namespace: "argocd", Name: "shop", Annotations: map[string]string{v1alpha1.TriggerAnnotation: "argocd/shop"},
			OwnerReferences: []metav1.OwnerReference{{Kind: "ApplicationSet", Name: "all", Controller: new(true)}},
		}}
		now := old.DeepCopy()
		now.Spec.Source.Helm = &runtime.RawExtension{Raw: []byte(`{"parameters":[{"name":"password","value":"` + typed + `"}]}`)}
		row.change(now)
		trigger := &v1alpha1.ArgoCDTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: "argocd", Name: "shop"}}
		trigger.Spec.ApplicationRef = v1alpha1.NamespacedReference{Namespace: "argocd", Name: "shop"}
		c, applications := controllertest.Holding(t, trigger), fake.NewClientBuilder().WithScheme(scheme).WithObjects(now).Build()
		var sent []chat.Message
		overrides := NewOverrides(c, NewChat(c, c, func(m chat.Message) { sent = append(sent, m) }))
		for range 2 {
			if err := overrides.tell(t.Context(), applications, old, []string{field}); err != nil {
				t.Fatal(err)
			}
		}
		var events eventsv1.EventList
		if err := c.List(t.Context(), &events); err != nil {
			t.Fatal(err)
		}
		if told := min(len(row.want), 1); len(sent) != told || len(events.Items) != 2*told {
			t.Errorf("%s: %d Events, and %d messages", row.rule, len(events.Items), len(sent))
		}
		for _, e := range events.Items {
			if e.Regarding.Kind != "Application" || !strings.HasPrefix(e.Note, row.want) || strings.Contains(e.Note, typed) {
				t.Errorf("%s: the %s has the Event %q", row.rule, e.Regarding.Kind, e.Note)
			}
		}
	}
}

func TestOnlyAUsersToolMakesAnOverride(t *testing.T) {
	for manager, want := range map[string]bool{"argocd-server": true, "kubectl-patch": true, "argocd-controller": false, "applicationset-controller": false} {
		next := &argocd.Application{}
		next.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate}}
		if got := isWrittenByUser(&argocd.Application{}, next); got != want {
			t.Errorf("%s: %t", manager, got)
		}
	}
}

func TestANewOverrideInTheStatusIsReportedOnce(t *testing.T) {
	for _, row := range []struct {
		rule, trigger, policy string
		known                 []string
		want                  int
	}{
		{"a Kustomization has one", "FluxTrigger", "all", nil, 1},
		{"so has an Application without a policy", "ArgoCDTrigger", "", nil, 1},
		{"the watch of a policy reports its Applications", "ArgoCDTrigger", "all", nil, 0},
		{"the status has it already", "FluxTrigger", "", []string{"spec.images"}, 0},
	} {
		var target v1alpha1.GitTarget
		target.Labels = map[string]string{v1alpha1.PolicyLabel: row.policy}
		target.Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Kind: row.trigger}
		target.Status.Protection = &v1alpha1.Protection{Overrides: row.known}
		var news News
		news.AddOverrides(&target, v1alpha1.GitTargetStatus{Protection: &v1alpha1.Protection{Overrides: []string{"spec.images"}}})
		if len(news.changes) != row.want {
			t.Errorf("%s: got %+v", row.rule, news.changes)
		}
	}
}
