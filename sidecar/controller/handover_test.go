package controller

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// hotFixes is a cluster in which kubectl has changed each object.
type hotFixes struct {
	client.Client
	unreadable string // the name of an object
}

func (*hotFixes) Knows(*kustomizev1.Kustomization) bool { return true }

func (h *hotFixes) ClientFor(context.Context, *kustomizev1.Kustomization) (client.Client, error) {
	return h, nil
}

func (h *hotFixes) Get(_ context.Context, name client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	if name.Name == h.unreadable {
		return errors.New("timeout")
	}
	o.SetManagedFields([]metav1.ManagedFieldsEntry{ownerOf("kubectl", metav1.ManagedFieldsOperationUpdate)})
	return nil
}

func TestARunForEditsWaitsForAWhileIfHotFixesCannotBeRead(t *testing.T) {
	for _, row := range []struct {
		rule            string
		staysUnreadable string
		spared          int
		warns           bool
	}{
		{"if a later read works, the run spares both objects", "", 2, false},
		{"if no read of one object works, the run spares the other, with an Event", "login", 1, true},
	} {
		t.Run(row.rule, func(t *testing.T) {
			s, objects := newStage(t), &hotFixes{unreadable: "login"}
			s.flux.Accounts = objects
			s.flux.CancelsHealthChecks = true // the holder then records an operation before the source is frozen
			s.fluxWrites(func(k *kustomizev1.Kustomization) {
				k.Status.Inventory = &kustomizev1.ResourceInventory{Entries: []kustomizev1.ResourceRef{
					{ID: "team_login__Secret", Version: "v1"}, {ID: "team_limits__ConfigMap", Version: "v1"},
				}}
			})
			s.hold()
			s.request("r1")
			onlyForEdits := client.RawPatch(types.MergePatchType, []byte(`{"status":{"request":{"spareChanged":true}}}`))
			if err := s.store.Status().Patch(t.Context(), s.trigger(), onlyForEdits); err != nil {
				t.Fatal(err)
			}

			result, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
			if op := s.trigger().Status.Operation; op != nil || err != nil || result.RequeueAfter == 0 {
				t.Fatalf("after one failed read: operation %+v, result %+v, error %v", op, result, err)
			}

			objects.unreadable = row.staysUnreadable
			s.now = s.now.Add(10 * time.Second)
			writes := s.pass()
			op := s.trigger().Status.Operation
			if op == nil || len(hold.SparedBy(*op)) != row.spared || slices.Contains(writes, "event NotSpared") != row.warns {
				t.Errorf("operation %+v, writes %q", op, writes)
			}
		})
	}
}
