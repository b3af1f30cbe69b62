package observe

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
)

// The kinds whose deletion takes objects along that do not name them as an owner.
var (
	namespaceKind     = schema.GroupKind{Kind: "Namespace"}
	crdKind           = schema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}
	kustomizationKind = schema.GroupKind{Group: fluxGroup, Kind: "Kustomization"}
	applicationKind   = schema.GroupKind{Group: "argoproj.io", Kind: "Application"}

	containers = []schema.GroupKind{namespaceKind, crdKind, kustomizationKind, applicationKind}
)

// cascade collects what is deleted with one object.
type cascade struct {
	cluster
	found    []gate.Dependent
	index    map[v1alpha1.ObjectReference]int // into found
	searched map[string]*census               // by namespace
	unread   []gate.Unseen                    // volumes of claims
}

func (c cluster) newCascade() *cascade {
	return &cascade{cluster: c, index: map[v1alpha1.ObjectReference]int{}, searched: map[string]*census{}}
}

// along returns all that is deleted with an object, and the kinds in which it could not search.
func (c cluster) along(ctx context.Context, o *unstructured.Unstructured) ([]gate.Dependent, []gate.Unseen, error) {
	walk := c.newCascade()
	walk.add(gate.Dependent{Object: Reference(o), UID: string(o.GetUID())})
	if err := walk.follow(ctx); err != nil {
		return nil, nil, err
	}
	return walk.found[1:], walk.unseen(), nil
}

// alongUpdate is along for what a controller deletes because its object is updated. None of that counts as a deletion.
func (c cluster) alongUpdate(ctx context.Context, live, updated *unstructured.Unstructured) ([]gate.Dependent, []gate.Unseen, error) {
	var first []gate.Dependent
	var err error
	switch live.GroupVersionKind().GroupKind() {
	case statefulSetKind:
		first, err = c.scaledAway(ctx, live, updated)
	case kustomizationKind:
		first, err = c.leftBehind(ctx, live, updated)
	}
	if err != nil {
		return nil, nil, err
	}
	walk := c.newCascade()
	for _, d := range first {
		walk.add(d)
	}
	if err := walk.follow(ctx); err != nil {
		return nil, nil, err
	}
	for i := range walk.found {
		walk.found[i].Derived = true
	}
	return walk.found, walk.unseen(), nil
}

// follow adds all that goes with the objects that were found.
func (w *cascade) follow(ctx context.Context) error {
	for i := 0; i < len(w.found); i++ {
		parent := w.found[i]
		if parent.UID == "" { // it is in another cluster
			continue
		}
		w.addVolume(ctx, parent.Object)
		if err := w.addContents(ctx, parent); err != nil {
			return err
		}
		if err := w.addOwned(ctx, parent); err != nil {
			return err
		}
	}
	return nil
}

func (w *cascade) add(d gate.Dependent) {
	i, known := w.index[d.Object]
	switch {
	case !known:
		w.index[d.Object] = len(w.found)
		w.found = append(w.found, d)
	case len(d.Owners) == 0: // a further owner does not keep it
		w.found[i] = d
	}
}

func (w *cascade) addContents(ctx context.Context, parent gate.Dependent) error {
	if !slices.Contains(containers, schema.GroupKind{Group: parent.Object.Group, Kind: parent.Object.Kind}) {
		return nil
	}
	live, err := w.live(ctx, parent.Object)
	if live == nil {
		return err
	}
	contents, err := w.contents(ctx, live)
	for _, d := range contents {
		w.add(d)
	}
	return err
}

// addOwned adds the objects that name parent as an owner. Only a cluster-scoped object can own objects of several namespaces.
func (w *cascade) addOwned(ctx context.Context, parent gate.Dependent) error {
	all := w.searched[""]
	if all == nil {
		var err error
		if all, err = w.census(ctx, parent.Object.Namespace); err != nil {
			return err
		}
		w.searched[parent.Object.Namespace] = all
	}
	for _, m := range all.ownedBy[types.UID(parent.UID)] {
		if _, known := w.index[m.ref]; !known {
			w.add(gate.Dependent{Object: m.ref, UID: string(m.uid), Derived: true, Owners: w.presentOwners(ctx, m, parent.UID)})
		}
	}
	return nil
}

// presentOwners returns parent, and the uids of the other owners that keep m from the garbage collector.
// An owner that cannot be read does not count.
func (c cluster) presentOwners(ctx context.Context, m member, parent string) []string {
	uids := []string{parent}
	for _, owner := range m.owners {
		if string(owner.UID) != parent && c.hasOwner(ctx, m.ref.Namespace, owner) {
			uids = append(uids, string(owner.UID))
		}
	}
	return uids
}

func (c cluster) hasOwner(ctx context.Context, namespace string, owner metav1.OwnerReference) bool {
	kind := kindOfOwner(owner)
	live, _ := c.live(ctx, v1alpha1.ObjectReference{Group: kind.Group, Kind: kind.Kind, Namespace: namespace, Name: owner.Name})
	return live != nil && live.GetUID() == owner.UID && live.GetDeletionTimestamp() == nil
}

// orphans reports whether an update gives an object new owners of which none exists, as a file from another cluster does.
func (c cluster) orphans(ctx context.Context, live, updated *unstructured.Unstructured) bool {
	owners := updated.GetOwnerReferences()
	if len(owners) == 0 || equality.Semantic.DeepEqual(owners, live.GetOwnerReferences()) {
		return false
	}
	return !slices.ContainsFunc(owners, func(owner metav1.OwnerReference) bool { return c.hasOwner(ctx, live.GetNamespace(), owner) })
}

func (w *cascade) unseen() []gate.Unseen {
	all := w.unread
	for namespace, searched := range w.searched {
		for _, u := range searched.unlisted {
			all = append(all, gate.Unseen{Kind: u.kind.Kind, Namespace: namespace, Why: u.err.Error(), Owns: searched.below(u.kind)})
		}
	}
	return all
}

// contents returns the objects that a Namespace, CRD, Kustomization or Application deletes when it goes.
func (c cluster) contents(ctx context.Context, o *unstructured.Unstructured) ([]gate.Dependent, error) {
	switch o.GroupVersionKind().GroupKind() {
	case namespaceKind:
		return c.inNamespace(ctx, o.GetName())
	case crdKind:
		return c.ofKind(ctx, definedBy(o))
	case kustomizationKind:
		var k kustomizev1.Kustomization
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &k); err != nil || !prunesOnDelete(&k) {
			return nil, err
		}
		return c.prunable(ctx, &k)
	case applicationKind:
		var a argocd.Application
		cascades := slices.ContainsFunc(o.GetFinalizers(), func(f string) bool { return strings.HasPrefix(f, "resources-finalizer.argocd.argoproj.io") })
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &a); err != nil || !cascades {
			return nil, err
		}
		return c.ofApplication(ctx, &a)
	}
	return nil, nil
}

// ofApplication returns the objects that an Application deletes when it goes.
func (c cluster) ofApplication(ctx context.Context, a *argocd.Application) ([]gate.Dependent, error) {
	var refs []v1alpha1.ObjectReference
	for _, r := range a.Status.Resources {
		refs = append(refs, v1alpha1.ObjectReference(r.Resource))
	}
	to := a.Spec.Destination
	deletes := func(live *unstructured.Unstructured) bool { return !argocd.HasOption(live, "Delete=false") }
	all, err := c.deleted(ctx, refs, to.InCluster(), deletes)
	if err != nil || to.InCluster() || to.Name == "" {
		return all, err
	}
	// A Secret of Argo CD can give any name to this cluster. So an object here counts too, unless another Application tracks it.
	here, err := c.deleted(ctx, refs, true, func(live *unstructured.Unstructured) bool {
		tracker := string(tracking.Of(live).Application)
		return deletes(live) && (tracker == "" || tracker == a.InstanceName())
	})
	return append(all, here...), err
}

// prunable returns the objects that a Kustomization deletes if they leave Git.
func (c cluster) prunable(ctx context.Context, k *kustomizev1.Kustomization) ([]gate.Dependent, error) {
	return c.deleted(ctx, ownership.Applied(k), k.Spec.KubeConfig == nil, func(live *unstructured.Unstructured) bool { return c.fluxMayPrune(ctx, k, live) })
}

// leftBehind returns the objects that a child Kustomization may prune, because an update gives it other files or other names.
// The plan does not build the child's folder. A child with a hold and a fenced gate plans for itself.
func (c cluster) leftBehind(ctx context.Context, live, updated *unstructured.Unstructured) ([]gate.Dependent, error) {
	var before, after kustomizev1.Kustomization
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &before); err != nil {
		return nil, err
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(updated.Object, &after); err != nil {
		return nil, err
	}
	was, is := before.Spec, after.Spec
	sameFiles := path.Join("/", was.Path) == path.Join("/", is.Path) && sourceOf(before) == sourceOf(after)
	sameNames := was.TargetNamespace == is.TargetNamespace && was.NamePrefix == is.NamePrefix && was.NameSuffix == is.NameSuffix
	if !is.Prune || sameFiles && sameNames || ownership.Gated(live) {
		return nil, nil
	}
	return c.prunable(ctx, &before)
}

// sourceOf returns the source of a Kustomization, whichever way it is written.
func sourceOf(k kustomizev1.Kustomization) kustomizev1.CrossNamespaceSourceReference {
	ref := k.Spec.SourceRef
	ref.APIVersion, ref.Namespace = "", cmp.Or(ref.Namespace, k.Namespace)
	return ref
}

// definedBy returns the kind of a CRD.
func definedBy(crd *unstructured.Unstructured) (kind schema.GroupKind) {
	kind.Group, _, _ = unstructured.NestedString(crd.Object, "spec", "group")
	kind.Kind, _, _ = unstructured.NestedString(crd.Object, "spec", "names", "kind")
	return kind
}

// deleted returns those objects of an applier that it deletes. In another cluster, all count.
func (c cluster) deleted(ctx context.Context, refs []v1alpha1.ObjectReference, here bool, deletes func(*unstructured.Unstructured) bool) (all []gate.Dependent, _ error) {
	for _, ref := range refs {
		if !here {
			all = append(all, gate.Dependent{Object: ref})
			continue
		}
		live, err := c.live(ctx, ref)
		if err != nil {
			return nil, err
		}
		if live != nil && deletes(live) {
			all = append(all, gate.Dependent{Object: ref, UID: string(live.GetUID())})
		}
	}
	return all, nil
}

func (c cluster) inNamespace(ctx context.Context, namespace string) ([]gate.Dependent, error) {
	all, err := c.census(ctx, namespace)
	switch {
	case err != nil:
		return nil, err
	case all.undiscovered != nil:
		return nil, all.undiscovered
	case len(all.unlisted) > 0:
		return nil, all.unlisted[0].err
	}
	return asContents(all.members), nil
}

func (c cluster) ofKind(ctx context.Context, kind schema.GroupKind) ([]gate.Dependent, error) {
	mapping, err := c.RESTMapper().RESTMapping(kind)
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	members, err := c.list(ctx, mapping.GroupVersionKind, "")
	return asContents(members), err
}

func asContents(members []member) []gate.Dependent {
	all := make([]gate.Dependent, len(members))
	for i, m := range members {
		kind, name := m.ref.Kind, m.ref.Name
		automatic := kind == "Endpoints" || kind == "Lease" || name == "kube-root-ca.crt" || kind == "ServiceAccount" && name == "default"
		all[i] = gate.Dependent{Object: m.ref, UID: string(m.uid), Derived: automatic || len(m.owners) > 0}
	}
	return all
}
