// Package argocd has the fields of an Application and its project that Holdfast reads. Holdfast never writes a whole Application, so it needs no
// others, and a cache keeps no others.
//
// +kubebuilder:object:generate=true
// +groupName=argoproj.io
package argocd

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is the API group and version of an Application.
var GroupVersion = schema.GroupVersion{Group: "argoproj.io", Version: "v1alpha1"}

// AddToScheme registers the kinds of this package.
func AddToScheme(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion, &Application{}, &ApplicationList{}, &AppProject{})
	metav1.AddToGroupVersion(s, GroupVersion)
	return nil
}
