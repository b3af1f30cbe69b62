package mirror

import (
	"context"

	fluxgit "github.com/fluxcd/pkg/git"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

// The resources of a Fetcher.
var (
	GitRepositories = schema.GroupVersionResource{Group: "source.toolkit.fluxcd.io", Version: "v1", Resource: "gitrepositories"}
	Applications    = schema.GroupVersionResource{Group: "argoproj.io", Version: "v1alpha1", Resource: "applications"}
)

// Fetcher is the object whose status says which commit Flux or Argo CD has seen.
type Fetcher struct {
	Cluster  *cluster.Cluster // of the applier
	Resource schema.GroupVersionResource
	types.NamespacedName
}

// commitIn returns the commit in a state of the fetcher, or "". o may be nil.
func (f Fetcher) commitIn(o *unstructured.Unstructured) string {
	if o == nil {
		return ""
	}
	if f.Resource == Applications {
		var a argocd.Application
		sync, _, _ := unstructured.NestedMap(o.Object, "status", "sync")
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(sync, &a.Status.Sync); err != nil {
			return ""
		}
		return a.SeenRevision()
	}
	revision, _, _ := unstructured.NestedString(o.Object, "status", "artifact", "revision")
	return fluxgit.ExtractHashFromRevision(revision).String()
}

// Notice tells the branches of a GitProvider that its host has sent a webhook: about a pull request, or else a push.
func (m *Mirror) Notice(provider types.NamespacedName, ofRequest bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for key, b := range m.branches {
		if key.provider == provider {
			b.worker.Notice(branch.Noticed{FromHost: true, OfRequest: ofRequest})
		}
	}
}

// follow has the branch fetched whenever f sees a commit that is not the tip. Only the owner calls it.
func (r *running) follow(f Fetcher) {
	if r.unfollow != nil {
		r.unfollow()
	}
	if f == (Fetcher{}) {
		return
	}
	var ctx context.Context
	ctx, r.unfollow = context.WithCancel(r.ctx)
	sub := f.Cluster.Streams.SubscribeTo(watch.Scope{Resource: f.Resource, Namespace: f.Namespace}, f.Name)
	r.mirror.lines.Go(func() {
		defer sub.Close()
		for ev, err := sub.Next(ctx); err == nil; ev, err = sub.Next(ctx) {
			r.sawFetch(f.commitIn(ev.New))
			if commit := f.commitIn(ev.New); ev.Old != nil && commit != "" && commit != f.commitIn(ev.Old) && commit != r.branchState().Tip {
				r.branch.worker.Notice(branch.Noticed{})
			}
		}
	})
}
