package controller

import (
	"context"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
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
	cluster string          // that Reader reads
	known   *cache.Expiring // nil: nothing is kept
	trigger v1alpha1.TriggerStatus
}

// Get reads an object. Of a Kustomization and a GitRepository, it may read only the name and the spec.
func (r recentSpecs) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	read := func() error { return r.Reader.Get(ctx, key, into, opts...) }
	op := r.trigger.Operation
	if r.known == nil || op == nil || r.trigger.Due == v1alpha1.ApplySpecChanged || !apply.TakesCommits(r.trigger) {
		return read()
	}
	into.SetNamespace(key.Namespace)
	into.SetName(key.Name)
	switch obj := into.(type) {
	case *kustomizev1.Kustomization:
		return recent(r.known, op.ApplierUID+op.SpecDigest, &obj.Spec, read)
	case *sourcev1.GitRepository:
		return recent(r.known, r.cluster+"/"+key.String(), &obj.Spec, read)
	}
	return read()
}

// recent fills spec from known, or by read.
func recent[Spec any](known *cache.Expiring, key string, spec *Spec, read func() error) error {
	if kept, ok := known.Get(key); ok {
		*spec = kept.(Spec)
		return nil
	}
	err := read()
	if err == nil {
		known.Set(key, *spec, specLasts)
	}
	return err
}
