package adopt

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// HelmRelease is the kind of Flux that installs a chart.
var HelmRelease = schema.GroupKind{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease"}

// readReleases adds the kinds that the HelmReleases of a Kustomization have installed, as far as the user may read them.
func (a *Applier) readReleases(ctx context.Context, c client.Client, k *kustomizev1.Kustomization) error {
	for _, o := range ownership.Inventory(k) {
		if o.Group != HelmRelease.Group || o.Kind != HelmRelease.Kind || k.Spec.KubeConfig != nil {
			continue
		}
		release := &unstructured.Unstructured{}
		release.SetGroupVersionKind(HelmRelease.WithVersion(o.Version))
		switch err := c.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: o.Name}, release); {
		case err == nil:
			for _, installed := range objectsOfRelease(release) {
				a.noteWorkload(installed)
			}
			for _, kind := range kindsOfRelease(release) {
				a.Released = append(a.Released, kind)
				a.claims = append(a.claims, claim{kind, o.Namespace})
			}
		case !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err):
			return fmt.Errorf("read HelmRelease %s/%s: %w", o.Namespace, o.Name, err)
		}
	}
	return nil
}

// kindsOfRelease returns the kinds in the inventory of a HelmRelease. Before Flux 2.8, it has none. Then a Deployment stands for its
// namespace, which so gets the everyday kinds.
func kindsOfRelease(release *unstructured.Unstructured) (all []AppliedKind) {
	if object.MapOf(release.Object["spec"])["kubeConfig"] != nil {
		return nil
	}
	for _, o := range objectsOfRelease(release) {
		all = append(all, AppliedKind{schema.GroupKind{Group: o.Group, Kind: o.Kind}, o.Namespace})
	}
	if len(all) > 0 {
		return all
	}
	namespace, _, _ := unstructured.NestedString(release.Object, "spec", "targetNamespace")
	return []AppliedKind{{schema.GroupKind{Group: "apps", Kind: "Deployment"}, cmp.Or(namespace, release.GetNamespace())}}
}

// objectsOfRelease returns the inventory of a HelmRelease.
func objectsOfRelease(release *unstructured.Unstructured) (all []v1alpha1.ObjectReference) {
	entries, _, _ := unstructured.NestedFieldNoCopy(release.Object, "status", "inventory", "entries")
	for _, entry := range object.MapsOf(entries) {
		if applied, ok := ownership.InventoryEntry(fmt.Sprint(entry["id"]), ""); ok {
			all = append(all, applied.ObjectReference)
		}
	}
	return all
}

// noteHandOver warns, with the command that grants it, if gitmirror lacks the right that git revert needs for the applier's releases.
func (a *Adoption) noteHandOver(g grants) {
	if a.oldTrigger == nil || binding.SettingsOf(a.oldTrigger).RemovesOnTakeBack() { // the holder does it
		return
	}
	var namespaces []string
	var bindings []rbacv1.RoleBinding
	for _, k := range a.applier.Released {
		if !slices.Contains(namespaces, k.Namespace) {
			namespaces = append(namespaces, k.Namespace)
			bindings = append(bindings, g.bindings[k.Namespace]...)
		}
	}
	var holdfast remedy.Release
	for _, b := range g.clusterBindings {
		if b.RoleRef.Name == "holdfast-gitmirror" {
			holdfast = remedy.ReleaseOf(&b)
		}
	}
	if p := holdfast.NoHandOver(namespaces, g.clusterBindings, bindings); p != nil {
		a.Warnings = append(a.Warnings, fmt.Sprintf("%s; %s: %s", p.Message, p.Remedy, p.Lines[0]))
	}
}
