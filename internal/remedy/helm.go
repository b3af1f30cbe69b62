package remedy

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/holdfast-gitops/holdfast/internal/status"
)

// FieldsRole is the chart's ClusterRole that lets gitmirror leave fields to helm-controller.
const FieldsRole = "holdfast-gitmirror-fields"

// NoHandOver returns the problem that the bindings lack FieldsRole in some of the namespaces, or nil. The remedy grants it only there.
func (r Release) NoHandOver(namespaces []string, everywhere []rbacv1.ClusterRoleBinding, bindings []rbacv1.RoleBinding) *Problem {
	var lacking, values []string
	for _, namespace := range slices.Compact(slices.Sorted(slices.Values(namespaces))) {
		grants := func(b rbacv1.RoleBinding) bool { return b.Namespace == namespace && b.RoleRef.Name == FieldsRole }
		if namespace != "" && !slices.ContainsFunc(bindings, grants) {
			lacking = append(lacking, namespace)
			values = append(values, status.ShellWord("helm.handOverIn."+namespace+"=true"))
		}
	}
	if len(lacking) == 0 || slices.ContainsFunc(everywhere, func(b rbacv1.ClusterRoleBinding) bool { return b.RoleRef.Name == FieldsRole }) {
		return nil
	}
	return Problemf("without a grant in %s, git revert leaves a field that a live edit has added to an object of a Helm release", strings.Join(lacking, ", ")).
		Mend("let gitmirror leave such fields to helm-controller", r.Upgrade(values...))
}
