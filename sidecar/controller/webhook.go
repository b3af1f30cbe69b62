package controller

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	application "github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/argocd"
)

// holdWebhook knows whether the injector can drop the automated syncs of this Argo CD.
type holdWebhook struct {
	mu       sync.Mutex
	testedAt time.Time
	answered bool
}

// answers tests the webhook with a dry run on an Application, unless it was tested lately. The holder has the account of the
// application-controller, so the test also proves that the API server calls the webhook for that account.
func (w *holdWebhook) answers(ctx context.Context, c client.Client, a *application.Application, now func() time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if now().Sub(w.testedAt) < argocd.ProveEvery {
		return w.answered
	}
	result := &application.Application{}
	result.SetNamespace(a.Namespace)
	result.SetName(a.Name)
	probe := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"true"}}}`, application.HoldProbeAnnotation))
	if err := c.Patch(ctx, result, probe, client.DryRunAll, client.FieldOwner(v1alpha1.HolderFieldManager)); err != nil {
		log.FromContext(ctx).Error(err, "cannot test the webhook for local holds")
		return false // the error may concern only this Application
	}
	w.answered = result.Annotations[application.HoldProbeAnnotation] == ""
	w.testedAt = now()
	return w.answered
}
