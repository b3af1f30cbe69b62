package adopt

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Unheld is a Kustomization or an Application that no trigger names.
type Unheld struct {
	v1alpha1.ApplierReference
	// Why has the reason, in words that follow "is not held:", and the remedy.
	Why remedy.Problem
	// SelfManaged reports whether it manages Flux, Argo CD or Holdfast. It is normal that such an applier is not held.
	SelfManaged bool
	// OnlyParent reports whether it needs no hold, because it applies other apps and nothing that is mirrored.
	OnlyParent bool
	// NothingToMirror reports whether it needs no hold, because it has only kinds that are not mirrored, such as CRDs.
	NothingToMirror bool
}

// FindUnheld returns the appliers of a namespace that no trigger and no watch names. An empty namespace means all. It leaves out a
// kind that the user may not list, and the appliers for which skip is true. skip may be nil.
func FindUnheld(ctx context.Context, c client.Client, namespace string, skip func(v1alpha1.ApplierReference) bool) ([]Unheld, error) {
	unmarked, err := unmarkedAppliers(ctx, c, namespace)
	if skip != nil {
		unmarked = slices.DeleteFunc(unmarked, skip)
	}
	if err != nil || len(unmarked) == 0 {
		return nil, err
	}
	named, err := namedAppliers(ctx, c, namespace) // this takes seconds in a cluster with hundreds of triggers
	if err != nil {
		return nil, err
	}
	byNamespace := map[string][]v1alpha1.ApplierReference{}
	for _, ref := range unmarked {
		if !named[ref] {
			byNamespace[ref.Namespace] = append(byNamespace[ref.Namespace], ref)
		}
	}
	c = access.ReadingOnce(c) // each namespace needs the list of all apps
	explained, _ := access.InParallel(slices.Collect(maps.Keys(byNamespace)), func(namespace string) ([]Unheld, error) {
		return explainUnheld(ctx, c, namespace, byNamespace[namespace]), nil
	})
	all := slices.Concat(explained...)
	slices.SortFunc(all, func(a, b Unheld) int { return strings.Compare(a.String(), b.String()) })
	return all, nil
}

// unmarkedAppliers returns the appliers of a namespace that no holder has marked with a trigger. A marked one counts as held,
// because the user may have no right to list its trigger.
func unmarkedAppliers(ctx context.Context, c client.Client, namespace string) ([]v1alpha1.ApplierReference, error) {
	var unmarked []v1alpha1.ApplierReference
	for _, kind := range []schema.GroupVersionKind{
		kustomizev1.GroupVersion.WithKind(app.Kustomization), {Group: "argoproj.io", Version: "v1alpha1", Kind: app.Application},
	} {
		var listed metav1.PartialObjectMetadataList
		listed.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := survey.List(ctx, c, &listed, namespace); err != nil && !apierrors.IsForbidden(err) {
			return nil, fmt.Errorf("list %ss: %w", kind.Kind, err)
		}
		for _, o := range listed.Items {
			if o.DeletionTimestamp == nil && o.Annotations[v1alpha1.TriggerAnnotation] == "" {
				unmarked = append(unmarked, app.Reference(kind.Kind, o.Namespace, o.Name))
			}
		}
	}
	return unmarked, nil
}

// namedAppliers returns the appliers that a trigger or a watch names. These may be in any namespace. If the user may not list all
// of them, it reads those of one namespace.
func namedAppliers(ctx context.Context, c client.Client, namespace string) (map[v1alpha1.ApplierReference]bool, error) {
	var flux v1alpha1.FluxTriggerList
	var argoCD v1alpha1.ArgoCDTriggerList
	var targets v1alpha1.GitTargetList
	for _, into := range []client.ObjectList{&flux, &argoCD, &targets} {
		if err := survey.ListEverywhere(ctx, c, into, namespace); err != nil && !apierrors.IsForbidden(err) {
			return nil, fmt.Errorf("list the triggers and GitTargets: %w", err)
		}
	}
	named := map[v1alpha1.ApplierReference]bool{}
	for _, t := range slices.Concat(flux.Triggers(), argoCD.Triggers()) {
		named[t.Applier()] = true
	}
	for _, t := range targets.Items {
		if ref := t.Spec.ApplierRef; ref != nil {
			named[ref.Applier()] = true
		}
	}
	return named, nil
}

// explainUnheld finds the reasons for the appliers of one namespace. What the user may not read gives no reason.
func explainUnheld(ctx context.Context, c client.Client, namespace string, refs []v1alpha1.ApplierReference) []Unheld {
	appliers, _, _ := survey.Find(ctx, c, survey.Selection{Namespace: namespace, Selector: labels.Everything()})
	var provider v1alpha1.KubeProvider
	_ = c.Get(ctx, client.ObjectKey{Name: v1alpha1.DefaultKubeProvider}, &provider)
	trial := policy.Input{Command: policy.Command{DryRun: true}, Reader: leftout.Report}
	plans, _ := policy.Plan(appliers, policy.Snapshot{Mapper: c.RESTMapper(), KubeProvider: &provider}, trial)
	records, _ := HandBacks(ctx, c, namespace)
	var policies v1alpha1.HoldPolicyList
	_ = survey.ListEverywhere(ctx, c, &policies, namespace)
	all := make([]Unheld, len(refs))
	for i, ref := range refs {
		all[i] = Unheld{ApplierReference: ref, Why: whyUnheld(ref, policies.Items, plans, records)}
		var planned *leftout.Cause
		for _, a := range plans {
			if a.App.ApplierReference == ref {
				all[i].SelfManaged = a.App.Manages != ""
				planned = a.Cause
			}
		}
		all[i].OnlyParent = planned.Is(leftout.OnlyParent)
		all[i].NothingToMirror = hasNothingToMirror(ref, policies.Items, planned)
	}
	return all
}

// hasNothingToMirror reports whether an applier has only kinds that are not mirrored. The report of a policy wins over the planned
// cause, because that policy may mirror more kinds than the defaults do. planned may be nil.
func hasNothingToMirror(ref v1alpha1.ApplierReference, policies []v1alpha1.HoldPolicy, planned *leftout.Cause) bool {
	if name, entry := status.ReportedByPolicy(policies, ref); name != "" {
		return entry.Reason == v1alpha1.ReasonNothingToMirror
	}
	return planned.Is(leftout.OnlyUnmirroredKinds)
}

// whyUnheld prefers what a policy reports, because plans are made without its choices.
func whyUnheld(ref v1alpha1.ApplierReference, policies []v1alpha1.HoldPolicy, plans []*policy.Adoption, handBacks []corev1.ConfigMap) remedy.Problem {
	cause := &leftout.Cause{Code: leftout.NotAdopted, Lines: []string{status.AdoptCommand(ref)}}
	for _, record := range handBacks {
		if binding.HandsBack(&record, ref) {
			cause.Code = leftout.HandedBack
			return *cause.For(leftout.Report)
		}
	}
	if i := slices.IndexFunc(plans, func(a *policy.Adoption) bool { return a.App.ApplierReference == ref }); i >= 0 {
		if plans[i].Outcome == policy.Skipped {
			cause = plans[i].Cause
		}
		for _, p := range policies {
			if cause.Is(leftout.NotAdopted, leftout.NotAppliedYet) && policy.Selects(&p, plans[i].App) {
				cause = &leftout.Cause{Code: leftout.AwaitsPolicy, Object: p.Name}
			}
		}
	}
	if why := status.LeftOutByPolicy(policies, ref); why != "" {
		return remedy.Problem{Message: why}
	}
	return *cause.For(leftout.Report)
}

// HandBacks returns the records that holdfast release has left in a namespace. An empty namespace means all.
func HandBacks(ctx context.Context, c client.Client, namespace string) ([]corev1.ConfigMap, error) {
	var records corev1.ConfigMapList
	if err := c.List(ctx, &records, client.InNamespace(namespace), client.HasLabels{v1alpha1.HandedBackLabel}); err != nil {
		return nil, fmt.Errorf("look for earlier hand-backs: %w", err)
	}
	return records.Items, nil
}
