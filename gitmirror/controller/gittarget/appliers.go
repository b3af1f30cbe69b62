package gittarget

import (
	"context"
	"fmt"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

const (
	// specLasts is how long a spec is used whose change no holder would report at once.
	specLasts = 10 * time.Second

	// watchedSpecLasts is how long the spec of a Kustomization at rest is used. Its holder reports a change as status.due.
	watchedSpecLasts = 5 * time.Minute
)

// recentSpecs reads the applier of one trigger, with its source or its project. Each commit and each step of an operation reconciles
// its GitTargets, and would read the same specs again.
type recentSpecs struct {
	client.Reader
	cluster string          // that Reader reads
	streams *watch.Streams  // of that cluster; may be nil
	known   *cache.Expiring // nil: nothing is kept
	trigger v1alpha1.TriggerStatus
	now     time.Time
}

// knownSpec is an entry of recentSpecs.known.
type knownSpec[Spec any] struct {
	spec   Spec
	readAt time.Time
}

// Get reads an object. Of a Kustomization, a GitRepository and an AppProject, it may read only the name and the spec, and
// the managed fields of the Kustomization.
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
		if digest != "" && !r.runsForLong() && status.IsTrue(r.trigger.Conditions, v1alpha1.ConditionHolderAvailable) {
			maxAge = watchedSpecLasts
		}
		var part kustomizev1.Kustomization
		err := recent(r.known, uid+digest, maxAge, r.now, &part, func() error {
			err := read()
			part.Spec, part.ManagedFields = obj.Spec, obj.ManagedFields
			return err
		})
		obj.Spec, obj.ManagedFields = part.Spec, part.ManagedFields
		return err
	case *sourcev1.GitRepository:
		return recent(r.known, r.cluster+"/"+key.String(), specLasts, r.now, &obj.Spec, read)
	case *argocd.AppProject:
		return recent(r.known, "project/"+r.cluster+"/"+key.String(), specLasts, r.now, &obj.Spec, read)
	case *argocd.Application:
		if watched := r.watchedApplication(key); watched != nil {
			return runtime.DefaultUnstructuredConverter.FromUnstructured(watched.Object, obj)
		}
	}
	return read()
}

// runsForLong reports whether an operation has lasted for specLasts. The holder has compared the spec at its record, and reports a
// later change only at its end.
func (r recentSpecs) runsForLong() bool {
	op := r.trigger.Operation
	return op.InFlight() && r.now.Sub(op.RequestedAt.Time) >= specLasts
}

// watchedApplication returns an Application from the watch that reports its commits, or nil. During an operation, the trigger may
// be ahead of that watch.
func (r recentSpecs) watchedApplication(key client.ObjectKey) *unstructured.Unstructured {
	if r.streams == nil || r.trigger.Operation.InFlight() {
		return nil
	}
	return r.streams.Find(watch.Scope{Resource: mirror.Applications, Namespace: key.Namespace}, key.Name)
}

// recentSpecsOf returns the reader for the applier of a target, which is in that cluster.
func (r *Reconciler) recentSpecsOf(s conditions.TargetSeen, in *cluster.Cluster) recentSpecs {
	return recentSpecs{Reader: in.Client, cluster: in.UID, streams: in.Streams, known: r.specs, trigger: *s.Trigger.Reported(), now: s.Now}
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

// applierCluster returns the cluster in which a trigger's applier is. provider is that of the trigger, or nil.
func applierCluster(clusters controller.Clusters, trigger v1alpha1.Trigger, provider *v1alpha1.KubeProvider) (*cluster.Cluster, error) {
	if provider == nil && trigger.Reported().ApplierCluster != "" {
		return nil, fmt.Errorf("its KubeProvider %s does not exist", trigger.Common().Cluster())
	}
	return clusters.Of(provider)
}
