package command

import (
	"context"
	"errors"
	"strings"
	"testing"

	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/release"
)

// withOpenRequest returns a cluster in which the GitTarget shop/fleet of the trigger web has the open pull request u7.
func withOpenRequest(t *testing.T) client.Client {
	t.Helper()
	const text = `{metadata: {namespace: shop, name: fleet}, spec: {applyTriggerRef: {kind: FluxTrigger, name: web}},
status: {pullRequest: {url: u7}, committed: [{commit: reviewed, review: {state: Open}}, {commit: pushed}],
  undeployed: [{state: NotDeployed, helmRelease: {namespace: shop, name: cart}}]}}`
	return withTarget(t, text)
}

// withTarget returns a cluster with one GitTarget, and others.
func withTarget(t *testing.T, text string, others ...client.Object) client.Client {
	t.Helper()
	var target v1alpha1.GitTarget
	if err := yaml.UnmarshalStrict([]byte(text), &target); err != nil {
		t.Fatal(err)
	}
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), sourcev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(&target).WithObjects(others...).Build()
}

func TestReleaseNamesOnlyThePullRequestsOfItsTriggers(t *testing.T) {
	for name, want := range map[string]bool{"web": true, "db": false} {
		var out strings.Builder
		trigger := &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
		got := warnWaiting(t.Context(), withOpenRequest(t), &out, []release.Held{{Trigger: trigger}})
		if got != want || strings.Contains(out.String(), "pull request u7") != want {
			t.Errorf("%s: got %t, %q", name, got, &out)
		}
		if strings.Contains(out.String(), "upgrades HelmRelease shop/cart") != want {
			t.Errorf("%s: of the release, it says %q", name, &out)
		}
	}
}

func TestReleaseWarnsOfEachEditThatWaits(t *testing.T) {
	const warning = "may undo the edits that wait for Git: 2 in GitTarget shop/fleet "
	for status, want := range map[string]string{
		`{waitingCount: 2, conditions: [{type: Ready, reason: TargetSuspended}]}`: warning + "(TargetSuspended)\n",
		`{waitingCount: 2, conditions: [{type: Ready, reason: Succeeded}]}`:       warning + "(their push has not ended)\n",
		`{waitingCount: 2}`: warning + "(their push has not ended)\n",
		`{conditions: [{type: Ready, reason: TargetSuspended}]}`: "",
	} {
		c := withTarget(t, `{metadata: {namespace: shop, name: fleet}, spec: {applyTriggerRef: {kind: FluxTrigger, name: web}}, status: `+status+`}`)
		trigger := &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
		var out strings.Builder
		warnWaiting(t.Context(), c, &out, []release.Held{{Trigger: trigger}})
		if got := out.String(); !strings.HasSuffix(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", status, got, want)
		}
	}
}

func TestUndoNamesThePullRequestOnlyForAnEditInReview(t *testing.T) {
	for commit, want := range map[string]bool{"reviewed": true, "pushed": false} {
		var out strings.Builder
		u := undoing{out: &out, client: withOpenRequest(t), gitTarget: client.ObjectKey{Namespace: "shop", Name: "fleet"}}
		u.printReview(u.readTarget(t.Context()).Status, commit)
		if strings.Contains(out.String(), "pull request u7") != want {
			t.Errorf("%s: got %q", commit, &out)
		}
	}
}

func TestASaveInReviewPrintsTheAddressAndNeedsNoApply(t *testing.T) {
	for _, row := range []struct {
		rule, commit, notApplied, want string
		fails                          bool
	}{
		{"the commit stays the last line", "c1", "InReview", "saved\nin review: u7\nc1\n", false},
		{"the edits were committed before", "", "InReview", "saved\nin review: u7\n", false},
		{"another reason is a failure", "c1", "ApplyFailed", "saved\nin review: u7\nc1\n", true},
	} {
		request := &v1alpha1.CommitRequest{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "save"},
			Spec:       v1alpha1.CommitRequestSpec{CatchUp: v1alpha1.CatchUpAfterPush},
			Status: v1alpha1.CommitRequestStatus{Commit: row.commit, PullRequestURL: "u7", Conditions: []metav1.Condition{
				{Type: "Ready", Status: "True", Message: "saved"}, {Type: "Applied", Status: "False", Reason: row.notApplied},
			}},
		}
		var out strings.Builder
		ended, cancel := context.WithCancel(t.Context())
		cancel() // so a save that waits fails
		if err := save(ended, withOpenRequest(t), request, &out); (err != nil) != row.fails || out.String() != row.want {
			t.Errorf("%s: got %q, %v", row.rule, &out, err)
		}
	}
}
