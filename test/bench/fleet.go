package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/bench/stats"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// fleet is Kustomizations of one GitRepository, each with a folder and a namespace. Unlike in the stories, no parent applies them:
// it would run for each push, on both sides.
type fleet struct {
	scene.Fleet
	*site
	receiver string // of gitmirror's push webhooks; "" if Flux is alone
	changes  int    // how many pushes and edits were made
	isHeld   bool
}

// newFleet creates n Kustomizations with one ConfigMap each, for one part. If there is a receiver, they are to be held. They are
// then created suspended, because the hold begins with an apply.
func (b *bench) newFleet(ctx context.Context, name string, n int, receiver string) (*fleet, error) {
	return b.newFleetIn(ctx, b.site, name, n, receiver)
}

// newFleetAlone creates such a fleet in the world without Holdfast, and waits until it has applied.
func (b *bench) newFleetAlone(ctx context.Context, name string, n int) (*fleet, error) {
	alone, err := b.siteOfFluxAlone(ctx)
	if err != nil {
		return nil, err
	}
	f, err := b.newFleetIn(ctx, alone, name+"-alone", n, "")
	if err != nil {
		return nil, err
	}
	return f, f.awaitFirstApplies(ctx)
}

func (b *bench) newFleetIn(ctx context.Context, where *site, name string, n int, receiver string) (*fleet, error) {
	say("%s: making %d Kustomizations", name, n)
	f := &fleet{site: where, receiver: receiver}
	name = "bench-" + name
	for i := range n {
		f.Children = append(f.Children, fmt.Sprintf("%s-%03d", name, i))
	}
	files := scene.Levels("info", append([]string{name}, f.Children...)...)
	var err error
	if f.Team, err = scene.New(ctx, f.world, scene.Options{Name: name, Files: files, Path: "apps/" + name, NoHold: true, Hold: b.hold}); err != nil {
		return nil, err
	}
	b.afterPart(f.remove)
	ofTeam := &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.FluxNamespace, Name: name}}
	if err := f.admin.Delete(ctx, ofTeam); err != nil {
		return nil, err
	}
	return f, f.each(func(child string) error {
		if err := f.admin.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: child}}); err != nil {
			return err
		}
		return f.admin.Create(ctx, &kustomizev1.Kustomization{
			ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: child},
			Spec: kustomizev1.KustomizationSpec{
				Path: "./apps/" + child, Interval: metav1.Duration{Duration: time.Hour}, Prune: true, Suspend: receiver != "",
				SourceRef: kustomizev1.CrossNamespaceSourceReference{Kind: sourcev1.GitRepositoryKind, Namespace: cluster.FluxNamespace, Name: name},
			},
		})
	})
}

// twinFleets returns n Kustomizations with the settings of holdfast adopt and full histories, and n under Flux alone.
func (b *bench) twinFleets(ctx context.Context, name string, n int) (held, alone *fleet, err error) {
	return b.twinFleetsWith(ctx, name, n, func(*fleet) error { return nil })
}

// twinFleetsWith is twinFleets with a change of the held fleet before its hold. A later change of a spec would cause an apply.
func (b *bench) twinFleetsWith(ctx context.Context, name string, n int, change func(*fleet) error) (held, alone *fleet, err error) {
	receiver, err := b.startHoldfast(ctx)
	if err != nil {
		return nil, nil, err
	}
	if alone, err = b.newFleetAlone(ctx, name, n); err != nil {
		return nil, nil, err
	}
	if held, err = b.newFleet(ctx, name+"-held", n, receiver); err != nil {
		return nil, nil, err
	}
	if err := change(held); err != nil {
		return nil, nil, err
	}
	if _, err := held.adopt(ctx); err != nil {
		return nil, nil, err
	}
	return held, alone, held.fillHistories(ctx)
}

// each calls do for all children, four at a time.
func (f *fleet) each(do func(child string) error) error {
	return slices.Repeat(users{f.admin}, 4).each(len(f.Children), func(_ client.Client, i int) error { return do(f.Children[i]) })
}

// bound is the time limit for an operation of each child, on a busy machine.
func (f *fleet) bound() time.Duration {
	return cycleBound + time.Duration(len(f.Children))*3*time.Second
}

// adopt holds the fleet with the settings of holdfast adopt, and returns how long it took until each child had applied.
func (f *fleet) adopt(ctx context.Context) (time.Duration, error) {
	begin := time.Now()
	if err := f.hold(ctx, v1alpha1.TriggerSpec{QuietPeriod: &metav1.Duration{}}, v1alpha1.GitTargetCommit{}); err != nil {
		return 0, err
	}
	took := time.Since(begin)
	err := f.each(func(child string) error { return useDefaultQuietPeriod(ctx, f.admin, f.trigger(child)) })
	return took, errors.Join(err, f.TakeNotices(ctx))
}

// hold creates the objects of Holdfast, and waits until each trigger has finished an operation.
func (f *fleet) hold(ctx context.Context, trigger v1alpha1.TriggerSpec, commit v1alpha1.GitTargetCommit) error {
	f.isHeld = true
	create := func() error {
		err := f.Hold(ctx, trigger, commit, f.Children...)
		if err != nil || f.Options.Hold != v1alpha1.HoldLocal {
			return err
		}
		return f.each(func(child string) error { return f.resumeOnceHeld(ctx, child) })
	}
	_, err := awaitObjects(ctx, f, &v1alpha1.FluxTriggerList{}, len(f.Children), create, func(t *v1alpha1.FluxTrigger) bool {
		return len(t.Status.History) > 0 && t.Status.History[0].Phase == v1alpha1.OperationSucceeded
	})
	return err
}

func (f *fleet) fillHistories(ctx context.Context) error {
	return f.each(func(child string) error { return fillHistory(ctx, f.admin, f.trigger(child)) })
}

// trigger returns the trigger of a child, with only its name.
func (f *fleet) trigger(child string) *v1alpha1.FluxTrigger {
	return &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: f.Name, Name: child}}
}

func (f *fleet) awaitFirstApplies(ctx context.Context) error {
	return f.Within(f.bound()).Await(ctx, "each Kustomization has applied", func(ctx context.Context) (bool, string, error) {
		revisions, err := f.Revisions(ctx)
		return !slices.Contains(slices.Collect(maps.Values(revisions)), ""), "one has not", err
	})
}

// remove deletes the fleet, and waits until its Kustomizations and triggers are gone. One request for hundreds of objects would exceed
// the API server's time limit.
func (f *fleet) remove(ctx context.Context) error {
	err := f.each(func(child string) error {
		name := metav1.ObjectMeta{Namespace: f.Name, Name: child}
		objects := []client.Object{&kustomizev1.Kustomization{ObjectMeta: name}}
		if f.isHeld {
			objects = append(objects, &v1alpha1.GitTarget{ObjectMeta: name}, &v1alpha1.WatchRule{ObjectMeta: name}, f.trigger(child))
		}
		for _, o := range objects {
			if err := client.IgnoreNotFound(f.admin.Delete(ctx, o)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	in, one := client.InNamespace(f.Name), client.Limit(1)
	return f.Within(f.bound()).Await(ctx, "the fleet is gone", func(ctx context.Context) (bool, string, error) {
		var appliers kustomizev1.KustomizationList
		var triggers v1alpha1.FluxTriggerList
		err := errors.Join(f.admin.List(ctx, &appliers, in, one), f.admin.List(ctx, &triggers, in, one))
		return len(appliers.Items)+len(triggers.Items) == 0, "a Kustomization or a trigger is left", err
	})
}

// timeRemoval is remove as a contestant.
func (f *fleet) timeRemoval(ctx context.Context) (time.Duration, error) {
	begin := time.Now()
	err := f.remove(ctx)
	return time.Since(begin), err
}

func mergePatch(ctx context.Context, c client.Client, o client.Object, patch string) error {
	return c.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(patch)))
}

// awaitObjects calls cause, and watches the fleet's objects of one kind until n of them have changed and match. It returns
// the time from that call until each has matched.
func awaitObjects[T client.Object](ctx context.Context, f *fleet, list client.ObjectList, n int, cause func() error, matches func(T) bool) (stats.Sample, error) {
	ctx, cancel := context.WithTimeout(ctx, f.bound())
	defer cancel()
	in := client.InNamespace(f.Name)
	if err := f.admin.List(ctx, list, in, client.Limit(1)); err != nil {
		return nil, err
	}
	stream, err := f.admin.Watch(ctx, list, in, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}})
	if err != nil {
		return nil, err
	}
	defer stream.Stop()
	begin, failed := time.Now(), make(chan error, 1)
	go func() { failed <- cause() }() // the API server ends a watch that is not read
	matched := map[string]time.Duration{}
	for len(matched) < n {
		select {
		case err := <-failed:
			if err != nil {
				return nil, err
			}
		case event, open := <-stream.ResultChan():
			if !open {
				return nil, fmt.Errorf("the watch of %T ended after %d of %d objects", list, len(matched), n)
			}
			if o, ok := event.Object.(T); ok && matches(o) && matched[o.GetName()] == 0 {
				matched[o.GetName()] = time.Since(begin)
			}
		}
	}
	return slices.Collect(maps.Values(matched)), nil
}
