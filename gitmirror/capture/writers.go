package capture

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// appliers are the field managers and user agents of kustomize-controller and of Argo CD's application-controller. Argo CD writes as
// argocd-controller, except with its sync option Replace=true. holdfast gitops is an applier too.
var appliers = map[string]bool{"kustomize-controller": true, "argocd-controller": true, "argocd-application-controller": true, v1alpha1.GitOpsFieldManager: true}

// lastApplied is the annotation in which a client-side apply keeps the object that it applied.
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// bookkeeping are the entries that the API server adds by itself when a client writes.
var bookkeeping = map[string]bool{"before-first-apply": true, "ancient-changes": true}

// writers are the sorted field managers that wrote an object between two states.
type writers []string

// onlyAppliers reports whether every writer is an applier. It returns false without a writer.
func (w writers) onlyAppliers() bool {
	return len(w) > 0 && !slices.ContainsFunc(w, func(manager string) bool { return !appliers[manager] })
}

// entryKey identifies an entry in the managedFields of an object.
type entryKey struct{ manager, operation, apiVersion, subresource string }

// autoscaler reports whether the entry is the HorizontalPodAutoscaler's, which scales from within kube-controller-manager.
func (k entryKey) autoscaler() bool {
	return k.manager == "kube-controller-manager" && k.subresource == "scale"
}

// writersBetween returns the field managers that wrote new since old. old is nil for a new object.
//
// A manager wrote if its entry is new, has a new time or owns new fields. It also wrote if it owns the last-applied annotation
// and that has a new value. A manager did not write if its entry only lost fields or is gone.
//
// The result can be empty, because some writes leave no trace. One is an update that only removes fields, as an undo does.
// Another is a second update by one manager in the same second, because times are whole seconds.
func writersBetween(old, new *unstructured.Unstructured) writers {
	before, applied := map[entryKey]map[string]any{}, false
	if old != nil {
		before = entries(old)
		applied = old.GetAnnotations()[lastApplied] != new.GetAnnotations()[lastApplied]
	}
	found := map[string]bool{}
	for key, entry := range entries(new) {
		was, known := before[key]
		if key.subresource == "status" || key.autoscaler() || bookkeeping[key.manager] {
			continue
		}
		if !known || was["time"] != entry["time"] || gained(was["fieldsV1"], entry["fieldsV1"]) || applied && owns(entry, "annotations", lastApplied) {
			found[key.manager] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// withoutAutoscaled removes from state, a sanitized object, the fields that the HorizontalPodAutoscaler owns in live: its
// replicas. A user who scales takes them over, and then they stay.
func withoutAutoscaled(state map[string]any, live *unstructured.Unstructured) map[string]any {
	for key, entry := range entries(live) {
		if key.autoscaler() {
			fields, _, _ := unstructured.NestedFieldNoCopy(entry, "fieldsV1", "f:spec") // a scale changes nothing else
			removeFields(state["spec"], fields)
		}
	}
	return state
}

// entries returns the managedFields of an object by their keys. It does not convert them, because that copies them all.
func entries(obj *unstructured.Unstructured) map[entryKey]map[string]any {
	meta, _ := obj.Object["metadata"].(map[string]any)
	list, _ := meta["managedFields"].([]any)
	out := make(map[entryKey]map[string]any, len(list))
	for _, v := range list {
		entry, _ := v.(map[string]any)
		word := func(field string) string {
			s, _ := entry[field].(string)
			return s
		}
		out[entryKey{word("manager"), word("operation"), word("apiVersion"), word("subresource")}] = entry
	}
	return out
}
