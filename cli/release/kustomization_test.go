package release

import (
	"testing"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAHandBackLeavesNoMark(t *testing.T) {
	noon := time.Date(2030, 1, 2, 12, 0, 0, 0, time.UTC)
	for _, triggerIsGone := range []bool{false, true} {
		marked := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "limits", Labels: map[string]string{
			"kustomize.toolkit.fluxcd.io/reconcile": "disabled", v1alpha1.SparedLabel: "t",
		}}}
		f, k := trigger("app", "t", "app"), kustomization("app", "here/t")
		k.Status.Inventory = &kustomizev1.ResourceInventory{Entries: []kustomizev1.ResourceRef{{ID: "shop_limits__ConfigMap", Version: "v1"}}}
		f.DeletionTimestamp, f.Finalizers = &metav1.Time{Time: noon}, []string{v1alpha1.HoldFinalizer}
		f.Status.Operation = &v1alpha1.Operation{
			Origin: v1alpha1.OriginRequest, Phase: v1alpha1.OperationRunning, Token: "t1", ApplierUID: string(k.UID), RequestedAt: metav1.Time{Time: noon},
			Sparing: &v1alpha1.Sparing{Marks: v1alpha1.MarksSet, Objects: []v1alpha1.InventoryObject{
				{ObjectReference: v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "shop", Name: "limits"}, Version: "v1"},
			}},
		}
		objects := []client.Object{marked, k, f}
		if triggerIsGone {
			objects, f = objects[:2], triggerOf(client.ObjectKeyFromObject(k), "t")
		}
		did, r, p := &recorder{}, reaching(t, interceptor.Funcs{}, objects...), progress{Held: Held{Trigger: f}}
		r.applier = did
		for i := 0; i < 10 && did.did != "release"; i++ {
			r.now = func() time.Time { return noon.Add(time.Duration(i) * fluxActs) }
			if _, err := r.step(t.Context(), &p); err != nil {
				t.Fatal(err)
			}
		}
		if err := r.client.Get(t.Context(), client.ObjectKeyFromObject(marked), marked); err != nil || did.did != "release" || len(marked.Labels) > 0 {
			t.Errorf("the trigger is gone: %t; it did %q, and left the labels %v: %v", triggerIsGone, did.did, marked.Labels, err)
		}
	}
}
