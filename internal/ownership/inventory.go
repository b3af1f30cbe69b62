package ownership

import (
	"github.com/fluxcd/cli-utils/pkg/object"
	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// Inventory returns the objects that k has applied. k may be nil.
func Inventory(k *kustomizev1.Kustomization) []v1alpha1.InventoryObject {
	if k == nil || k.Status.Inventory == nil {
		return nil
	}
	objects := make([]v1alpha1.InventoryObject, 0, len(k.Status.Inventory.Entries))
	for _, entry := range k.Status.Inventory.Entries {
		if o, ok := InventoryEntry(entry.ID, entry.Version); ok {
			objects = append(objects, o)
		}
	}
	return objects
}

// InventoryEntry returns the object that an entry in the inventory of a Kustomization or a HelmRelease names, and whether it is valid.
func InventoryEntry(entryID, version string) (v1alpha1.InventoryObject, bool) {
	id, err := object.ParseObjMetadata(entryID)
	ref := v1alpha1.ObjectReference{Namespace: id.Namespace, Name: id.Name, Group: id.GroupKind.Group, Kind: id.GroupKind.Kind}
	return v1alpha1.InventoryObject{ObjectReference: ref, Version: version}, err == nil
}

// Applied is Inventory without the versions.
func Applied(k *kustomizev1.Kustomization) []v1alpha1.ObjectReference {
	inventory := Inventory(k)
	refs := make([]v1alpha1.ObjectReference, len(inventory))
	for i, o := range inventory {
		refs[i] = o.ObjectReference
	}
	return refs
}
