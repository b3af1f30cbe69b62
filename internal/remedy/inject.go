package remedy

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// LastingManager is the flag of kubectl for a change of an object that Flux applies. Flux removes the fields of kubectl's own managers.
const LastingManager = "--field-manager=" + writers.Install

// InjectLabel is the label of a namespace whose controllers get a holder, as kubectl takes it.
const InjectLabel = v1alpha1.InjectLabel + "=" + v1alpha1.InjectEnabled

// Label returns the command that gives a namespace the InjectLabel, so that Flux keeps it.
func Label(namespace string) string {
	return "kubectl label --overwrite namespace " + namespace + " " + InjectLabel + " " + LastingManager
}

// LabelRemover returns the program whose next apply of a namespace removes its InjectLabel, or "".
func LabelRemover(namespace metav1.Object) string {
	owners := managed.Owners(namespace, "metadata", "labels", v1alpha1.InjectLabel)
	for _, owner := range owners {
		if !writers.IsKubectl(owner.Manager) && owner.Manager != "before-first-apply" {
			return ""
		}
	}
	for _, entry := range namespace.GetManagedFields() {
		cleansUp := entry.Manager == "flux-operator" || entry.Manager == writers.KustomizeController && !isExemptFromCleanup(namespace)
		if len(owners) > 0 && cleansUp && entry.Operation == metav1.ManagedFieldsOperationApply {
			return entry.Manager
		}
	}
	return ""
}

// isExemptFromCleanup reports whether an object tells kustomize-controller to leave the fields of kubectl alone.
func isExemptFromCleanup(o metav1.Object) bool {
	for _, marks := range []map[string]string{o.GetLabels(), o.GetAnnotations()} {
		switch strings.ToLower(marks["kustomize.toolkit.fluxcd.io/ssa"]) {
		case "merge", "ifnotpresent", "ignore":
			return true
		}
		if strings.EqualFold(marks["kustomize.toolkit.fluxcd.io/reconcile"], "disabled") {
			return true
		}
	}
	return false
}
