package handover

import (
	"context"
	"maps"
	"slices"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// listFrom is the number of objects from which one list costs less than reading each.
const listFrom = 4

// collection is what one list returns.
type collection struct {
	kind       schema.GroupVersionKind
	namespace  string
	hasContent bool // else only the metadata is read
}

// Owners has the managed fields of some objects of a Kustomization at one moment.
type Owners map[v1alpha1.InventoryObject][]metav1.ManagedFieldsEntry

// ReadOwners reads the metadata of objects that k applies, with about one request for each kind and namespace. c has the rights of k.
// An object that c may not read has no entries, because Flux cannot apply that either. If a read fails, ReadOwners returns the error
// beside the objects of the other kinds and namespaces.
func ReadOwners(ctx context.Context, c client.Reader, k *kustomizev1.Kustomization, objects []v1alpha1.InventoryObject) (Owners, error) {
	return managedFieldsOf(ctx, c, labelsOf(v1alpha1.NamespacedReference{Namespace: k.Namespace, Name: k.Name}), objects)
}

// Changed returns those of the objects that people have written, in their order.
func (owners Owners) Changed(objects []v1alpha1.InventoryObject) (changed []v1alpha1.ObjectReference) {
	for _, o := range objects {
		if len(writers.ChangesByPeople(owners[o])) > 0 {
			changed = append(changed, o.ObjectReference)
		}
	}
	return changed
}

// Others returns those of the objects that were read, and that show no write of a person.
func (owners Owners) Others(objects []v1alpha1.InventoryObject) (others []v1alpha1.ObjectReference) {
	for _, o := range objects {
		if len(owners[o]) > 0 && len(writers.ChangesByPeople(owners[o])) == 0 {
			others = append(others, o.ObjectReference)
		}
	}
	return others
}

// labelsOf returns the labels that Flux gives the objects of a Kustomization.
func labelsOf(k v1alpha1.NamespacedReference) client.MatchingLabels {
	return client.MatchingLabels{tracking.KustomizationName: k.Name, tracking.KustomizationNamespace: k.Namespace}
}

// managedFieldsOf returns the entries of objects, most of which have the labels in applied. If a read fails, it returns the error
// beside the other objects.
func managedFieldsOf(ctx context.Context, c client.Reader, applied client.MatchingLabels, objects []v1alpha1.InventoryObject,
) (map[v1alpha1.InventoryObject][]metav1.ManagedFieldsEntry, error) {
	all := map[v1alpha1.InventoryObject][]metav1.ManagedFieldsEntry{}
	noContent := func(schema.GroupKind) bool { return false }
	err := readEach(ctx, c, applied, objects, noContent, func(o v1alpha1.InventoryObject, live metav1.Object) { all[o] = live.GetManagedFields() })
	return all, err
}

// ReadEach reads objects as ReadOwners does, and calls visit for one at a time. It leaves out those that do not exist, or that c may
// not read. visit gets an Unstructured if needsContent is true for the kind, and otherwise only the metadata.
func ReadEach(ctx context.Context, c client.Reader, k *kustomizev1.Kustomization, objects []v1alpha1.InventoryObject,
	needsContent func(schema.GroupKind) bool, visit func(v1alpha1.InventoryObject, metav1.Object),
) error {
	return readEach(ctx, c, labelsOf(v1alpha1.NamespacedReference{Namespace: k.Namespace, Name: k.Name}), objects, needsContent, visit)
}

func readEach(ctx context.Context, c client.Reader, applied client.MatchingLabels, objects []v1alpha1.InventoryObject,
	needsContent func(schema.GroupKind) bool, visit func(v1alpha1.InventoryObject, metav1.Object),
) error {
	collections := map[collection][]v1alpha1.InventoryObject{}
	for _, o := range objects {
		kind := schema.GroupVersionKind{Group: o.Group, Version: o.Version, Kind: o.Kind}
		in := collection{kind, o.Namespace, needsContent(kind.GroupKind())}
		if !slices.Contains(collections[in], o) {
			collections[in] = append(collections[in], o)
		}
	}
	var mu sync.Mutex
	_, err := each(slices.Collect(maps.Keys(collections)), func(in collection) (string, error) {
		found, err := in.read(ctx, c, applied, collections[in])
		mu.Lock()
		defer mu.Unlock()
		for _, o := range collections[in] {
			if live := found[o.Name]; live != nil {
				visit(o, live)
			}
		}
		return "", err
	})
	return err
}

// read returns objects by name. It reads those singly that the list lacks, because kubectl replace drops
// Flux's labels, and because Flux needs no right to list.
func (in collection) read(ctx context.Context, c client.Reader, applied client.MatchingLabels, objects []v1alpha1.InventoryObject,
) (map[string]client.Object, error) {
	found := map[string]client.Object{}
	if len(objects) >= listFrom {
		_, list := in.empty()
		if err := ignoreUnreadable(c.List(ctx, list, client.InNamespace(in.namespace), applied)); err != nil {
			return nil, err
		}
		_ = meta.EachListItem(list, func(item runtime.Object) error { // it fails only for what is no list
			live := item.(client.Object)
			found[live.GetName()] = live
			return nil
		})
	}
	for _, o := range objects {
		if found[o.Name] != nil {
			continue
		}
		live, _ := in.empty()
		if err := c.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: o.Name}, live); err == nil {
			found[o.Name] = live
		} else if ignoreUnreadable(err) != nil {
			return nil, err
		}
	}
	return found, nil
}

// empty returns an object and a list to read into.
func (in collection) empty() (one client.Object, list client.ObjectList) {
	one, list = &metav1.PartialObjectMetadata{}, &metav1.PartialObjectMetadataList{}
	if in.hasContent {
		one, list = &unstructured.Unstructured{}, &unstructured.UnstructuredList{}
	}
	one.GetObjectKind().SetGroupVersionKind(in.kind)
	list.GetObjectKind().SetGroupVersionKind(in.kind.GroupVersion().WithKind(in.kind.Kind + "List"))
	return one, list
}

func ignoreUnreadable(err error) error {
	if apierrors.IsForbidden(err) || meta.IsNoMatchError(err) {
		return nil
	}
	return client.IgnoreNotFound(err)
}
