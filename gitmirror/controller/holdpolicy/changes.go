package holdpolicy

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Each run changes an applier and its trigger several times. These functions tell the few changes that need a new plan.

// changesPlan reports whether the planner reads something else from the next version of an object: a Kustomization, a GitRepository,
// an Application, an unstructured HelmRelease, or the metadata of any other.
func changesPlan(old, next any) bool {
	read := func(o any) []any {
		switch o := o.(type) {
		case *kustomizev1.Kustomization:
			return []any{app.OfKustomization(o, nil, &sourcev1.GitRepository{}), o.Spec.SourceRef}
		case *sourcev1.GitRepository:
			return []any{o.Spec.URL, o.Spec.Reference, o.Spec.Verification}
		case *argocd.Application:
			return []any{app.OfApplication(o, &app.Applications{})}
		case *unstructured.Unstructured:
			return []any{app.KindsOfRelease(o)}
		case *metav1.PartialObjectMetadata:
			if o.Generation == 0 { // roles have none
				return []any{o.ResourceVersion}
			}
			return []any{o.Generation}
		}
		return nil
	}
	return !reflect.DeepEqual(read(old), read(next))
}

// trimRelease returns a HelmRelease with only what changesPlan reads. Its values and its history can be large.
func trimRelease(release *unstructured.Unstructured) *unstructured.Unstructured {
	trimmed := &unstructured.Unstructured{Object: map[string]any{}}
	for _, path := range [][]string{
		{"apiVersion"}, {"kind"}, {"metadata", "namespace"}, {"metadata", "name"}, {"metadata", "resourceVersion"},
		{"spec", "kubeConfig"}, {"spec", "targetNamespace"}, {"status", "inventory"},
	} {
		if value, found, _ := unstructured.NestedFieldNoCopy(release.Object, path...); found {
			_ = unstructured.SetNestedField(trimmed.Object, value, path...) // it fails only below a field that is no map
		}
	}
	return trimmed
}

// awaitsUnwatched reports whether a policy waits for something that no watch reports, so that it must look again by itself.
// Examples are another cluster's applier in Git, a right of gitmirror in another cluster, and the install of Flux.
func awaitsUnwatched(st *v1alpha1.HoldPolicyStatus) bool {
	for _, applier := range st.Appliers {
		switch applier.Reason {
		case v1alpha1.ReasonSharedFolder, v1alpha1.ReasonNotConfigured, v1alpha1.ReasonProgressing, v1alpha1.ReasonKubeProviderNotReady:
			return true
		case "":
			if applier.Message != "" { // a warning, such as that of a kind that is left out
				return true
			}
		}
	}
	return len(st.Appliers) == 0
}

// progressOf returns what a policy reads from the status of a policy, a provider, a GitTarget or a trigger. The result is only for comparing.
func progressOf(o any) []any {
	reasons := func(conditions []metav1.Condition, types ...v1alpha1.ConditionType) (all []any) {
		for _, t := range types {
			if c := status.Get(conditions, t); c != nil {
				all = append(all, c.Status, c.Reason)
			}
		}
		return all
	}
	switch o := o.(type) {
	case *v1alpha1.HoldPolicy:
		return reasons(o.Status.Conditions, v1alpha1.ConditionReady)
	case *v1alpha1.KubeProvider:
		return append(reasons(o.Status.Conditions, v1alpha1.ConditionReady), o.Status.FluxLocalHold, o.Status.Server, o.Status.ArgoCDNames)
	case *v1alpha1.GitProvider:
		return append(reasons(o.Status.Conditions, v1alpha1.ConditionReady), o.Status.DefaultBranch)
	case *v1alpha1.GitTarget:
		return append(reasons(o.Status.Conditions, v1alpha1.ConditionValidated, v1alpha1.ConditionStreamsRunning), len(o.Status.OpenPullRequests()) > 0)
	case v1alpha1.Trigger:
		return append(reasons(o.Reported().Conditions, v1alpha1.ConditionConfigured), policy.IsHolding(o), binding.Published(o), o.Reported().Hold)
	}
	return nil
}

// concerns reports whether a change of an object can change the plan of a policy. One without a namespace concerns all policies.
func concerns(o metav1.Object, p *v1alpha1.HoldPolicy) bool {
	if t, isTrigger := o.(v1alpha1.Trigger); isTrigger && t.Applier().Namespace == p.Namespace {
		return true
	}
	if _, isTarget := o.(*v1alpha1.GitTarget); isTarget && strings.HasPrefix(o.GetName(), p.Namespace+".") { // of a policy that it wins over
		return true
	}
	isNamed := func(entry v1alpha1.PolicyApplier) bool { return entry.Namespace == o.GetNamespace() }
	if o.GetNamespace() == "" || slices.ContainsFunc(p.Status.Appliers, isNamed) {
		return true
	}
	return policy.Reaches(p, app.Applier{ApplierReference: app.Reference(app.Kustomization, o.GetNamespace(), "")})
}

// namespacesToWake returns the namespaces whose policies the change of an object concerns; "" stands for all. old is nil for a new
// object. watched is the namespace of the watch that has seen the change.
func namespacesToWake(old, next any, watched string) []string {
	switch o := next.(type) {
	case *kustomizev1.Kustomization:
		if before, existed := old.(*kustomizev1.Kustomization); !existed || before.Spec.SourceRef != o.Spec.SourceRef {
			return []string{metav1.NamespaceAll} // any policy may list the repository that it reads now
		}
		return slices.Compact([]string{o.Namespace, cmp.Or(o.Spec.SourceRef.Namespace, o.Namespace)})
	case *argocd.Application:
		return slices.Compact([]string{o.Namespace, cmp.Or(o.Status.ControllerNamespace, o.Namespace)})
	}
	return []string{watched}
}
