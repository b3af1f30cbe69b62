package capture

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
)

// appliers are the field managers and user agents of kustomize-controller and of Argo CD's application-controller. Argo CD writes as
// argocd-controller, except with its sync option Replace=true. holdfast gitops is an applier too.
var appliers = map[string]bool{"kustomize-controller": true, "argocd-controller": true, "argocd-application-controller": true, v1alpha1.GitOpsFieldManager: true}

// lastApplied is the annotation in which a client-side apply keeps the object that it applied.
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// bookkeeping are the entries that the API server adds by itself when a client writes, and those in which the holder keeps its marks.
var bookkeeping = map[string]bool{
	"before-first-apply": true, "ancient-changes": true,
	v1alpha1.RestartFieldManager: true, v1alpha1.KeepingFieldManager: true, v1alpha1.SparingFieldManager: true,
}

// writers are the sorted field managers that wrote an object between two states.
type writers []string

// onlyAppliers reports whether every writer is an applier. It returns false without a writer.
func (w writers) onlyAppliers() bool {
	return len(w) > 0 && !slices.ContainsFunc(w, func(manager string) bool { return !appliers[manager] })
}

// ofAutoscaler reports whether the entry is the HorizontalPodAutoscaler's, which scales from within kube-controller-manager.
func ofAutoscaler(entry managed.Entry) bool {
	return entry.Manager == "kube-controller-manager" && entry.Subresource == "scale"
}

// writersBetween returns the field managers that wrote new since old. old is nil for a new object.
//
// A manager wrote if its entry is new, has a new time or owns new fields. It also wrote if it owns the last-applied annotation
// and that has a new value. A manager did not write if its entry only lost fields or is gone.
//
// The result can be empty, because some writes leave no trace. One is an update that only removes fields, as an undo does.
// Another is a second update by one manager in the same second, because times are whole seconds.
func writersBetween(old, new *unstructured.Unstructured) writers {
	before, applied := map[managed.EntryKey]managed.Entry{}, false
	if old != nil {
		for _, entry := range managed.Of(old.Object) {
			before[entry.EntryKey] = entry
		}
		applied = old.GetAnnotations()[lastApplied] != new.GetAnnotations()[lastApplied]
	}
	found := map[string]bool{}
	for _, entry := range managed.Of(new.Object) {
		was, known := before[entry.EntryKey]
		if entry.Subresource == "status" || ofAutoscaler(entry) || bookkeeping[entry.Manager] {
			continue
		}
		appliedClientSide := applied && entry.Set.At("metadata", "annotations", lastApplied) != nil
		if !known || was.Time != entry.Time || entry.Set.Exceeds(was.Set) || appliedClientSide {
			found[entry.Manager] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// withoutAutoscaled removes from state, a sanitized object, the fields that the HorizontalPodAutoscaler owns in live: its
// replicas. A user who scales takes them over, and then they stay.
func withoutAutoscaled(state map[string]any, live *unstructured.Unstructured) map[string]any {
	for _, entry := range managed.Of(live.Object) {
		if ofAutoscaler(entry) {
			entry.Set.At("spec").RemoveFrom(state["spec"]) // a scale changes nothing else
		}
	}
	return state
}
