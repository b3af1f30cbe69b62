package install

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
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
		{corev1.SchemeGroupVersion.WithKind("ConfigMap"), isHandBack},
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

func isAdopted(o client.Object) bool {
	return o.GetLabels()[managedByLabel] == "holdfast-adopt" || o.GetLabels()[v1alpha1.PolicyLabel] != ""
}

func isHandBack(o client.Object) bool { return o.GetLabels()[v1alpha1.HandedBackLabel] != "" }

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

// checkHomeUnused returns an error if the release's namespace has a user's object of any kind, or if that is not known.
func (c *Cluster) checkHomeUnused(ctx context.Context) error {
	served, err := c.namespacedKinds()
	if err != nil {
		return fmt.Errorf("find the kinds of the cluster: %w", err)
	}
	for _, group := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list", "delete"}}, served) {
		for _, resource := range group.APIResources {
			objects, err := c.list(ctx, schema.FromAPIVersionAndKind(group.GroupVersion, resource.Kind), client.InNamespace(c.name.Namespace))
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(objects, c.isForeign); i >= 0 {
				return fmt.Errorf("it has %s", describe(objects[i]))
			}
		}
	}
	return nil
}

// isForeign reports whether an object in the release's namespace must outlast Holdfast. The objects that Kubernetes makes for
// those of the chart, such as ReplicaSets and EndpointSlices, inherit the chart's labels.
func (c *Cluster) isForeign(o client.Object) bool {
	kind := o.GetObjectKind().GroupVersionKind()
	goesWithItsKind := kind.Group == v1alpha1.GroupVersion.Group && kind.Kind != "GitOpsSource"
	isRevision := o.GetLabels()["owner"] == "helm" && o.GetLabels()["name"] == c.name.Name
	return !goesWithItsKind && !isRevision && !c.isOfChart(o) && !isGrant(o) && !isDisposable(o)
}

// isDisposable reports whether an object is only a trace of running programs, or Kubernetes puts it into each namespace.
func isDisposable(o client.Object) bool {
	switch o.GetObjectKind().GroupVersionKind().GroupKind().String() {
	case "Event", "Event.events.k8s.io", "Lease.coordination.k8s.io":
		return true
	case "ServiceAccount":
		return o.GetName() == "default"
	case "ConfigMap":
		return o.GetName() == "kube-root-ca.crt"
	}
	return false
}

func describe(o client.Object) string {
	return o.GetObjectKind().GroupVersionKind().Kind + " " + path.Join(o.GetNamespace(), o.GetName())
}
