package command

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	application "github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/perform"
)

// Resources as RBAC names them.
const (
	argocdTriggers = "argocdtriggers.holdfast.dev"
	applications   = "applications.argoproj.io"
)

// handBackApplication deletes an ArgoCDTrigger, and returns the text for its line. A holder that runs hands the Application back.
// Otherwise this command follows the rules of package argocd.
func (r *releaser) handBackApplication(ctx context.Context, h held) (string, error) {
	t := h.application
	if t.Name == "" {
		return r.handBackLeft(ctx, t)
	}
	uid := t.UID
	if err := r.client.Delete(ctx, t, client.Preconditions{UID: &uid}); err != nil && !gone(err) {
		return "", advise("delete", argocdTriggers, t.Namespace, err)
	}
	p := progress{held: h}
	for races := races; ; {
		seen := argocd.Seen{Now: r.now(), FreshToken: "holdfast-release-" + rand.Text(), ClusterUID: "unknown", HandBackWithin: fluxActs, Trigger: &v1alpha1.ArgoCDTrigger{}}
		err := r.client.Get(ctx, client.ObjectKeyFromObject(t), seen.Trigger)
		switch {
		case gone(err) || err == nil && seen.Trigger.UID != uid:
			return fmt.Sprintf("%s is handed back", t.Applier()) + h.warning(), nil
		case err != nil:
			return "", advise("get", argocdTriggers, t.Namespace, err)
		case !r.holderMayAct(&p, seen.Trigger):
			err = r.actFor(ctx, &p, seen)
		}
		if apierrors.IsConflict(err) && races > 0 {
			races--
		} else if err != nil {
			return "", err
		}
		select {
		case <-ctx.Done():
			return "", interrupted(ctx)
		case <-time.After(pollEvery):
		}
	}
}

// leftApplications returns the Applications whose automated sync a holder has turned off, and whose trigger does not exist any more.
func (r *releaser) leftApplications(ctx context.Context, triggers []v1alpha1.ArgoCDTrigger) ([]held, error) {
	var all application.ApplicationList
	if err := r.client.List(ctx, &all); err != nil && !gone(err) {
		return nil, advise("list", applications, "", err)
	}
	var left []held
	for _, a := range all.Items {
		ref := v1alpha1.NamespacedReference{Namespace: a.Namespace, Name: a.Name}
		_, off := a.Annotations[v1alpha1.AutomatedSyncAnnotation]
		if off && !slices.ContainsFunc(triggers, func(t v1alpha1.ArgoCDTrigger) bool {
			return t.Spec.ApplicationRef == ref && t.Status.ApplierCluster == ""
		}) {
			left = append(left, held{application: &v1alpha1.ArgoCDTrigger{Spec: v1alpha1.ArgoCDTriggerSpec{ApplicationRef: ref}}})
		}
	}
	return left, nil
}

// handBackLeft hands back an Application whose trigger does not exist any more.
func (r *releaser) handBackLeft(ctx context.Context, t *v1alpha1.ArgoCDTrigger) (string, error) {
	ref := t.Spec.ApplicationRef
	var a application.Application
	if err := r.client.Get(ctx, types.NamespacedName(ref), &a); err != nil {
		return "", advise("get", applications, ref.Namespace, err)
	}
	if err := perform.ArgoCD(ctx, r.client, argocd.Seen{Trigger: t, Application: &a}, hold.Action{Verb: hold.Release}); err != nil {
		return "", advise("patch", applications, ref.Namespace, err)
	}
	return "handed back", nil
}

// actFor does what a holder would do next for a trigger that is being deleted.
func (r *releaser) actFor(ctx context.Context, p *progress, seen argocd.Seen) error {
	ref := seen.Trigger.Spec.ApplicationRef
	var a application.Application
	switch err := r.client.Get(ctx, types.NamespacedName(ref), &a); {
	case err == nil:
		seen.Application = &a
	case !gone(err):
		return advise("get", applications, ref.Namespace, err)
	}
	if p.status == nil {
		seen.Trigger.Status.ReleasingSince = nil // a holder may have begun long ago; this command has its own time limit
	} else {
		seen.Trigger.Status = *p.status
	}
	act := argocd.Decide(seen)
	if act.Reason == v1alpha1.ReasonReleaseFailed {
		return errors.New(act.Event.Message)
	}
	resource := applications
	if act.Verb == hold.RemoveFinalizer {
		resource = argocdTriggers
	}
	if err := perform.ArgoCD(ctx, r.client, seen, act); err != nil {
		return advise("patch", resource, ref.Namespace, err)
	}
	if act.Status != nil {
		p.status = act.Status
	}
	return nil
}
