package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
)

// secrets is a cluster in which each Secret exists. It has no answer for the Kustomization "hangs", and gives out only metadata.
type secrets struct {
	client.Reader
	hangs bool
}

func (secrets) ReaderFor(_ context.Context, k *kustomizev1.Kustomization) (client.Reader, error) {
	return secrets{hangs: k.Name == "hangs"}, nil
}

func (s secrets) Get(ctx context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if s.hangs {
		<-ctx.Done()
	}
	if _, isMetadata := into.(*metav1.PartialObjectMetadata); !isMetadata {
		return errors.New("the values were asked for")
	}
	return ctx.Err()
}

func (secrets) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	if _, isMetadata := into.(*metav1.PartialObjectMetadataList); !isMetadata {
		return errors.New("the values were asked for")
	}
	return nil
}

func TestADriftCheckThatHangsEndsInARunAndDelaysNoOtherApp(t *testing.T) {
	s := newStage(t)
	s.flux.Readers = secrets{}
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		check := func(trigger types.NamespacedName, kustomization string) (result func() flux.DriftResult) {
			seen := flux.Seen{Now: began, Trigger: &v1alpha1.FluxTrigger{}, Controller: flux.Controller{Leads: true}}
			seen.Kustomization = &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Name: kustomization}}
			seen.Kustomization.Status.Inventory = &kustomizev1.ResourceInventory{}
			for i := range 5 {
				entries := &seen.Kustomization.Status.Inventory.Entries
				*entries = append(*entries, kustomizev1.ResourceRef{ID: fmt.Sprintf("team_login%d__Secret", i), Version: "v1"})
			}
			seen.Drift = s.flux.driftChecks.recall(trigger, seen)
			go s.flux.finishDriftCheck(t.Context(), s.r, trigger, flux.PlanDriftCheck(seen, flux.Surroundings{}))
			synctest.Wait()
			return func() flux.DriftResult { return s.flux.driftChecks.recall(trigger, seen).Newest.Result }
		}
		var hanging []func() flux.DriftResult
		for i := range checksAtOnce {
			hanging = append(hanging, check(types.NamespacedName{Name: fmt.Sprint("slow", i)}, "hangs"))
		}
		other := check(key, "answers")

		time.Sleep(time.Second) // the clock of synctest takes no real time
		if got := other(); got != flux.DriftUnproven {
			t.Errorf("after a second, the check of the other app is %q", got)
		}
		time.Sleep(flux.DriftCheckWithin)
		if slices.ContainsFunc(hanging, func(result func() flux.DriftResult) bool { return result() != flux.DriftReadFailed }) {
			t.Error("a check that hangs has not failed")
		}
	})
}
