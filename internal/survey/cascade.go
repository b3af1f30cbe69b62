package survey

import (
	"context"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/gate"
)

// The kinds whose deletion takes other objects along.
var (
	namespaceKind     = schema.GroupKind{Kind: "Namespace"}
	crdKind           = schema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}
	kustomizationKind = schema.GroupKind{Group: fluxGroup, Kind: "Kustomization"}
	applicationKind   = schema.GroupKind{Group: "argoproj.io", Kind: "Application"}
	statefulSetKind   = schema.GroupKind{Group: "apps", Kind: "StatefulSet"}

	cascading = []schema.GroupKind{namespaceKind, crdKind, kustomizationKind, applicationKind, statefulSetKind}
)

// along returns all that is deleted with an object, apart from what is seen.
func (c cluster) along(ctx context.Context, o *unstructured.Unstructured, seen map[v1alpha1.ObjectReference]bool) (all []gate.Dependent, _ error) {
	direct, err := c.dependents(ctx, o)
	for _, d := range direct {
		if seen[d.Object] {
			continue
		}
		if seen[d.Object], all = true, append(all, d); !slices.Contains(cascading, schema.GroupKind{Group: d.Object.Group, Kind: d.Object.Kind}) {
			continue
		}
		live, err := c.live(ctx, d.Object)
		var more []gate.Dependent
		if live != nil {
			more, err = c.along(ctx, live, seen)
		}
		if all = append(all, more...); err != nil {
			return nil, err
		}
	}
	return all, err
}

func (c cluster) dependents(ctx context.Context, o *unstructured.Unstructured) ([]gate.Dependent, error) {
	switch o.GroupVersionKind().GroupKind() {
	case namespaceKind:
		return c.inNamespace(ctx, o.GetName())
	case crdKind:
		return c.list(ctx, definedBy(o), "", nil)
	case statefulSetKind:
		if policy, _, _ := unstructured.NestedString(o.Object, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted"); policy == "Delete" {
			return c.list(ctx, schema.GroupKind{Kind: "PersistentVolumeClaim"}, o.GetNamespace(), o)
		}
	case kustomizationKind:
		var k kustomizev1.Kustomization
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &k); err != nil || !prunesOnDelete(&k) {
			return nil, err
		}
		return c.deleted(ctx, inventory(&k), k.Spec.KubeConfig == nil, func(live *unstructured.Unstructured) bool { return mayPrune(nameOf(&k), live) })
	case applicationKind:
		var a argocd.Application
		cascades := slices.ContainsFunc(o.GetFinalizers(), func(f string) bool { return strings.HasPrefix(f, "resources-finalizer.argocd.argoproj.io") })
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &a); err != nil || !cascades {
			return nil, err
		}
		var refs []v1alpha1.ObjectReference
		for _, r := range a.Status.Resources {
			refs = append(refs, v1alpha1.ObjectReference(r.Resource))
		}
		return c.deleted(ctx, refs, a.Spec.Destination.InCluster(), func(live *unstructured.Unstructured) bool { return !hasOption(live, "Delete=false") })
	}
	return nil, nil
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
		if here {
			live, err := c.live(ctx, ref)
			if err != nil {
				return nil, err
			}
			if live == nil || !deletes(live) {
				continue
			}
		}
		all = append(all, gate.Dependent{Object: ref})
	}
	return all, nil
}

func (c cluster) inNamespace(ctx context.Context, namespace string) (all []gate.Dependent, _ error) {
	groups, err := c.discovery.ServerPreferredNamespacedResources()
	if err != nil {
		return nil, err
	}
	for _, group := range groups {
		for _, r := range group.APIResources {
			if !slices.Contains(r.Verbs, "list") || !slices.Contains(r.Verbs, "delete") || r.Kind == "Event" {
				continue
			}
			more, err := c.list(ctx, schema.FromAPIVersionAndKind(group.GroupVersion, r.Kind).GroupKind(), namespace, nil)
			if all = append(all, more...); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

// list returns the objects of a kind. If owner is not nil, it returns only those that it controls.
func (c cluster) list(ctx context.Context, kind schema.GroupKind, namespace string, owner metav1.Object) (all []gate.Dependent, _ error) {
	mapping, err := c.RESTMapper().RESTMapping(kind)
	if meta.IsNoMatchError(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	var list metav1.PartialObjectMetadataList
	list.SetGroupVersionKind(mapping.GroupVersionKind)
	err = c.List(ctx, &list, client.InNamespace(namespace))
	for _, o := range list.Items {
		automatic := kind.Kind == "Endpoints" || kind.Kind == "Lease" || o.Name == "kube-root-ca.crt" || kind.Kind == "ServiceAccount" && o.Name == "default"
		if owner == nil || slices.ContainsFunc(o.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == owner.GetUID() }) {
			all = append(all, gate.Dependent{Derived: automatic || len(o.OwnerReferences) > 0,
				Object: v1alpha1.ObjectReference{Group: kind.Group, Kind: kind.Kind, Namespace: o.Namespace, Name: o.Name}})
		}
	}
	return all, err
}
