package gittarget

import (
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// overrideFields are the fields of a Kustomization or an Application that people change in place of a manifest.
var overrideFields = []string{
	"spec.images", "spec.postBuild.substitute", "spec.sources", "spec.source.kustomize.images", "spec.source.kustomize.replicas",
	"spec.source.helm.parameters", "spec.source.helm.values", "spec.source.helm.valuesObject",
}

// overridesIn returns the overrideFields of an applier that a person's tool has set. It leaves out the tool that has created the
// applier, because that has written the whole manifest.
func overridesIn(applier metav1.Object) (fields []string) {
	creators := slices.Concat(managed.Owners(applier, "spec", "sourceRef"), managed.Owners(applier, "spec", "destination"))
	for _, change := range writers.Changes(applier.GetManagedFields()) {
		isCreator := slices.ContainsFunc(creators, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == change.Manager })
		for _, field := range overrideFields {
			if writers.IsTool(change.Manager) && !isCreator && change.Fields.At(strings.Split(field, ".")...) != nil {
				fields = append(fields, field)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(fields)))
}

// overridesInApplication is overridesIn for an Application. A client-side apply of the same value leaves a field to its owner, so only
// the annotation of that apply shows that Git has caught up.
func overridesInApplication(a *argocd.Application) []string {
	var applied argocd.Application
	if json.Unmarshal([]byte(a.Annotations[corev1.LastAppliedConfigAnnotation]), &applied) == nil && len(argocd.Overrides(applied.Spec, a.Spec)) == 0 {
		return nil
	}
	return overridesIn(a)
}
