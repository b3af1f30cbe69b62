package controller

import (
	"cmp"
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

// parentRef returns spec.parentRef of a trigger, or nil. t may be nil.
func parentRef(t v1alpha1.Trigger) *v1alpha1.NamespacedReference {
	if ofArgoCD, ok := t.(*v1alpha1.ArgoCDTrigger); ok {
		return ofArgoCD.Spec.ParentRef
	}
	return nil
}

// readAsChild adds to a target how the parent of its Application reads the folder. It does nothing if ref is nil.
func readAsChild(ctx context.Context, c client.Reader, a *argocd.Application, ref *v1alpha1.NamespacedReference, target *mirror.Target) error {
	if ref == nil {
		return nil
	}
	parent := &argocd.Application{}
	if err := c.Get(ctx, client.ObjectKey(*ref), parent); err != nil {
		return fmt.Errorf("read its parent: %w", err)
	}
	if a.GitSource() == nil {
		target.Fetcher.NamespacedName = client.ObjectKey(*ref)
	}
	target.Closed = target.Closed && closed(parent)
	return target.Reading.SetChild(a, parent)
}

// isOfChild reports whether a target writes inline values. Its edits are not live in an object of the parent, so they need a sync there.
func isOfChild(ctx context.Context, c client.Reader, target *v1alpha1.GitTarget) bool {
	ref := target.Spec.ApplyTriggerRef
	if ref == nil {
		return false
	}
	trigger, _ := triggerOf(ctx, c, target.Namespace, *ref) // it fails only while the cache stops
	return parentRef(trigger) != nil
}

// parentOf returns what the parent of a trigger's Application has brought of the tip.
func parentOf(t v1alpha1.Trigger, of targets, tip string) apply.Parent {
	ref, st := parentRef(t), t.Reported()
	isHandedBack := st.AtRest == nil && st.ClearanceRequest != nil
	wasHeld := st.AtRest != nil || isHandedBack
	if ref == nil || tip == "" || !wasHeld {
		return apply.Parent{}
	}
	synced := cmp.Or(st.Parent, &v1alpha1.ParentSync{}).Commit
	parent := apply.Parent{Name: "Application " + ref.Namespace + "/" + ref.Name, Behind: !of.commits.SameManifest(synced, tip)}
	if isHandedBack { // self-heal would undo the edits whose values have not arrived
		return parent
	}
	ran := st.AtRest.Commit
	if st.Operation != nil {
		ran = st.Operation.Commit
	}
	parent.Outrun = parent.Behind && ran != "" && of.commits.Includes(ran, synced) && !of.commits.SameManifest(synced, ran)
	return parent
}

// bringsValues reports whether the tip has new values for a child of the applier. The child waits for them, so the parent has no
// quiet period.
func bringsValues(st *v1alpha1.TriggerStatus, of targets, tip string) bool {
	hasChildren := st.Source != nil && st.Source.HasChildren
	isAsked := st.Request != nil && st.Request.Commit == tip
	return hasChildren && tip != "" && !isAsked && len(of.commits.ChildrenIn(tip)) > 0
}
