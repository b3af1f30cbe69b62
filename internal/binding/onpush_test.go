package binding

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestWhichKustomizationRunsAtEachPush(t *testing.T) {
	for _, row := range []struct {
		rule   string
		onPush v1alpha1.OnPush
		alert  string
		want   bool
	}{
		{"by default, a push to other files is skipped", "", "", false},
		{"by default, a commit status needs a run", "", "shop/checks", true},
		{"RunIfTouched, which earlier releases have stored, skips in spite of an Alert", v1alpha1.OnPushRunIfTouched, "shop/checks", false},
		{"Run needs no Alert", v1alpha1.OnPushRun, "", true},
	} {
		app := trigger()
		app.Spec.OnPush, app.Status.Source = row.onPush, &v1alpha1.TriggerSource{CommitStatusAlert: row.alert}
		if got := RunsAtEachPush(app); got != row.want {
			t.Errorf("%s: got %t", row.rule, got)
		}
	}
}
