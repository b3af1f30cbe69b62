package adopt

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/adopt/leftout"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// A policy can take the Kustomizations of other namespaces. A tenant chooses the folder, the labels and perhaps the inventory of its
// Kustomization, and only the namespace is certain. So the policy lists the folders of each namespace, and keeps all objects beside itself.

// namespaceVariable in a listed folder stands for the namespace of a Kustomization.
const namespaceVariable = "{namespace}"

// home returns the namespace of the applier's trigger and GitTarget, unless the user names another.
func (a Applier) home() string { return cmp.Or(a.policyHome, a.Namespace) }

// objectName returns the name for those objects: web, or shop.web for an app of another namespace. No namespace has a dot.
func (a Applier) objectName() string {
	if a.home() == a.Namespace {
		return a.Name
	}
	name := a.Namespace + "." + a.Name
	if len(name) <= validation.LabelValueMaxLength {
		return name
	}
	hash := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s-%x", strings.TrimRight(name[:46], ".-"), hash[:8])
}

// acceptName returns the entry for the applier in spec.accept. A tenant's app must not inherit what was accepted for its namesake.
func (a Applier) acceptName() string {
	if a.home() == a.Namespace {
		return a.Name
	}
	return a.Namespace + "/" + a.Name
}

// listsNamespaces reports whether a policy looks beyond its own namespace.
func listsNamespaces(p *v1alpha1.HoldPolicy) bool {
	return slices.ContainsFunc(p.Spec.Repositories, func(r v1alpha1.PolicyRepository) bool { return len(r.Namespaces) > 0 })
}

// reaches reports whether an applier is in the namespace of a policy, or is a Kustomization in one that the policy lists.
func reaches(p *v1alpha1.HoldPolicy, a Applier) bool {
	for _, r := range p.Spec.Repositories {
		if a.Kind == Kustomization && len(foldersOf(r.Namespaces, a.Namespace)) > 0 {
			return true
		}
	}
	return a.Namespace == p.Namespace
}

// foldersOf returns the folders that are listed for a namespace.
func foldersOf(listed []v1alpha1.PolicyNamespace, namespace string) (folders []string) {
	for _, entry := range listed {
		if entry.Name != namespace && entry.Name != everywhere {
			continue
		}
		for _, folder := range entry.Folders {
			folders = append(folders, strings.ReplaceAll(folder, namespaceVariable, namespace))
		}
	}
	return folders
}

func listsFolder(listed []v1alpha1.PolicyNamespace, namespace, folder string) bool {
	return slices.ContainsFunc(foldersOf(listed, namespace), func(outer string) bool { return binding.Contains(outer, folder) })
}

// takes reports whether the policy selects an applier. A tenant's own policy wins, if gitmirror serves that.
func (p *policy) takes(a Applier) bool {
	for i := range p.elsewhere {
		own := &p.elsewhere[i]
		ready := status.Get(own.Status.Conditions, v1alpha1.ConditionReady)
		isServed := ready != nil && ready.Reason != string(v1alpha1.ReasonForbidden)
		if own.Namespace == a.Namespace && isServed && Selects(own, a) {
			return false
		}
	}
	return Selects(p.HoldPolicy, a)
}

// winsOver reports whether this is the tenant's own policy for an app, and an object belongs to one that takes the app from
// another namespace. p may be nil.
func (p *policy) winsOver(o metav1.Object, a Applier) bool {
	if p == nil || a.Namespace != p.Namespace {
		return false
	}
	return slices.ContainsFunc(p.elsewhere, func(other v1alpha1.HoldPolicy) bool {
		return (&policy{HoldPolicy: &other}).hasLabel(o) && reaches(&other, a)
	})
}

// isDraftInPlaceOf reports whether an object goes once the drafted policy exists, so that the plan must not count it.
func (p *planner) isDraftInPlaceOf(o metav1.Object, a Applier) bool {
	return p.policy.winsOver(o, a) && p.policy.isDraft
}

// isBarredFrom reports whether the KubeProvider is known to forbid that the policy holds the apps of a namespace.
func (p *policy) isBarredFrom(namespace string) bool {
	return p.kube != nil && !binding.GrantsApplier(p.kube, p.Namespace, namespace)
}

// checkNamespace returns why a Kustomization of another namespace may not have its place, or nil.
func (p *policy) checkNamespace(at place, r *repository) *leftout.Cause {
	app := at.app.ApplierReference
	switch {
	case app.Kind != Kustomization, app.Namespace == p.Namespace:
		return nil
	case p.isBarredFrom(app.Namespace):
		return &leftout.Cause{Code: leftout.AppliersNotGranted, Namespace: p.Namespace, Lines: []string{remedy.AllowAppliersFor(p.kube, p.Namespace)}}
	case !listsFolder(r.Namespaces, app.Namespace, at.folder):
		return &leftout.Cause{Code: leftout.NamespaceLacksFolder, App: app, Folder: at.folder, Repository: at.repository}
	}
	for _, namespace := range at.namespaces {
		if !p.trustsIn(at.cluster, app.Namespace, namespace) {
			return &leftout.Cause{Code: leftout.NamespaceNotTrusted, App: app, Namespace: namespace}
		}
	}
	return nil
}
