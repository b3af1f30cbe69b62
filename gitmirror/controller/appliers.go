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
	"github.com/holdfast-gitops/holdfast/internal/status"
)

const (
	// specLasts is how long a spec is used whose change no holder would report at once.
	specLasts = 10 * time.Second

	// watchedSpecLasts is how long the spec of a Kustomization at rest is used. Its holder reports a change as status.due.
	watchedSpecLasts = 5 * time.Minute
)

// recentSpecs reads the Kustomization of one trigger. Each poll of Git and each step of an operation reconciles its GitTargets, and would
// read the same spec again.
type recentSpecs struct {
	client.Reader
	cluster string          // that Reader reads
	known   *cache.Expiring // nil: nothing is kept
	trigger v1alpha1.TriggerStatus
	now     time.Time
}

// knownSpec is an entry of recentSpecs.known.
type knownSpec[Spec any] struct {
	spec   Spec
	readAt time.Time
}

// Get reads an object. Of a Kustomization and a GitRepository, it may read only the name and the spec.
func (r recentSpecs) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	read := func() error { return r.Reader.Get(ctx, key, into, opts...) }
	uid, digest := r.reported()
	if r.known == nil || uid == "" {
		return read()
	}
	if r.trigger.Due == v1alpha1.ApplySpecChanged || !apply.TakesCommits(r.trigger) {
		r.known.Delete(uid + digest) // it may have been read after the change
		return read()
	}
	into.SetNamespace(key.Namespace)
	into.SetName(key.Name)
	switch obj := into.(type) {
	case *kustomizev1.Kustomization:
		maxAge := specLasts
		if digest != "" && !r.trigger.Operation.InFlight() && status.IsTrue(r.trigger.Conditions, v1alpha1.ConditionHolderAvailable) {
			maxAge = watchedSpecLasts
		}
		return recent(r.known, uid+digest, maxAge, r.now, &obj.Spec, read)
	case *sourcev1.GitRepository:
		return recent(r.known, r.cluster+"/"+key.String(), specLasts, r.now, &obj.Spec, read)
	}
	return read()
}

// reported returns the Kustomization and the spec with which the holder compares the present one. Each is empty if it is unknown.
func (r recentSpecs) reported() (uid, digest string) {
	op, rest := r.trigger.Operation, r.trigger.AtRest
	switch {
	case op != nil && !apply.Recreated(r.trigger):
		return op.ApplierUID, op.SpecDigest
	case rest != nil:
		return rest.ApplierUID, rest.FirstSpecDigest
	}
	return "", ""
}

// recent fills spec from an entry that is younger than maxAge, or by read.
func recent[Spec any](entries *cache.Expiring, key string, maxAge time.Duration, now time.Time, spec *Spec, read func() error) error {
	entry, _ := entries.Get(key)
	if known, ok := entry.(knownSpec[Spec]); ok && now.Sub(known.readAt) < maxAge {
		*spec = known.spec
		return nil
	}
	err := read()
	if err == nil {
		entries.Set(key, knownSpec[Spec]{*spec, now}, watchedSpecLasts)
	}
	return err
}
