package release

import (
	"bytes"
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	application "github.com/holdfast-gitops/holdfast/internal/argocd"
)

func TestAnApplicationIsHandedBackWithoutAHolder(t *testing.T) {
	ref := v1alpha1.NamespacedReference{Namespace: "argocd", Name: "web"}
	ofArgoCD := &v1alpha1.ArgoCDTrigger{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team-a", Name: "web", UID: "t", Finalizers: []string{v1alpha1.HoldFinalizer}},
		Spec:       v1alpha1.ArgoCDTriggerSpec{ApplicationRef: ref},
	}
	for want, more := range map[string][]client.Object{
		"ArgoCDTrigger team-a/web: Application argocd/web is handed back\n": {ofArgoCD},
		"Application argocd/web: handed back\n":                             nil,
	} {
		a := &application.Application{ObjectMeta: metav1.ObjectMeta{
			Namespace: ref.Namespace, Name: ref.Name, UID: "a", Annotations: map[string]string{v1alpha1.AutomatedSyncAnnotation: "null"},
		}}
		a.Spec.SyncPolicy = &application.SyncPolicy{Automated: &application.Automated{Enabled: new(false)}}
		r, now := reaching(t, interceptor.Funcs{}, append(more, a)...), time.Now()
		r.now = func() time.Time {
			now = now.Add(time.Second)
			return now
		}
		work, err := r.Everything(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		if err := r.HandBackAll(t.Context(), &out, work); err != nil || out.String() != want {
			t.Errorf("got %q and %v, want %q", out.String(), err, want)
		}
		if left, err := r.Everything(t.Context()); err != nil || len(left) > 0 {
			t.Errorf("after %q, %v is left: %v", want, left, err)
		}
	}
}

func TestALocalHoldEndsWithARefreshAfterItsTriggerIsGone(t *testing.T) {
	a := &application.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "argocd", Name: "web", UID: "a"}}
	a.Spec.SyncPolicy = &application.SyncPolicy{Automated: &application.Automated{}}
	held := &v1alpha1.ArgoCDTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: "argocd", Name: "web", UID: "t", Finalizers: []string{v1alpha1.HoldFinalizer}}}
	held.Spec = v1alpha1.ArgoCDTriggerSpec{Hold: v1alpha1.HoldLocal, ApplicationRef: v1alpha1.NamespacedReference{Namespace: "argocd", Name: "web"}}
	held.Status.AtRest = &v1alpha1.Rest{ApplierUID: "a"}
	held.Status.Hold = &v1alpha1.HoldStatus{Type: v1alpha1.HoldLocal, Webhook: &v1alpha1.WebhookHold{ApplierUID: "a", Phase: v1alpha1.WebhookHolding}}
	refreshed := false
	notePatch := func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
		body, _ := patch.Data(o)
		isGone := c.Get(ctx, client.ObjectKeyFromObject(held), &v1alpha1.ArgoCDTrigger{}) != nil
		refreshed = isGone && bytes.Contains(body, []byte("argocd.argoproj.io/refresh"))
		return c.Patch(ctx, o, patch, options...)
	}
	r, now := reaching(t, interceptor.Funcs{Patch: notePatch}, a, held), time.Now()
	r.now = func() time.Time {
		now = now.Add(time.Second)
		return now
	}
	var out bytes.Buffer
	if err := r.HandBackAll(t.Context(), &out, []Held{{Trigger: held}}); err != nil || !refreshed {
		t.Errorf("refreshed at the end: %t; %v: %s", refreshed, err, &out)
	}
}
