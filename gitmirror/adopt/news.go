package adopt

import (
	"reflect"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Each run changes an applier and its trigger several times. These functions tell the few changes that need a new plan.

// ChangesPlan reports whether the planner reads something else from the next version of a Kustomization, a GitRepository or an
// Application.
func ChangesPlan(old, next any) bool {
	read := func(o any) []any {
		switch o := o.(type) {
		case *kustomizev1.Kustomization:
			return []any{OfKustomization(o, nil, &sourcev1.GitRepository{}), o.Spec.SourceRef}
		case *sourcev1.GitRepository:
			return []any{o.Spec.URL, o.Spec.Reference, o.Spec.Verification}
		case *argocd.Application:
			return []any{OfApplication(o, &Applications{})}
		}
		return nil
	}
	return !reflect.DeepEqual(read(old), read(next))
}

// ProgressOf returns what a policy reads from the status of a GitProvider, a GitTarget or a trigger. The result is only for comparing.
func ProgressOf(o any) []any {
	reasons := func(conditions []metav1.Condition, types ...v1alpha1.ConditionType) (all []any) {
		for _, t := range types {
			if c := status.Get(conditions, t); c != nil {
				all = append(all, c.Status, c.Reason)
			}
		}
		return all
	}
	switch o := o.(type) {
	case *v1alpha1.GitProvider:
		return append(reasons(o.Status.Conditions, v1alpha1.ConditionReady), o.Status.DefaultBranch)
	case *v1alpha1.GitTarget:
		return reasons(o.Status.Conditions, v1alpha1.ConditionValidated, v1alpha1.ConditionStreamsRunning)
	case v1alpha1.Trigger:
		return append(reasons(o.Reported().Conditions, v1alpha1.ConditionConfigured), holds(o), binding.Published(o))
	}
	return nil
}
