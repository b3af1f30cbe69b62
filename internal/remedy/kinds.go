package remedy

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
)

// FlagsToMirror returns the flags with which holdfast adopt mirrors more resources, such as "--include roles.rbac.authorization.k8s.io".
// A scope without a namespace is a cluster-scoped resource. With --include, even apps that do not apply it would mirror it.
func FlagsToMirror(scopes ...Scope) string {
	var flags, included []string
	for _, s := range scopes {
		switch {
		case s.Namespace != "":
			included = append(included, s.GroupResource())
		case s.Group == rbacv1.GroupName:
			flags = append(flags, "--cluster-scoped", "--rbac")
		default:
			flags = append(flags, "--cluster-scoped")
		}
	}
	if len(included) > 0 {
		slices.Sort(included)
		flags = append(flags, "--include "+strings.Join(slices.Compact(included), ","))
	}
	slices.Sort(flags)
	return strings.Join(slices.Compact(flags), " ")
}
