package gitops

import (
	"cmp"
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
)

const (
	sourceKind = "GitOpsSource"
	sourceCRD  = "gitopssources.holdfast.dev"
)

// self is what a source needs to go on running.
type self struct {
	*v1alpha1.GitOpsSource
	timer string // the name of its Lease, CronJob, Role and RoleBinding
}

func isSource(o v1alpha1.ObjectReference) bool {
	return o.Group == v1alpha1.GroupVersion.Group && o.Kind == sourceKind
}

// names reports whether o is the Secret of one of these references, which may be nil.
func (s self) names(o v1alpha1.ObjectReference, refs ...*v1alpha1.LocalReference) bool {
	return o.IsSecret() && o.Namespace == s.Namespace &&
		slices.ContainsFunc(refs, func(ref *v1alpha1.LocalReference) bool { return ref != nil && ref.Name == o.Name })
}

// admit returns why the repository must not have a document for o, or nil. next is the spec after the commit.
func (s self) admit(o v1alpha1.ObjectReference, annotations map[string]string, next v1alpha1.GitOpsSourceSpec) error {
	_, approves := annotations[v1alpha1.ApprovalAnnotation]
	switch {
	case isSource(o) && (o.Namespace != s.Namespace || o.Name != s.Name):
		return fmt.Errorf("%s is another source than %s/%s; a repository may declare only its own", gate.Name(o), s.Namespace, s.Name)
	case approves:
		return fmt.Errorf("%s has the annotation %s; a commit cannot approve", gate.Name(o), v1alpha1.ApprovalAnnotation)
	case s.names(o, s.Spec.Source.SecretRef, next.Source.SecretRef):
		return fmt.Errorf("%s is the credential of this source, which never comes from the repository; remove the document", gate.Name(o))
	case o.Namespace == s.Namespace && o.Name == s.timer && slices.Contains([]string{"Lease", "CronJob", "Role", "RoleBinding"}, o.Kind):
		return fmt.Errorf("%s belongs to the timer of this source, which only a person installs; remove the document", gate.Name(o))
	}
	return nil
}

// loosens says why a change of o needs an approval, or returns "". content is its document.
func (s self) loosens(o v1alpha1.ObjectReference, content *unstructured.Unstructured, next v1alpha1.GitOpsSourceSpec, first bool) string {
	now := s.Spec
	if first {
		now.Safety, now.Source.Ref = next.Safety, cmp.Or(now.Source.Ref, next.Source.Ref)
	}
	switch {
	case isSource(o):
		return gate.Loosens(now, next)
	case s.names(o, now.Source.TrustedKeysRef, now.Source.KnownHostsRef, next.Source.TrustedKeysRef, next.Source.KnownHostsRef):
		return "the keys of the source become " + gate.Digest(fmt.Sprint(content.Object["data"], content.Object["stringData"]))
	}
	return ""
}

// needs reports whether the source would stop without a live object. isAccount reports whether a subject is the timer's
// account; it is called only when that matters.
func (s self) needs(o v1alpha1.ObjectReference, live *unstructured.Unstructured, isAccount func(rbacv1.Subject) bool) bool {
	switch o.Kind {
	case "Namespace":
		return o.Name == s.Namespace
	case "CustomResourceDefinition":
		return o.Name == sourceCRD
	case "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding":
		return o.Name == v1alpha1.ApprovalPolicy
	case rbacv1.ServiceAccountKind:
		return isAccount(rbacv1.Subject{Kind: o.Kind, Namespace: o.Namespace, Name: o.Name})
	case "RoleBinding", "ClusterRoleBinding":
		var binding rbacv1.RoleBinding
		return runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &binding) == nil && slices.ContainsFunc(binding.Subjects, func(subject rbacv1.Subject) bool {
			subject.Namespace = cmp.Or(subject.Namespace, o.Namespace)
			return isAccount(subject)
		})
	}
	return isSource(o) || s.names(o, s.Spec.Source.SecretRef, s.Spec.Source.KnownHostsRef, s.Spec.Source.TrustedKeysRef)
}
