package controller

import (
	"context"
	"fmt"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/report"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

const (
	// reporter is the name of the holder in an Event.
	reporter = "holdfast.dev/holder"
	// eventAction is the action of every Event.
	eventAction = "Hold"
)

// tell logs the action's Event, writes it to the cluster, and posts it to the chat if there is one. A failed write is only
// logged, because the action itself is done. In a namespace that is being deleted, every write fails.
func (r *Reconciler) tell(ctx context.Context, s seen, a hold.Action) {
	if a.Event == nil {
		return
	}
	e, l := *a.Event, log.FromContext(ctx)
	e.Message = status.Redact(e.Message)
	l.Info("transition", "reason", e.Reason, "detail", e.Message)
	r.Metrics.told(e)
	r.post(ctx, s, a, e)
	switch err := r.Client.Create(ctx, newEvent(s.trigger(), r.Now(), e)); {
	case err == nil:
	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause), apierrors.IsNotFound(err):
		l.Info("did not write an Event, because the trigger's namespace is being deleted", "reason", e.Reason)
	default:
		l.Error(err, "cannot write an Event", "reason", e.Reason)
	}
}

// newEvent returns an Event about the trigger. Its name contains the time of the pass, so it is unique.
func newEvent(t v1alpha1.Trigger, now time.Time, e hold.Event) *eventsv1.Event {
	a := t.Applier()
	return report.Event{
		Reporter: reporter, Action: eventAction, Type: eventType(e), Reason: e.Reason, Message: e.Message,
		About: report.About(v1alpha1.KindOf(t), t), Related: &corev1.ObjectReference{Kind: a.Kind, Namespace: a.Namespace, Name: a.Name},
		ID: fmt.Sprintf("%x", now.UnixNano()), At: now,
	}.Object()
}

// newKustomizationEvent returns an Event about a Kustomization that has no trigger.
func newKustomizationEvent(k *kustomizev1.Kustomization, now time.Time, e hold.Event) *eventsv1.Event {
	return report.Event{
		Reporter: reporter, Action: eventAction, Type: eventType(e), Reason: e.Reason, Message: e.Message,
		About: corev1.ObjectReference{
			APIVersion: kustomizev1.GroupVersion.String(), Kind: kustomizev1.KustomizationKind, Namespace: k.Namespace, Name: k.Name, UID: k.UID,
		},
		ID: fmt.Sprintf("%x", now.UnixNano()), At: now,
	}.Object()
}

func eventType(e hold.Event) string {
	if e.Warning {
		return corev1.EventTypeWarning
	}
	return corev1.EventTypeNormal
}
