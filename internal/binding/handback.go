package binding

import (
	"crypto/sha256"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
)

// A hand-back by a person must last, although Git restores the trigger or its policy. So holdfast release leaves a ConfigMap beside
// the trigger. It only prevents a hold from beginning. If it could end one, it could end a gate too.

// HandBackManager is the field manager that creates the record of a hand-back.
const HandBackManager = "holdfast-release"

// applierKey names the applier in the data of that record.
const applierKey = "applier"

// HandBackRecord returns the ConfigMap which says that a person has handed back the applier of a trigger.
func HandBackRecord(t v1alpha1.Trigger) *corev1.ConfigMap {
	applier := t.Applier().String()
	hash := sha256.Sum256([]byte(applier))
	shortName := strings.Trim(fmt.Sprintf("%.200s", t.Applier().Name), ".-")
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: t.GetNamespace(),
			Name:      fmt.Sprintf("holdfast-handed-back-%s-%x", shortName, hash[:4]),
			Labels:    map[string]string{v1alpha1.HandedBackLabel: "true"},
			// If a commit adds a ConfigMap of this name and removes it again, the applier should not prune this one. Flux leaves
			// it alone. Argo CD does so unless that manifest overwrites its annotation.
			Annotations: map[string]string{
				"kustomize.toolkit.fluxcd.io/reconcile": "disabled",
				"kustomize.toolkit.fluxcd.io/prune":     "disabled",
				"argocd.argoproj.io/sync-options":       "Prune=false,Delete=false",
			},
		},
		Immutable: new(true),
		Data:      map[string]string{applierKey: applier},
	}
}

// IsHandBackRecord reports whether holdfast release has created a ConfigMap. A copy that an applier has made from Git has another
// field manager, and does not count.
func IsHandBackRecord(record *corev1.ConfigMap) bool {
	for _, owner := range managed.Owners(record, "data", applierKey) {
		if owner.Manager == HandBackManager {
			return true
		}
	}
	return false
}

// HandsBack reports whether a ConfigMap is the record of a hand-back for an applier.
func HandsBack(record *corev1.ConfigMap, applier v1alpha1.ApplierReference) bool {
	return IsHandBackRecord(record) && record.Data[applierKey] == applier.String()
}

// endHandBack returns the command that deletes the record of a hand-back.
func endHandBack(record *corev1.ConfigMap) string {
	return fmt.Sprintf("kubectl -n %s delete configmap %s", record.Namespace, record.Name)
}

// handedBack returns the verdict for a trigger whose applier a person has handed back. The trigger stays Ready, as one that no
// GitTarget names does. Otherwise it would fail the health check of the applier that has restored it.
func handedBack(t v1alpha1.Trigger) Verdict {
	return Verdict{Reason: v1alpha1.ReasonNotReferenced, HandedBack: true, Message: fmt.Sprintf(
		"holdfast release has handed %s back, so this trigger holds nothing. To hold it again, run holdfast adopt, or: %s",
		t.Applier(), endHandBack(HandBackRecord(t)))}
}
