package remedy

import (
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestTheHandOverIsGrantedOnlyWhereItLacks(t *testing.T) {
	inShop := []rbacv1.RoleBinding{{ObjectMeta: metav1.ObjectMeta{Namespace: "shop"}, RoleRef: rbacv1.RoleRef{Name: FieldsRole}}}
	for _, row := range []struct{ rule, namespaces, everywhere, want string }{
		{"once for each namespace", "db,shop,db", "view", "holdfast install --yes --set helm.handOverIn.db=true"},
		{"not for cluster-scoped objects", "shop,", "view", ""},
		{"not if all namespaces have it", "db", FieldsRole, ""},
	} {
		everywhere := []rbacv1.ClusterRoleBinding{{RoleRef: rbacv1.RoleRef{Name: row.everywhere}}}
		got := Release{}.NoHandOver(strings.Split(row.namespaces, ","), everywhere, inShop)
		if (got == nil) != (row.want == "") || got != nil && !strings.HasSuffix(got.Lines[0], row.want) {
			t.Errorf("%s: %+v", row.rule, got)
		}
	}
}
