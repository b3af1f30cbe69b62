package object

import "github.com/holdfast-gitops/holdfast/api/v1alpha1"

// Reference returns the identity as a status names it.
func (id Identity) Reference() v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Group: id.Group, Kind: id.Kind, Namespace: id.Namespace, Name: id.Name}
}

// Referred returns the identity that a status names. It has no version.
func Referred(ref v1alpha1.ObjectReference) Identity {
	return Identity{Group: ref.Group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}
}
