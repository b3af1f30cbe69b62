package flux

import (
	"context"
	"errors"
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/view"
	"github.com/holdfast-gitops/holdfast/test/sim/apiserver"
	"github.com/holdfast-gitops/holdfast/test/sim/turn"
)

// The simulated controller has a proxy, which follows the real rules of package view. It changes nothing under a stored hold.

// errProxyDown is the answer to a request that a restart of the proxy has cut off.
var errProxyDown = errors.New("connection refused")

// CutRequests makes the controller's next writes of a status fail, as they do while the proxy restarts. The requests of one
// write follow each other too closely for the proxy to come back between them.
func (k *Kustomize) CutRequests(writes int) { k.cutWrites = writes }

// passProxy returns an error while the proxy is down.
func (k *Kustomize) passProxy() error {
	if k.cutWrites == 0 {
		return nil
	}
	return errProxyDown
}

// Shown returns a Kustomization as the controller's cache has it.
func Shown(stored *kustomizev1.Kustomization) *kustomizev1.Kustomization {
	shown, differs := view.Show(stored, stored.Spec.Suspend)
	if !differs {
		return stored
	}
	k := stored.DeepCopy()
	k.Annotations[meta.ReconcileRequestAnnotation] = shown.RequestedAt
	if shown.Suspended {
		k.Spec.Suspend = true
		k.Spec.SourceRef = kustomizev1.CrossNamespaceSourceReference{}
	}
	if shown.Independent {
		k.Spec.DependsOn = nil
	}
	return k
}

func shownObject(o *apiserver.Object) *kustomizev1.Kustomization {
	return Shown(apiserver.As[kustomizev1.Kustomization](o))
}

// statusWithReceipt is the proxy's writes for a status that has a token of the holder. It can be killed between them.
func (p *patcher) statusWithReceipt(after *kustomizev1.Kustomization, receipt view.Receipt) error {
	after.Status.LastHandledReconcileAt = p.before.Status.LastHandledReconcileAt
	if receipt.Request != "" {
		after.Status.LastHandledReconcileAt = receipt.Request
	}
	if !receipt.Idle {
		if err := p.run.Client.Status().Patch(context.Background(), after, client.MergeFrom(p.before), manager); err != nil {
			return err
		}
		if receipt.IsOutdated(after) { // the answer has the stored metadata
			return nil
		}
		p.run.pause("has the proxy note its token", turn.When{})
	}
	stored, err := p.run.Client.Server.Get(p.run.kustomizations, p.run.key)
	if err := errors.Join(err, p.run.passProxy()); err != nil {
		return err
	}
	if stored.GetAnnotations()[view.Annotation] == "" {
		return errors.New("the Kustomization has no view any more")
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, view.HandledAnnotation, receipt.Token)
	return p.run.Client.Patch(context.Background(), after, client.RawPatch(types.MergePatchType, patch), client.FieldOwner("holdfast-proxy"))
}
