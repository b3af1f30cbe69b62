package holdpolicy

import (
	"cmp"
	"context"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/policytest"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
)

func TestAPolicyMakesNoGitTargetForATag(t *testing.T) {
	for revision, want := range map[string]policy.Outcome{"release-5": policy.Skipped, "hot-fix": policy.Planned} {
		a := &policy.Adoption{Result: policy.Result{Outcome: policy.Planned, Branch: revision}, Provider: &policy.Provider{}, App: app.OfApplication(policytest.Standard().Argo(), &app.Applications{})}
		pass := following{adoptions: []*policy.Adoption{a}}
		pass.LacksBranch = func(_ context.Context, _ *v1alpha1.GitProvider, branch string) bool { return branch != "hot-fix" }
		pass.leaveOutTags(t.Context())
		if a.Outcome != want {
			t.Errorf("an Application at %s is %s, want %s", revision, a.Outcome, want)
		}
	}
}

func TestTheBaseOfAnotherClusterGetsNoEdits(t *testing.T) {
	const own, common, unknown = "apps/web.yaml", "base/web.yaml", ""
	fresh := func(*setting) {}
	held := func(d *setting) { d.Pass(t) }
	withdrawn := func(d *setting) {
		held(d)
		d.Targets[0].Annotations = map[string]string{v1alpha1.WithdrawnAnnotation: "it is a base"}
	}
	for _, row := range []struct {
		rule, cluster, otherCluster, otherReads string
		change                                  func(*setting)
		want                                    leftout.Code
	}{
		{"production builds on the folder of Holdfast's cluster", "in-cluster", "prod", own, fresh, leftout.NoFolderOfCluster},
		{"another cluster builds on the folder of production", "prod", "edge", own, fresh, leftout.NoFolderOfCluster},
		{"the folder of a held app becomes a base", "in-cluster", "prod", own, held, leftout.NoFolderOfCluster},
		{"both overlays have one base", "in-cluster", "prod", common, fresh, ""},
		{"both apps are in production", "prod", "prod", own, fresh, ""},
		{"a person has accepted it", "in-cluster", "prod", own, func(d *setting) { d.Policy.Spec.Accept.SharedFolder = []string{"web"} }, ""},
		{"a policy without clusters does not ask", "in-cluster", "prod", unknown, func(d *setting) { d.Policy.Spec.Clusters = nil }, ""},
		{"a new app waits while Git is down", "in-cluster", "prod", unknown, fresh, leftout.SharersUnknown},
		{"a held app goes on while Git is down", "in-cluster", "prod", unknown, held, ""},
		{"stopped commits stay stopped while Git is down", "in-cluster", "prod", unknown, withdrawn, leftout.SharersUnknown},
	} {
		d := policytest.InProduction()
		d.App.Spec.Destination.Name = row.cluster
		row.change(d)
		other := d.App.DeepCopy()
		other.Name, other.Spec.Source.Path, other.Spec.Destination.Name = "web-2", "overlay", row.otherCluster
		appliers, _, err := survey.FindAll(t.Context(), policytest.ClientWith(t, d.App, other), "argocd")
		if err != nil {
			t.Fatal(err)
		}
		a := d.PlanUnderPolicy(t, d.Policy.Locate(appliers[0]))
		f := &following{Policy: &d.Policy, adoptions: []*policy.Adoption{a}}
		f.FindSharers = func(context.Context, *v1alpha1.GitProvider, []*policy.Adoption) error { return nil }
		f.FindInputs = func(_ context.Context, _ *v1alpha1.GitProvider, _ string, folders []string) (app.FolderInputs, error) {
			if row.otherReads == unknown {
				return nil, context.DeadlineExceeded
			}
			return app.FolderInputs{folders[0]: {own, common}, folders[1]: {row.otherReads}}, nil
		}
		f.leaveOutSharedFolders(t.Context(), d.Snapshot)
		if got := cmp.Or(a.Cause, &leftout.Cause{}).Code; got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}
