package mirror

import (
	"cmp"
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/helm"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Claimable returns the objects that some targets watch, for one decision about their trigger.
func (m *Mirror) Claimable(ctx context.Context, names []types.NamespacedName) run.Claimable {
	w := claimable{ctx: ctx}
	for _, name := range names {
		if r := m.running(name); r != nil {
			w.targets = append(w.targets, watchingTarget{r, target.World{Live: r.target.Load().live}.Lookup()})
		}
	}
	return w
}

// EndUnclaimable ends a staying edit that Argo CD cannot keep, if the target has it.
func (m *Mirror) EndUnclaimable(name types.NamespacedName, stay run.Unclaimable) {
	if r := m.running(name); r != nil {
		r.change(func() bool {
			return r.state.Ledger.EndUnclaimable(object.Referred(stay.Object), stay.Edit, stay.Why, time.Now())
		})
	}
}

// claimable implements run.Claimable.
type claimable struct {
	ctx     context.Context
	targets []watchingTarget
}

type watchingTarget struct {
	*running
	lookup ledger.Live
}

// find returns an object and the target that watches it, or nil for both.
func (w claimable) find(o v1alpha1.ObjectReference) (*unstructured.Unstructured, *running) {
	for _, t := range w.targets {
		if live := t.lookup(object.Referred(o)); live != nil {
			return live, t.running
		}
	}
	return nil, nil
}

func (w claimable) Live(o v1alpha1.ObjectReference) map[string]any {
	if live, _ := w.find(o); live != nil {
		return live.Object
	}
	return nil
}

func (w claimable) FromChart(commit string, o v1alpha1.ObjectReference) (map[string]any, error) {
	live, r := w.find(o)
	if live == nil {
		return nil, nil
	}
	t := r.target.Load()
	folder, err := r.commits(t).Render(commit)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(w.ctx, helm.Within)
	defer cancel()
	all := helm.Releases{Charts: r.mirror.opts.Charts, Cluster: r.cluster, Team: r.name.Namespace, Folder: folder}
	rendered, err := r.application(t, all).NextSync(ctx, commit, live, &r.nextSyncs)
	r.logUnlessEnded(w.ctx, err, "cannot find out whether a kept field would hide a push")
	return rendered, err
}

func (w claimable) Key() *keep.Key {
	for _, t := range w.targets {
		if key := t.target.Load().Stays.Key; key != nil {
			return key
		}
	}
	return nil
}

// IgnoredByAnnotation returns the ignore rules in the annotations of the objects that some targets watch, in a fixed order.
func (m *Mirror) IgnoredByAnnotation(names []types.NamespacedName) (rules []v1alpha1.IgnoredFields) {
	for _, name := range names {
		r := m.running(name)
		if r == nil {
			continue
		}
		for _, live := range r.target.Load().live {
			if rule := argocd.IgnoredByAnnotation(live); rule != nil {
				rules = append(rules, *rule)
			}
		}
	}
	slices.SortFunc(rules, func(a, b v1alpha1.IgnoredFields) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return rules[:min(len(rules), v1alpha1.MaxObjects)]
}
