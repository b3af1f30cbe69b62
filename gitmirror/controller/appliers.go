package controller

import (
	"context"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
)

// specLasts is how long the spec of a Kustomization is used, unless its trigger reports a change.
const specLasts = 10 * time.Second

// recentSpecs reads the Kustomization of one trigger. Each step of an operation reconciles its GitTargets, and would
// read the same spec again.
type recentSpecs struct {
	client.Reader
	known   *cache.Expiring // nil: nothing is kept
	trigger v1alpha1.TriggerStatus
}

// Get reads an object. Of a Kustomization, it may read only the spec.
func (r recentSpecs) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	k, ofFlux := into.(*kustomizev1.Kustomization)
	op := r.trigger.Operation
	if !ofFlux || r.known == nil || op == nil || r.trigger.Due == v1alpha1.ApplySpecChanged || !apply.TakesCommits(r.trigger) {
		return r.Reader.Get(ctx, key, into, opts...)
	}
	version := op.ApplierUID + op.SpecDigest
	if spec, known := r.known.Get(version); known {
		k.Spec = spec.(kustomizev1.KustomizationSpec)
		return nil
	}
	err := r.Reader.Get(ctx, key, k, opts...)
	if err == nil {
		r.known.Set(version, k.Spec, specLasts)
	}
	return err
}
