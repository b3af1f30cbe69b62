package release

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"k8s.io/client-go/util/retry"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	application "github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/perform"
)

// leftApplications returns the Applications whose automated sync a holder has turned off, and whose trigger does not exist any more.
func (r *Releaser) leftApplications(ctx context.Context, triggers []v1alpha1.ArgoCDTrigger) ([]Held, error) {
	var all application.ApplicationList
	if err := r.client.List(ctx, &all); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", applications, "", err)
	}
	var left []Held
	for _, a := range all.Items {
		ref := v1alpha1.NamespacedReference{Namespace: a.Namespace, Name: a.Name}
		_, off := a.Annotations[v1alpha1.AutomatedSyncAnnotation]
		if off && !slices.ContainsFunc(triggers, func(t v1alpha1.ArgoCDTrigger) bool {
			return t.Spec.ApplicationRef == ref && t.Status.ApplierCluster == ""
		}) {
			left = append(left, Held{Trigger: &v1alpha1.ArgoCDTrigger{Spec: v1alpha1.ArgoCDTriggerSpec{ApplicationRef: ref}}})
		}
	}
	return left, nil
}

// actForApplication does what a holder would do next for a trigger that is being deleted. It returns errDone if nothing is left to do.
func (r *Releaser) actForApplication(ctx context.Context, p *progress, t *v1alpha1.ArgoCDTrigger, exists bool) error {
	if !exists && t.Name != "" {
		r.inspectHandedBack(ctx, p)
		return errDone
	}
	seen := argocd.Seen{Now: r.now(), FreshToken: "holdfast-release-" + rand.Text(), ClusterUID: "unknown", HandBackWithin: fluxActs, Trigger: t}
	name := applierOf(t)
	var a application.Application
	switch err := r.client.Get(ctx, name, &a); {
	case err == nil:
		seen.Application = &a
	case !access.Gone(err):
		return access.Advise("get", applications, name.Namespace, err)
	case !exists:
		return errDone
	}
	if !exists {
		err := perform.ArgoCD(ctx, r.client, seen, hold.Action{Verb: hold.Release})
		r.inspectHandedBack(ctx, p)
		return cmp.Or(access.Advise("patch", applications, name.Namespace, err), errDone)
	}
	act := argocd.Decide(seen)
	if act.Reason == v1alpha1.ReasonReleaseFailed {
		return errors.New(act.Event.Message)
	}
	resource := applications
	if act.Verb == hold.RemoveFinalizer {
		resource = access.ArgoCDTriggers
	}
	if err := perform.ArgoCD(ctx, r.client, seen, act); err != nil {
		return access.Advise("patch", resource, name.Namespace, err)
	}
	p.wasLocal = p.wasLocal || t.Status.Hold.IsLocal()
	p.status = cmp.Or(act.Status, p.status)
	return nil
}

// inspectHandedBack notes why an Application whose trigger is gone will not sync. If this command has ended a local hold, it also asks
// for a refresh, because the injector has dropped each sync until the trigger was gone. Without one, Argo CD syncs some minutes later.
func (r *Releaser) inspectHandedBack(ctx context.Context, p *progress) {
	_ = retry.RetryOnConflict(retry.DefaultRetry, func() error { // a team may have no right to read its Application
		var a application.Application
		if err := r.client.Get(ctx, applierOf(p.Trigger), &a); err != nil {
			return err
		}
		switch {
		case !a.Automates():
			p.notSyncing = ". The Application will not sync, because its automated sync is off. " + a.HowToTurnSyncOn()
		case p.wasLocal:
			seen := argocd.Seen{Now: r.now(), Trigger: p.Trigger.(*v1alpha1.ArgoCDTrigger), Application: &a}
			return perform.ArgoCD(ctx, r.client, seen, hold.Action{Verb: argocd.RefreshForAutomatedSync})
		}
		return nil
	})
}
