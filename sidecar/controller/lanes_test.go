package controller

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestASlowClusterDelaysNoOtherOne(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	triggers := fake.NewClientBuilder().WithScheme(scheme)
	for name, destination := range map[string]string{"slow": "production", "fast": "staging", "home": ""} {
		trigger := &v1alpha1.ArgoCDTrigger{ObjectMeta: metav1.ObjectMeta{Name: name}}
		trigger.Status.Source = &v1alpha1.TriggerSource{Destination: destination}
		triggers.WithObjects(trigger)
	}
	synctest.Test(t, func(t *testing.T) {
		var begun, ended atomic.Int32
		answer := make(chan struct{})
		l, err := newLanes(reconcile.Func(func(_ context.Context, req ctrl.Request) (ctrl.Result, error) {
			if req.Name == "slow" {
				begun.Add(1)
				<-answer
			}
			return ctrl.Result{}, nil
		}), triggers.Build(), ArgoCD{})
		if err != nil {
			t.Fatal(err)
		}
		start := func(names ...string) {
			for _, name := range names {
				go func() {
					if _, err := l.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKey{Name: name}}); err == nil {
						ended.Add(1)
					}
				}()
			}
			synctest.Wait()
		}

		for range 100 {
			start("slow")
		}
		start("fast", "home", "deleted")
		if begun.Load() != workers || ended.Load() != 3 {
			t.Errorf("%d reconciles of the slow cluster have begun, and %d others have ended; want %d and 3", begun.Load(), ended.Load(), workers)
		}
		close(answer)
		synctest.Wait()
		if ended.Load() != 103 {
			t.Errorf("%d of 103 reconciles have ended after the slow cluster has answered", ended.Load())
		}
	})
}
