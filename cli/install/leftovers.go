package install

import (
	"context"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/access"
	"github.com/holdfast-gitops/holdfast/cli/remedy"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// gitOpsSources is the one kind that works without the chart, with holdfast gitops.
const gitOpsSources = "gitopssources.holdfast.dev"

// leftovers returns the objects that Helm's uninstall does not remove, in the order in which to delete them.
func (c *Cluster) leftovers(ctx context.Context) (found []client.Object, _ error) {
	var sources v1alpha1.GitOpsSourceList
	if err := c.client.List(ctx, &sources); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", gitOpsSources, "", err)
	}
	usesGitOps := slices.ContainsFunc(sources.Items, func(s v1alpha1.GitOpsSource) bool { return s.Spec.ApplyTriggerRef == nil })
	isKind := func(o client.Object) bool {
		stays := usesGitOps && o.GetName() == gitOpsSources
		return strings.HasSuffix(o.GetName(), "."+v1alpha1.GroupVersion.Group) && !stays
	}
	for _, rule := range []struct {
		kind    schema.GroupVersionKind
		matches func(client.Object) bool
	}{
		{corev1.SchemeGroupVersion.WithKind("Secret"), isAdopted},
		{rbacv1.SchemeGroupVersion.WithKind("RoleBinding"), isGrant},
		{rbacv1.SchemeGroupVersion.WithKind("Role"), isGrant},
		{rbacv1.SchemeGroupVersion.WithKind("ClusterRoleBinding"), isGrant},
		{rbacv1.SchemeGroupVersion.WithKind("ClusterRole"), isGrant},
		{coordinationv1.SchemeGroupVersion.WithKind("Lease"), c.isLease},
		{batchv1.SchemeGroupVersion.WithKind("Job"), c.isOfChart},
		{corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"), c.isOfChart},
		{v1alpha1.GroupVersion.WithKind("GitOpsSource"), isAdopted},
		{crdKind, isKind},
	} {
		objects, err := c.list(ctx, rule.kind)
		if err != nil {
			return nil, err
		}
		found = append(found, slices.DeleteFunc(objects, func(o client.Object) bool { return !rule.matches(o) })...)
	}
	return found, nil
}

// list returns the metadata of the objects of a kind, which need not exist.
func (c *Cluster) list(ctx context.Context, kind schema.GroupVersionKind, options ...client.ListOption) (objects []client.Object, _ error) {
	var list metav1.PartialObjectMetadataList
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := c.client.List(ctx, &list, options...); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", kind.Kind+"s", "", err)
	}
	for _, o := range list.Items {
		o.SetGroupVersionKind(kind)
		objects = append(objects, &o)
	}
	return objects, nil
}

func isAdopted(o client.Object) bool { return o.GetLabels()[managedByLabel] == "holdfast-adopt" }

// isGrant reports whether a role or a binding comes from holdfast adopt, or from a remedy that lets gitmirror read.
func isGrant(o client.Object) bool {
	return isAdopted(o) || strings.HasPrefix(o.GetName(), remedy.GrantPrefix)
}

func (c *Cluster) isLease(o client.Object) bool {
	ofGitmirror := o.GetNamespace() == c.name.Namespace && o.GetName() == presence.LeaseName
	return ofGitmirror || strings.HasPrefix(o.GetName(), "holdfast-holder-")
}

func (c *Cluster) isOfChart(o client.Object) bool {
	return o.GetNamespace() == c.name.Namespace && o.GetLabels()[nameLabel] == "holdfast"
}

// ownsHome reports whether holdfast install has created the release's namespace, and it has no other workload, Secret, volume or GitOpsSource.
func (c *Cluster) ownsHome(ctx context.Context, home *corev1.Namespace) (bool, error) {
	if home == nil || home.Labels[managedByLabel] != writers.Install {
		return false, nil
	}
	for _, kind := range []schema.GroupVersionKind{
		corev1.SchemeGroupVersion.WithKind("Pod"),
		corev1.SchemeGroupVersion.WithKind("Secret"),
		corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"),
		appsv1.SchemeGroupVersion.WithKind("Deployment"),
		appsv1.SchemeGroupVersion.WithKind("StatefulSet"),
		batchv1.SchemeGroupVersion.WithKind("CronJob"),
		v1alpha1.GroupVersion.WithKind("GitOpsSource"),
	} {
		objects, err := c.list(ctx, kind, client.InNamespace(home.Name))
		if err != nil || slices.ContainsFunc(objects, c.isForeign) {
			return false, err
		}
	}
	return true, nil
}

// isForeign reports whether an object in the release's namespace was made by neither Holdfast nor Helm.
func (c *Cluster) isForeign(o client.Object) bool {
	isRevision := o.GetLabels()["owner"] == "helm" && o.GetLabels()["name"] == c.name.Name
	return !isRevision && !c.isOfChart(o) && !isAdopted(o)
}

func describe(o client.Object) string {
	return o.GetObjectKind().GroupVersionKind().Kind + " " + path.Join(o.GetNamespace(), o.GetName())
}
