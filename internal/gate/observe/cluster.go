// Package observe observes what an apply would do to each object, for package gate to judge.
//
// It only reads, and sends dry runs. An error means that the apply cannot be planned, and has no secret value.
package observe

import (
	"context"
	"fmt"
	"slices"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"golang.org/x/sync/errgroup"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
)

// atOnce is how many requests one survey has under way.
const atOnce = 8

// cluster is the API server, as the identity that would apply sees it.
type cluster struct {
	client.Client
	discovery discovery.DiscoveryInterface

	// These are read once, so a cluster serves one plan.
	servedKinds func() []string
	censuses    *memo[string, *census] // by namespace
	inventories *memo[client.ObjectKey, sets.Set[v1alpha1.ObjectReference]]
}

// configAs returns a copy of config that impersonates user, unless that is empty.
func configAs(config *rest.Config, user string) *rest.Config {
	config = rest.CopyConfig(config)
	config.QPS, config.WarningHandler, config.WarningHandlerWithContext = -1, rest.NoWarnings{}, rest.NoWarnings{} // a warning can quote a value
	if user != "" {
		config.Impersonate = rest.ImpersonationConfig{UserName: user}
	}
	return config
}

// connect returns a cluster that knows no kind yet, because kinds come and go. user is impersonated, unless it is empty.
func connect(config *rest.Config, user string) (c cluster, err error) {
	config = configAs(config, user)
	c.censuses = &memo[string, *census]{}
	c.inventories = &memo[client.ObjectKey, sets.Set[v1alpha1.ObjectReference]]{}
	if c.discovery, err = discovery.NewDiscoveryClientForConfig(config); err == nil {
		c.Client, err = client.New(config, client.Options{})
	}
	c.servedKinds = sync.OnceValue(c.discoverKinds)
	return c, err
}

// discoverKinds returns the kinds of the groups that answer. If none does, the census fails the plan.
func (c cluster) discoverKinds() (kinds []string) {
	groups, _ := c.discovery.ServerPreferredResources()
	for _, group := range groups {
		for _, r := range group.APIResources {
			kinds = append(kinds, r.Kind)
		}
	}
	return kinds
}

// Reference returns the name of an object.
func Reference(o *unstructured.Unstructured) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Group: o.GroupVersionKind().Group, Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName()}
}

// live returns an object, or nil if it or its kind does not exist.
func (c cluster) live(ctx context.Context, ref v1alpha1.ObjectReference, version ...string) (*unstructured.Unstructured, error) {
	mapping, err := c.RESTMapper().RESTMapping(schema.GroupKind{Group: ref.Group, Kind: ref.Kind}, version...)
	o := &unstructured.Unstructured{}
	switch {
	case meta.IsNoMatchError(err) && len(version) > 0:
		return c.live(ctx, ref)
	case meta.IsNoMatchError(err):
		return nil, nil
	case err == nil:
		o.SetGroupVersionKind(mapping.GroupVersionKind)
		if err = c.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, o); err == nil {
			return o, nil
		}
	}
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read %s: %w", gate.Name(ref), err)
	}
	return nil, nil
}

// each observes items side by side, and leaves out those for which observe returns nil. Its error is that of the first item.
func each[T, R any](items []T, observe func(T) (*R, error)) (all []R, _ error) {
	results, errs := make([]*R, len(items)), make([]error, len(items))
	var g errgroup.Group
	g.SetLimit(atOnce)
	for i, item := range items {
		g.Go(func() error {
			results[i], errs[i] = observe(item)
			return nil
		})
	}
	_ = g.Wait() // errs has the errors
	if err := firstOrRejections(errs); err != nil {
		return nil, err
	}
	for _, o := range results {
		if o != nil {
			all = append(all, *o)
		}
	}
	return all, nil
}

const fluxGroup = "kustomize.toolkit.fluxcd.io"

// appliersOf returns the appliers whose marks a live object has. A Kustomization comes first.
func appliersOf(live *unstructured.Unstructured) (names []string) {
	m := tracking.Of(live)
	if m.Kustomization.Name != "" {
		names = append(names, "Kustomization "+m.Kustomization.Namespace+"/"+m.Kustomization.Name)
	}
	if m.TracksName(live.GetName()) { // Argo CD reports a copy in another namespace as shared too
		names = append(names, "Application "+string(m.Application))
	}
	if m.Source.Name != "" {
		names = append(names, "GitOpsSource "+m.Source.Namespace+"/"+m.Source.Name)
	}
	if m.Release.Name != "" {
		names = append(names, "Helm release "+m.Release.Name)
	}
	return names
}

// leftInventory reports whether the Kustomization in the labels of a live object no longer has it. Flux leaves its labels on
// an object that it does not prune. The labels count if that Kustomization cannot be read: it may be in another cluster.
func (c cluster) leftInventory(ctx context.Context, live *unstructured.Unstructured) bool {
	key := client.ObjectKey(tracking.Of(live).Kustomization)
	if key.Name == "" {
		return false
	}
	inventory, err := c.inventories.get(key, func() (sets.Set[v1alpha1.ObjectReference], error) {
		o, err := c.live(ctx, v1alpha1.ObjectReference{Group: fluxGroup, Kind: kustomizationKind.Kind, Namespace: key.Namespace, Name: key.Name})
		if o == nil {
			return nil, err
		}
		var k kustomizev1.Kustomization
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &k); err != nil || k.Status.Inventory == nil {
			return nil, err
		}
		return sets.New(ownership.Applied(&k)...), nil
	})
	return err == nil && inventory != nil && !inventory.Has(Reference(live))
}

// observed returns who has a live object, and what goes with it. live may be nil. captured reports whether it counts as a
// user's edit if no applier has it.
func (c cluster) observed(ctx context.Context, o gate.Observed, live *unstructured.Unstructured, applier string, captured bool) (_ *gate.Observed, err error) {
	if live == nil {
		return &o, nil
	}
	o.UID, o.Owner = string(live.GetUID()), gate.Nobody
	others := appliersOf(live)
	if !slices.Contains(others, applier) && c.leftInventory(ctx, live) {
		others = others[1:]
	}
	switch {
	case slices.Contains(others, applier), len(others) == 0 && captured:
		o.Owner = gate.Ours
	case len(others) > 0:
		o.Owner, o.Other = gate.Another, others[0]
	}
	if o.Destroys() {
		if o.Along, o.Unseen, err = c.along(ctx, live); err != nil {
			return nil, fmt.Errorf("find what goes with %s: %w", gate.Name(o.Object), err)
		}
	}
	if o.Destroys() || len(o.Along) > 0 {
		o.Kinds = c.servedKinds()
	}
	return &o, nil
}

// ApprovalsCount reports whether the API server checks who approves.
func ApprovalsCount(ctx context.Context, live client.Reader) bool {
	var binding admissionv1.ValidatingAdmissionPolicyBinding
	name := client.ObjectKey{Name: v1alpha1.ApprovalPolicy}
	return live.Get(ctx, name, &admissionv1.ValidatingAdmissionPolicy{}) == nil && live.Get(ctx, name, &binding) == nil &&
		binding.Spec.PolicyName == name.Name && slices.Contains(binding.Spec.ValidationActions, admissionv1.Deny)
}

// isMirrored reports whether gitmirror commits such an object when a user creates it.
func isMirrored(kinds []v1alpha1.MirroredKind, live *unstructured.Unstructured) bool {
	return live != nil && len(live.GetOwnerReferences()) == 0 && slices.ContainsFunc(kinds, func(k v1alpha1.MirroredKind) bool {
		return k.Group == live.GroupVersionKind().Group && k.Kind == live.GetKind() && (k.Namespace == "" || k.Namespace == live.GetNamespace())
	})
}
