package flux

import (
	"context"
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier"
)

// Unpause removes the annotation that pauses a Kustomization. It sends a patch, because an apply cannot remove a field that
// a webhook has added. t must have a resourceVersion.
func (a Applier) Unpause(ctx context.Context, t applier.Target) error {
	patch := fmt.Appendf(nil, `{"metadata":{"uid":%q,"resourceVersion":%q,"annotations":{%q:null}}}`, t.UID, t.ResourceVersion, v1alpha1.PausedByAnnotation)
	k := &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: t.Namespace, Name: t.Name}}
	err := a.client.Patch(ctx, k, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(v1alpha1.HolderFieldManager))
	return wrap("end the pause of Kustomization", t, err)
}

// KeepSuspended applies spec.suspend true as PauseFieldManager, and then removes the annotation of the pause. `flux resume`
// takes the field from that manager, so nothing of the pause is left afterwards.
func (a Applier) KeepSuspended(ctx context.Context, t applier.Target) error {
	object := body(kustomizationKind, t, fields{suspend: new(true)})
	err := a.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(object), client.FieldOwner(v1alpha1.PauseFieldManager))
	if err != nil {
		return wrap("keep the pause of Kustomization", t, err)
	}
	t.ResourceVersion = object.GetResourceVersion()
	return a.Unpause(ctx, t)
}
