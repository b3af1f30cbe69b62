package flux

import (
	"cmp"
	"encoding/json"
	"slices"

	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
)

// Fingerprint is what a drift check keeps of one object.
type Fingerprint struct {
	digest      string
	isUnhealthy bool // Flux would wait for the object
}

// Objects returns what the check must read: the inventory, and the objects of spec.healthChecks.
func (p DriftPlan) Objects() []v1alpha1.InventoryObject {
	return append(ownership.Inventory(p.Kustomization), p.namedHealthChecks()...)
}

// namedHealthChecks returns the objects of spec.healthChecks, which Flux ignores with spec.wait.
func (p DriftPlan) namedHealthChecks() (objects []v1alpha1.InventoryObject) {
	if p.Kustomization.Spec.Wait {
		return nil
	}
	for _, c := range p.Kustomization.Spec.HealthChecks {
		kind := schema.FromAPIVersionAndKind(cmp.Or(c.APIVersion, "apps/v1"), c.Kind) // Flux has that default
		name := v1alpha1.ObjectReference{Group: kind.Group, Kind: kind.Kind, Namespace: c.Namespace, Name: c.Name}
		objects = append(objects, v1alpha1.InventoryObject{ObjectReference: name, Version: kind.Version})
	}
	return objects
}

// NeedsContent reports whether a check reads more than the metadata of a kind. It never reads the data of a Secret.
func NeedsContent(kind schema.GroupKind) bool {
	return kind != schema.GroupKind{Kind: "Secret"} && kind != schema.GroupKind{Kind: "ConfigMap"}
}

// Fingerprint returns what the check keeps of an object, and may change live. That is an Unstructured if NeedsContent is true for its kind.
// Otherwise, and if Flux judges its health by an expression, each write of the object counts as a change.
func (p DriftPlan) Fingerprint(o v1alpha1.InventoryObject, live metav1.Object) Fingerprint {
	version := Fingerprint{digest: string(live.GetUID()) + " " + live.GetResourceVersion()}
	whole, isWhole := live.(*unstructured.Unstructured)
	isChecked := p.Kustomization.Spec.Wait || slices.Contains(p.namedHealthChecks(), o)
	if !isWhole || isChecked && p.hasHealthExpression(o) {
		return version
	}
	if isChecked {
		health, err := kstatus.Compute(whole)
		version.isUnhealthy = err != nil || health.Status != kstatus.CurrentStatus
	}
	if slices.ContainsFunc(whole.GetManagedFields(), writesOnlyStatus) {
		removeStatus(whole)
		version.digest = jsonDigest(whole)
	}
	return version
}

func (p DriftPlan) hasHealthExpression(o v1alpha1.InventoryObject) bool {
	for _, e := range p.Kustomization.Spec.HealthCheckExprs {
		kind := schema.FromAPIVersionAndKind(e.APIVersion, e.Kind)
		if kind.Group == o.Group && (kind.Kind == "" || kind.Kind == o.Kind) {
			return true
		}
	}
	return false
}

// removeStatus removes all that a write of the status changes. The generation stays if it can, because it shows a change that was
// taken back and made again. Example: alice scales to 0 before a check, back before the run, and to 0 again.
func removeStatus(live *unstructured.Unstructured) {
	entries := live.GetManagedFields()
	statusRaisesGeneration := slices.ContainsFunc(entries, func(e metav1.ManagedFieldsEntry) bool { return e.Subresource == "" && writesOnlyStatus(e) })
	if statusRaisesGeneration {
		live.SetGeneration(0)
	}
	live.SetResourceVersion("")
	live.SetManagedFields(slices.DeleteFunc(entries, writesOnlyStatus))
	unstructured.RemoveNestedField(live.Object, "status")
}

// writesOnlyStatus also knows the controller of a kind that has no subresource for its status.
func writesOnlyStatus(e metav1.ManagedFieldsEntry) bool {
	if e.Subresource != "" || e.FieldsV1 == nil {
		return e.Subresource == "status"
	}
	var fields map[string]json.RawMessage
	return json.Unmarshal(e.FieldsV1.GetRawBytes(), &fields) == nil && len(fields) == 1 && fields["f:status"] != nil
}
