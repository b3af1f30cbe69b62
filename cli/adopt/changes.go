package adopt

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// findChanges lists what people have changed before the hold. Once that has begun, only gitmirror can tell it from later edits.
func (r Adopter) findChanges(ctx context.Context, a *policy.Adoption) {
	switch {
	case a.Outcome == policy.Planned && !holdHasBegun(a):
		findLiveChanges(ctx, r.ClusterOf(a).Client, a)
		for _, t := range a.Followed.Targets {
			addWatchedChanges(a, t.Status.Watched)
		}
	case a.Outcome == policy.Planned && a.Followed.Current != nil:
		takeListedChanges(a, a.Followed.Current)
	}
	slices.SortFunc(a.Changed, func(x, y policy.Changed) int { return cmp.Compare(x.Object, y.Object) })
}

// holdHasBegun reports false also for the trigger of an earlier run that was interrupted.
func holdHasBegun(a *policy.Adoption) bool {
	if a.OldTrigger == nil {
		return false
	}
	st := a.OldTrigger.Reported()
	return st.Operation != nil || st.AtRest != nil || status.IsTrue(st.Conditions, v1alpha1.ConditionHeld)
}

func takeListedChanges(a *policy.Adoption, t *v1alpha1.GitTarget) {
	if t.Status.Existing == nil {
		return
	}
	for _, listed := range t.Status.Existing.Objects {
		changed := policy.Changed{Object: object.Referred(listed.ObjectReference).String()}
		changed.Fields = object.PathsOf(listed.Fields).Names()
		a.Changed = append(a.Changed, changed)
	}
}

// addWatchedChanges adds the live edits that a trial has seen and that leave no field manager, such as a removed field.
func addWatchedChanges(a *policy.Adoption, watched []v1alpha1.WatchedEdit) {
	for _, edit := range watched {
		if edit.State != v1alpha1.EditWatched || edit.Action != v1alpha1.EditUpdate {
			continue
		}
		name := object.Referred(edit.Object).String()
		i := slices.IndexFunc(a.Changed, func(c policy.Changed) bool { return c.Object == name })
		if i < 0 {
			i, a.Changed = len(a.Changed), append(a.Changed, policy.Changed{Object: name})
		}
		for _, field := range edit.Fields {
			if !object.FieldNames(a.Changed[i].Fields).Overlaps(field) {
				a.Changed[i].Fields = append(a.Changed[i].Fields, field)
			}
		}
	}
}

func findLiveChanges(ctx context.Context, c client.Client, a *policy.Adoption) {
	kinds := slices.Concat(a.App.Applied, a.App.Released)
	for _, m := range a.Mirrored {
		if len(a.App.Releases) > 0 { // an older HelmRelease has no inventory
			kinds = append(kinds, app.AppliedKind{GroupKind: m.Kind.GroupKind(), Namespace: m.Namespace})
		}
	}
	for _, k := range a.App.Released {
		if k.Namespace != "" { // a HelmRelease without an inventory may have Secrets too
			kinds = append(kinds, app.AppliedKind{GroupKind: app.SecretKind, Namespace: k.Namespace})
		}
	}
	seen := map[app.AppliedKind]bool{}
	for _, k := range kinds {
		mapping, err := c.RESTMapper().RESTMapping(k.GroupKind)
		if seen[k] || err != nil || slices.Contains(app.Steering, k.GroupKind) { // the plan names a kind that is not served
			continue
		}
		seen[k] = true
		m := policy.MirroredIn(k.Namespace, mapping)
		if policy.HasScope(a.Mirrored, m.Scope) {
			err = findChangedFields(ctx, c, a, m)
		} else {
			err = findChangedObjects(ctx, c, a, m)
		}
		if err != nil {
			a.Warnings = append(a.Warnings, fmt.Sprintf("it is not known whether people have changed its %s: %v", m, err))
		}
	}
}

func findChangedFields(ctx context.Context, c client.Client, a *policy.Adoption, m policy.Mirrored) error {
	var all unstructured.UnstructuredList
	all.SetGroupVersionKind(m.Kind)
	if err := c.List(ctx, &all, client.InNamespace(m.Namespace)); err != nil {
		return err
	}
	for _, live := range all.Items {
		if managerOf(a.App, &live) == "" {
			continue
		}
		changed := policy.Changed{Object: capture.IdentityOf(&live).String()}
		changed.Fields = object.Paths(capture.ChangedByPeople(&live)).Names()
		if len(changed.Fields) > 0 {
			a.Changed = append(a.Changed, changed)
		}
	}
	return nil
}

// findChangedObjects reads only metadata, because the objects may be Secrets.
func findChangedObjects(ctx context.Context, c client.Client, a *policy.Adoption, m policy.Mirrored) error {
	var all metav1.PartialObjectMetadataList
	all.SetGroupVersionKind(m.Kind)
	if err := c.List(ctx, &all, client.InNamespace(m.Namespace)); err != nil {
		return err
	}
	for _, o := range all.Items {
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&o)
		if err != nil {
			return err
		}
		live := &unstructured.Unstructured{Object: content}
		live.SetGroupVersionKind(m.Kind)
		if managerOf(a.App, live) != "" && len(writers.ChangesByPeople(o.ManagedFields)) > 0 {
			isMirrored := m.Kind.GroupKind() == app.SecretKind && slices.Contains(a.SecretNamespaces(), m.Namespace) &&
				capture.IsSecretOf(live, a.App.ApplierReference)
			a.Changed = append(a.Changed, policy.Changed{Object: capture.IdentityOf(live).String(), Unmirrored: !isMirrored})
		}
	}
	return nil
}

// managerOf returns the field manager by which the applier or one of its releases updates a live object, or "".
func managerOf(a app.Applier, live *unstructured.Unstructured) string {
	switch {
	case capture.LeftAlone(live.Object), capture.IsOfNamesake(live, a.NamespacedReference, a.ControllerNamespace):
	case a.Kind == app.Application && capture.TrackedBy(live, a.NamespacedReference):
		return writers.ArgoCD
	case a.Kind == app.Kustomization && capture.NamesApplier(live, a.ApplierReference):
		return writers.KustomizeController
	case slices.Contains(a.Releases, capture.ReleaseOf(live)):
		return writers.HelmController
	}
	return ""
}
