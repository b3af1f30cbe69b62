package doctor

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

func TestAGitTargetThatCannotWriteSecretsGetsARemedy(t *testing.T) {
	const admission = "--admission-bind-address=:9444"
	for _, row := range []struct {
		rule, flag string
		reason     v1alpha1.Reason
		unreadable string
		verdict    Verdict
		want       string
	}{
		{"it works", admission, v1alpha1.ReasonSucceeded, "", OK, ""},
		{"the key is missing", admission, v1alpha1.ReasonAgeKeyNotFound, "", Warning, "kubectl -n shop create secret generic age"},
		{"the RoleBinding is missing", admission, v1alpha1.ReasonSecretsNotAllowed, "shop", Warning, `"resources":["secrets"]`},
		{"a namespace that is not lent gets no RoleBinding", admission, v1alpha1.ReasonSecretsNotAllowed, "other", Warning, "as gitmirror says"},
		{"audit events name no author of a Secret", "--admission-bind-address=0", v1alpha1.ReasonSucceeded, "", Warning, "gitmirror.authors=admission"},
	} {
		target := v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
		target.Spec.Secrets = &v1alpha1.GitTargetSecrets{AgeKeyRef: v1alpha1.LocalReference{Name: "age"}}
		mirrored := metav1.Condition{Type: "SecretsMirrored", Status: metav1.ConditionFalse, Reason: string(row.reason), Message: "as gitmirror says"}
		if row.reason == v1alpha1.ReasonSucceeded {
			mirrored.Status = metav1.ConditionTrue
		}
		target.Status.Conditions = []metav1.Condition{mirrored}
		f := healthy()
		f.Targets, f.UnreadableSecrets = []v1alpha1.GitTarget{target}, []remedy.Scope{{Namespace: row.unreadable, Resource: "secrets"}}
		f.Gitmirror.Template.Spec.Containers[0].Args = []string{row.flag}
		var got Check
		for _, c := range Examine(f) {
			if c.Name == "secrets" {
				got = c
			}
		}
		if got.Verdict != row.verdict || !strings.Contains(fmt.Sprint(got.Problems), row.want) {
			t.Errorf("%s: %+v", row.rule, got)
		}
	}
}
