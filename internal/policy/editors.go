package policy

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// maxSelectors is the limit of the API for the selectors in spec.allowedCommitRequests.
const maxSelectors = 64

// admitSaves returns a spec.allowedCommitRequests that admits the mirrored namespaces too. It returns nil if the namespace of the
// GitTarget suffices.
func (a *Adoption) admitSaves() *v1alpha1.AccessFrom {
	namespaces := a.Namespaces()
	if a.App.Remote != nil {
		return &v1alpha1.AccessFrom{NamespaceSelectors: []v1alpha1.NamespaceSelector{}, SourceNamespaces: namespaces[:min(len(namespaces), maxSelectors)]}
	}
	namespaces = AppendMissing([]string{a.Namespace}, namespaces)
	if len(namespaces) == 1 {
		return nil
	}
	admitted := &v1alpha1.AccessFrom{}
	for _, name := range namespaces[:min(len(namespaces), maxSelectors)] {
		labels := map[string]string{corev1.LabelMetadataName: name}
		admitted.NamespaceSelectors = append(admitted.NamespaceSelectors, v1alpha1.NamespaceSelector{MatchLabels: labels})
	}
	return admitted
}

// NoteAccess adds to an adoption who can read its credential, and who will read its GitTarget.
func (a *Adoption) NoteAccess(g Grants) {
	if a.Secret != nil {
		a.Secret.Readers = subjectNames(g.readersOf(a.Secret.NamespacedReference))
	}
	if a.App.Remote != nil { // a user or a namespace of that cluster is not its namesake here
		return
	}
	for _, namespace := range a.Namespaces() {
		if _, known := g.Bindings[namespace]; !known {
			a.Warnings = append(a.Warnings, "its editors get no right to read the GitTarget, because "+a.Caller()+" may not list the RoleBindings of "+namespace)
			return
		}
	}
	a.EditorsBinding = a.bindEditors(g.editorsOf(a.Namespaces()))
	a.Editors = subjectNames(a.EditorsBinding.Subjects)
}

// Grants are the objects of RBAC that the user may read. The API server has no way to ask who has a right.
type Grants struct {
	ClusterRoles    []rbacv1.ClusterRole
	ClusterBindings []rbacv1.ClusterRoleBinding
	Roles           []rbacv1.Role
	Bindings        map[string][]rbacv1.RoleBinding // by namespace; it lacks those in which the user may not list them
}

// editingRoles are the standard ClusterRoles that may edit a namespace and read its Secrets. They count by their names, because a
// team's administrator may not read ClusterRoles.
var editingRoles = []string{"edit", "admin", "cluster-admin"}

var (
	saving        = remedy.Right{Verb: "create", Scope: remedy.Scope{Group: v1alpha1.GroupVersion.Group, Resource: "commitrequests"}}
	readingTarget = remedy.Right{Verb: "get", Scope: remedy.Scope{Group: v1alpha1.GroupVersion.Group, Resource: "gittargets"}}
)

// editorsOf returns the subjects that may save edits in one of the namespaces. It leaves out cluster-wide roles that may read each
// GitTarget already.
func (g Grants) editorsOf(namespaces []string) []rbacv1.Subject {
	var all []rbacv1.Subject
	for _, namespace := range namespaces {
		all = append(all, g.boundIn(namespace, saving)...)
	}
	for _, binding := range g.ClusterBindings {
		rules := remedy.RulesOf(binding.RoleRef, "", nil, g.ClusterRoles)
		if AllowsAny(rules, saving) && !AllowsAny(rules, readingTarget) {
			all = append(all, binding.Subjects...)
		}
	}
	return sortedSubjects(all)
}

// readersOf returns the subjects that a RoleBinding of its namespace lets read a Secret, or mount it in a pod.
func (g Grants) readersOf(secret v1alpha1.NamespacedReference) []rbacv1.Subject {
	secrets := remedy.Scope{Resource: "secrets"}
	return sortedSubjects(g.boundIn(secret.Namespace,
		remedy.Right{Verb: "get", Scope: secrets, Name: secret.Name},
		remedy.Right{Verb: "list", Scope: secrets, Name: secret.Name},
		remedy.Right{Verb: "watch", Scope: secrets, Name: secret.Name},
		remedy.Right{Verb: "create", Scope: remedy.Scope{Resource: "pods"}},
	))
}

// boundIn returns the subjects that a RoleBinding of the namespace gives one of the rights. Each of editingRoles must have them.
func (g Grants) boundIn(namespace string, rights ...remedy.Right) []rbacv1.Subject {
	var all []rbacv1.Subject
	for _, binding := range g.Bindings[namespace] {
		role := binding.RoleRef
		isStandard := role.Kind == "ClusterRole" && slices.Contains(editingRoles, role.Name)
		if !isStandard && !AllowsAny(remedy.RulesOf(role, namespace, g.Roles, g.ClusterRoles), rights...) {
			continue
		}
		for _, subject := range binding.Subjects {
			if subject.Kind == rbacv1.ServiceAccountKind { // in another RoleBinding, no namespace would mean another account
				subject.Namespace = cmp.Or(subject.Namespace, namespace)
			}
			all = append(all, subject)
		}
	}
	return all
}

// AllowsAny reports whether the rules give at least one of the rights.
func AllowsAny(rules []rbacv1.PolicyRule, rights ...remedy.Right) bool {
	covers := func(list []string, value string) bool {
		return slices.Contains(list, value) || slices.Contains(list, "*")
	}
	for _, rule := range rules {
		for _, right := range rights {
			named := len(rule.ResourceNames) == 0 || slices.Contains(rule.ResourceNames, right.Name)
			if named && covers(rule.Verbs, right.Verb) && covers(rule.APIGroups, right.Group) && covers(rule.Resources, right.Resource) {
				return true
			}
		}
	}
	return false
}

// sortedSubjects sorts subjects, and removes those that repeat.
func sortedSubjects(all []rbacv1.Subject) []rbacv1.Subject {
	slices.SortFunc(all, func(a, b rbacv1.Subject) int { return cmp.Compare(subjectName(a), subjectName(b)) })
	return slices.Compact(all)
}

// subjectName returns a subject as "User alice" or "ServiceAccount shop/deployer".
func subjectName(s rbacv1.Subject) string {
	if s.Kind == rbacv1.ServiceAccountKind {
		return s.Kind + " " + s.Namespace + "/" + s.Name
	}
	return s.Kind + " " + s.Name
}

func subjectNames(all []rbacv1.Subject) []string {
	var names []string
	for _, s := range all {
		names = append(names, subjectName(s))
	}
	return names
}

// warnOfKubeSystem says that edits in kube-system have no author, unless the cluster sends audit events. The admission webhook
// leaves that namespace out, so that an outage of gitmirror cannot delay the control plane.
func (p *planner) warnOfKubeSystem(a *Adoption) {
	provider := cmp.Or(a.App.Remote, p.KubeProvider)
	if provider == nil || status.IsTrue(provider.Status.Conditions, v1alpha1.ConditionAuditFactsReceived) {
		return
	}
	if slices.Contains(a.Namespaces(), metav1.NamespaceSystem) {
		a.Warnings = append(a.Warnings, "only audit events name the authors of edits in kube-system. Without them, those edits are "+
			"committed without an author, new objects and deletions are not committed, and kubectl shows no warnings")
	}
}
