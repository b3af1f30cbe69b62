package main

import (
	"cmp"
	"context"
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	application "github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
	holdargocd "github.com/holdfast-gitops/holdfast/sidecar/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/controller"
	holdflux "github.com/holdfast-gitops/holdfast/sidecar/flux"
	"github.com/holdfast-gitops/holdfast/sidecar/statuspage"
)

// candidates returns the appliers of this holder's controller for the status page, from the cache. A holder for another cluster
// returns none.
func (h *holder) candidates(ctx context.Context) ([]statuspage.Candidate, error) {
	if h.provider != "" {
		return nil, nil
	}
	list := h.applications
	if _, ofFlux := h.kind.(*controller.Flux); ofFlux {
		list = h.kustomizations
	}
	all, err := list(ctx)
	var policies v1alpha1.HoldPolicyList
	_ = h.triggers.List(ctx, &policies, client.UnsafeDisableDeepCopy) // the cluster may lack the kind
	for i, c := range all {
		all[i].Obstacle = cmp.Or(status.LeftOutByPolicy(policies.Items, c.ApplierReference), c.Obstacle)
	}
	return all, err
}

func (h *holder) kustomizations(ctx context.Context) (all []statuspage.Candidate, _ error) {
	var list kustomizev1.KustomizationList
	if err := h.triggers.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list Kustomizations: %w", err)
	}
	for i := range list.Items {
		k := &list.Items[i]
		all = append(all, candidate("Kustomization", k, h.obstacleOf(ctx, k)))
	}
	return all, nil
}

// obstacleOf returns why a Kustomization cannot be held as it is, or "".
func (h *holder) obstacleOf(ctx context.Context, k *kustomizev1.Kustomization) string {
	if part := holdflux.ManagedPart(k, h.namespace); part != "" {
		return "it manages " + part + ", which Holdfast or Flux needs to apply anything"
	}
	if k.Spec.SourceRef.Kind == sourcev1.ExternalArtifactKind { // the cache lacks what that copies
		return ""
	}
	source := &sourcev1.GitRepository{}
	if h.triggers.Get(ctx, holdflux.SourceOf(k), source) != nil {
		source = nil
	}
	if refusal := holdflux.RefuseSource("it", k, nil, source, ""); refusal != nil {
		return refusal.Message
	}
	return ""
}

func (h *holder) applications(ctx context.Context) (all []statuspage.Candidate, _ error) {
	var list application.ApplicationList
	if err := h.triggers.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list Applications: %w", err)
	}
	for i := range list.Items {
		app := &list.Items[i]
		obstacle := holdargocd.Unsupported(app)
		if obstacle != "" {
			obstacle = "it " + obstacle
		}
		all = append(all, candidate("Application", app, obstacle))
	}
	return all, nil
}

func candidate(kind string, applier client.Object, obstacle string) statuspage.Candidate {
	name := v1alpha1.NamespacedReference(client.ObjectKeyFromObject(applier))
	return statuspage.Candidate{ApplierReference: v1alpha1.ApplierReference{Kind: kind, NamespacedReference: name}, Obstacle: obstacle}
}
