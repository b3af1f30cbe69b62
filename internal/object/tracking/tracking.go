// Package tracking reads the labels and annotations by which Flux, Argo CD, Helm and holdfast gitops mark the objects that
// they place.
//
// Marks prove nothing: a user can set them, a copy of an object has them too, and Flux leaves its own on an object that it
// does not prune. The package only reads. Each caller decides which marks count, and in which order.
package tracking

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// The labels by which Flux names the Kustomization that has applied an object.
const (
	KustomizationName      = "kustomize.toolkit.fluxcd.io/name"
	KustomizationNamespace = "kustomize.toolkit.fluxcd.io/namespace"
)

// The labels by which Argo CD can track objects in place of the tracking id. Users and Helm set InstanceLabel too.
const (
	InstanceLabel       = "app.kubernetes.io/instance"
	ArgoCDInstanceLabel = "argocd.argoproj.io/instance"
)

// Marks name what has placed an object. A name is empty if the object has no such mark.
type Marks struct {
	Kustomization v1alpha1.NamespacedReference
	HelmRelease   v1alpha1.NamespacedReference
	Release       v1alpha1.NamespacedReference // of Helm itself, with or without a HelmRelease
	Source        v1alpha1.NamespacedReference // the GitOpsSource of holdfast gitops
	Application   Instance

	tracked v1alpha1.ObjectReference // the object that Argo CD has written the tracking id for
}

// Instance is Argo CD's name for an Application: NAME in Argo CD's own namespace, and NAMESPACE_NAME in another one.
type Instance string

// Reference returns the Application. home is the namespace of Argo CD.
func (i Instance) Reference(home string) v1alpha1.NamespacedReference {
	if namespace, name, ok := strings.Cut(string(i), "_"); ok {
		return v1alpha1.NamespacedReference{Namespace: namespace, Name: name}
	}
	return v1alpha1.NamespacedReference{Namespace: home, Name: string(i)}
}

// Of returns the marks of an object.
func Of(o metav1.Object) Marks {
	labels, annotations := o.GetLabels(), o.GetAnnotations()
	m := Marks{
		Kustomization: reference(labels, KustomizationNamespace, KustomizationName),
		HelmRelease:   reference(labels, "helm.toolkit.fluxcd.io/namespace", "helm.toolkit.fluxcd.io/name"),
		Release:       reference(annotations, "meta.helm.sh/release-namespace", "meta.helm.sh/release-name"),
		Source:        reference(labels, v1alpha1.SourceNamespaceLabel, v1alpha1.SourceNameLabel),
	}
	m.Application, m.tracked = parseTrackingID(annotations["argocd.argoproj.io/tracking-id"])
	return m
}

// Tracks reports whether the tracking id is that of the object o, and not copied from another object. The id of an object
// without a namespace has the namespace of the Application's destination.
func (m Marks) Tracks(o v1alpha1.ObjectReference) bool {
	if o.Namespace == "" {
		o.Namespace = m.tracked.Namespace
	}
	return o == m.tracked
}

// TracksName reports whether the tracking id is that of an object with this name, in any namespace.
func (m Marks) TracksName(name string) bool { return m.tracked.Name == name }

func reference(pairs map[string]string, namespaceKey, nameKey string) v1alpha1.NamespacedReference {
	return v1alpha1.NamespacedReference{Namespace: pairs[namespaceKey], Name: pairs[nameKey]}
}

// parseTrackingID reads APPLICATION:GROUP/KIND:NAMESPACE/NAME. Only NAME can have more colons.
func parseTrackingID(id string) (application Instance, o v1alpha1.ObjectReference) {
	instance, rest, _ := strings.Cut(id, ":")
	kind, name, _ := strings.Cut(rest, ":")
	o.Group, o.Kind, _ = strings.Cut(kind, "/")
	o.Namespace, o.Name, _ = strings.Cut(name, "/")
	return Instance(instance), o
}
