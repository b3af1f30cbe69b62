package status

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestStatusNamesAServiceAccountThatIsNoEditor(t *testing.T) {
	const named = "shop/web: service account ai/agent is no editor, so Git did not get its edits of ConfigMap shop/web to commit its later edits, run: "
	now := time.Now()
	for _, row := range []struct {
		rule   string
		change func(*v1alpha1.GitTarget)
		want   string
	}{
		{"an adopted app", func(*v1alpha1.GitTarget) {}, named + "holdfast adopt -n shop kustomization/k --editor ai/agent"},
		{"under a policy", func(t *v1alpha1.GitTarget) { t.Labels = map[string]string{v1alpha1.PolicyLabel: "all"} },
			named + "holdfast adopt -n shop --all --editor ai/agent"},
		{"it is an editor by now", func(t *v1alpha1.GitTarget) { t.Spec.Editors.ServiceAccounts = []string{"ai/*"} }, ""},
		{"its edit is two days old", func(t *v1alpha1.GitTarget) { t.Status.Missed[0].At.Time = now.Add(-48 * time.Hour) }, ""},
		{"a user was excluded on purpose", func(t *v1alpha1.GitTarget) { t.Status.Missed[0].Author = "robot" }, ""},
	} {
		target := &v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{Namespace: "shop"}, Spec: v1alpha1.GitTargetSpec{Editors: &v1alpha1.Editors{}}}
		target.Status.Missed = []v1alpha1.MissedEdit{{
			Object: v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "shop", Name: "web"},
			Cause:  v1alpha1.MissedNotAnEditor, Author: "system:serviceaccount:ai:agent", At: metav1.NewTime(now),
		}}
		row.change(target)
		shown := overviewRow{Namespace: "shop", Name: "web", Applier: "Kustomization/k"}
		shown.NonEditors = nonEditorsOf(target, shown.applier(), now)
		var out strings.Builder
		printNonEditors(&out, []overviewRow{shown})
		if got := strings.Join(strings.Fields(out.String()), " "); got != row.want {
			t.Errorf("%s: got %q", row.rule, got)
		}
	}
}
