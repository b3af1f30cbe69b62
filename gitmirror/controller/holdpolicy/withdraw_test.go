package holdpolicy

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/policytest"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
)

// withdrawal makes one pass over the setting, and returns why its oldest GitTarget is withdrawn, or "".
func withdrawal(t *testing.T, d *setting) string {
	t.Helper()
	a := d.Pass(t)
	oldest := &d.Targets[len(d.Targets)-1]
	f := &following{Policy: &d.Policy, appliers: []app.Applier{a.App}, adoptions: []*policy.Adoption{a}}
	var targets []client.Object
	for i := range d.Targets {
		targets = append(targets, &d.Targets[i])
	}
	f.Client = policytest.ClientWith(t, targets...)
	f.index(d.Snapshot, policy.Grants{})
	if err := errors.Join(f.withdraw(t.Context()), f.Client.Get(t.Context(), client.ObjectKeyFromObject(oldest), oldest)); err != nil {
		t.Fatal(err)
	}
	why := binding.Withdrawal(oldest)
	if warns := len(f.leftOutApps()) > 0; warns != (why != "") {
		t.Errorf("kubectl warns: %t, and the withdrawal is %q", warns, why)
	}
	return why
}

// says reports whether a text has what is wanted. If nothing is wanted, the text must be empty.
func says(text, want string) bool {
	return strings.Contains(text, want) && (text == "") == (want == "")
}

func TestCommitsStopWhenAGrantEnds(t *testing.T) {
	type step = func(*setting)
	unlists := func(d *setting) { d.Policy.Spec.Repositories[0].URL = policytest.Fleet + "-other" }
	narrows := func(d *setting) { d.Policy.Spec.Repositories[0].Projects[0].Folders = []string{"other"} }
	hides := func(d *setting) { d.App.Status.Resources = nil }
	for _, row := range []struct {
		rule  string
		steps []step
		want  string
	}{
		{"nothing has changed", nil, ""},
		{"the repository is removed", []step{unlists}, "which the HoldPolicy does not list"},
		{"the app moves to an unlisted repository", []step{func(d *setting) { d.App.Spec.Source.RepoURL += "-other" }}, "HoldPolicy all has stopped"},
		{"the folder is removed", []step{narrows}, "does not let project shop write folder apps"},
		{"the project loses the namespace", []step{func(d *setting) { d.Policy.Projects["shop"].Spec.Destinations = nil }}, "does not permit that namespace"},
		{"an empty status keeps no grant", []step{hides, narrows}, "does not let project shop"},
		{"an empty status alone ends none", []step{hides}, ""},
		{"an expired token ends none", []step{func(d *setting) { d.Providers[0].Status.Conditions[0].Status = "False" }}, ""},
		{"a move within the grant ends none", []step{func(d *setting) { d.App.Spec.Source.Path = "apps/web" }}, ""},
	} {
		d := policytest.StandardPolicy()
		d.UnderArgoCD()
		d.Pass(t)
		for _, change := range row.steps {
			change(d)
		}
		if got := withdrawal(t, d); !says(got, row.want) {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestEachLiveReaderOfAFolderCounts(t *testing.T) {
	for _, row := range []struct {
		rule, namespace, server, branch string
		isHeld                          bool
		want                            policy.Outcome
		warnings                        int
	}{
		{"one for another cluster", "argocd", "https://spoke", "", false, policy.Skipped, 0},
		{"one that names the branch of HEAD", "argocd", "https://spoke", "main", false, policy.Skipped, 0},
		{"one in another namespace", "mall", argocd.ThisCluster, "", false, policy.Skipped, 0},
		{"none on another branch", "argocd", "https://spoke", "staging", false, policy.Planned, 0},
		{"a later one for another cluster stops commits", "argocd", "https://spoke", "", true, policy.Skipped, 0},
		{"a later one in this cluster stops commits", "argocd", argocd.ThisCluster, "", true, policy.Skipped, 0},
		{"a tenant cannot stop commits", "mall", "https://spoke", "", true, policy.Planned, 1},
	} {
		d := policytest.StandardPolicy()
		d.UnderArgoCD()
		if row.isHeld {
			d.Pass(t)
		}
		other := d.App.DeepCopy()
		other.Namespace, other.Name, other.Spec.Destination.Server, other.Spec.Source.TargetRevision = row.namespace, "web-2", row.server, row.branch
		appliers, _, err := survey.FindAll(t.Context(), policytest.ClientWith(t, d.App, other), "argocd")
		if err != nil {
			t.Fatal(err)
		}
		a := d.PlanUnderPolicy(t, appliers[0])
		f := &following{Policy: &d.Policy, adoptions: []*policy.Adoption{a}}
		f.FindSharers = func(context.Context, *v1alpha1.GitProvider, []*policy.Adoption) error { return nil }
		f.leaveOutSharedFolders(t.Context(), d.Snapshot)
		if a.Outcome != row.want || len(a.Warnings) != row.warnings {
			t.Errorf("%s: %s, %v, %v", row.rule, a.Outcome, a.Problem, a.Warnings)
		}
	}
}

func TestATenantStopsCommitsOnlyInAFolderThatThePolicyListsForIt(t *testing.T) {
	for listed, want := range map[string]policy.Outcome{".": policy.Skipped, "teams/mall": policy.Planned} {
		d := policytest.StandardPolicy()
		d.KubeProvider.Spec.AllowAppliersFor = []string{"flux-system"}
		d.Policy.Spec.Repositories[0].Namespaces = []v1alpha1.PolicyNamespace{{Name: "mall", Folders: []string{listed}}}
		a := d.Pass(t)
		tenant := a.App
		tenant.Namespace = "mall"
		d.Policy.Apps = []app.Applier{tenant}
		a.App.Readers = app.FolderReaders{}
		a.App.Readers.AddKustomization(tenant)
		if a.JudgeLaterReaders(); a.Outcome != want {
			t.Errorf("with the folder %s: %s, %v", listed, a.Outcome, a.Warnings)
		}
	}
}

func TestALaterApplicationStopsCommitsOnlyIfItsProjectMayWriteTheFolder(t *testing.T) {
	for _, row := range []struct {
		rule, project            string
		readsValues, isPreviewed bool
		want                     policy.Outcome
	}{
		{rule: "the team's own project reads the folder", project: "shop", want: policy.Skipped},
		{rule: "another team's project reads the folder", project: "guests", want: policy.Planned},
		{rule: "the team's own project reads a values file", project: "shop", readsValues: true, want: policy.Skipped},
		{rule: "a preview reads a values file", project: "shop", readsValues: true, isPreviewed: true, want: policy.Planned},
	} {
		d := policytest.StandardPolicy()
		d.UnderArgoCD()
		a := d.Pass(t)
		later := d.App.DeepCopy()
		later.Name, later.Spec.Project = "copy", row.project
		d.Policy.Apps = []app.Applier{app.OfApplication(later, &app.Applications{})}
		d.Policy.Apps[0].Set.IsPreview = row.isPreviewed
		a.App.Readers = app.FolderReaders{}
		if row.readsValues {
			a.App.Layout.ValuesFiles, a.App.Layout.AlsoReadBy = []string{"apps/values.yaml"}, []string{"argocd/copy"}
		} else {
			a.App.Readers.AddApplication(later, false)
		}
		if a.JudgeLaterReaders(); a.Outcome != row.want {
			t.Errorf("%s: %s, %v", row.rule, a.Outcome, a.Warnings)
		}
	}
}

func TestTheEndOfAPullRequestWakesThePolicy(t *testing.T) {
	var open v1alpha1.GitTarget
	open.Status.PullRequest = &v1alpha1.PullRequest{State: v1alpha1.ReviewOpen}
	if reflect.DeepEqual(progressOf(&open), progressOf(&v1alpha1.GitTarget{})) {
		t.Error("the policy sees no difference")
	}
}

func TestAWatchEndsWithTheTrialIfThePolicyMayNotCommitForItsApp(t *testing.T) {
	d := policytest.StandardPolicy()
	app := d.Pass(t).App
	d.Triggers = nil
	d.Targets[0].Spec.Mode = v1alpha1.GitTargetWatch
	d.Targets[0].Spec.ApplierRef = &v1alpha1.WatchedApplier{Kind: app.Kind, NamespacedReference: app.NamespacedReference}
	d.Policy.Spec.Mode = v1alpha1.HoldPolicyWatch
	d.G.Spec.URL = policytest.Fleet + "-other"
	if got := follow(t, d); got != "apps by fleet" {
		t.Errorf("during the trial, %q is left", got)
	}
	d.Policy.Spec.Mode = ""
	if got := follow(t, d); got != "" {
		t.Errorf("after the trial, %q is left", got)
	}
}

func TestEditsGoOnlyToListedBranches(t *testing.T) {
	type step = func(*setting)
	onTrunk := func(d *setting) { d.G.Spec.Reference.Name = "refs/heads/trunk" }
	teamsSource := func(d *setting) { d.G.Namespace = "shop" }
	otherSource := func(d *setting) { d.G.Name = "production" }
	passes := func(d *setting) { d.Pass(t) }
	unlists := func(d *setting) { d.Policy.Spec.Repositories[0].Branches = []string{"other"} }
	renamesHead := func(d *setting) { d.Providers[0].Status.DefaultBranch = "trunk" }
	hides := func(d *setting) { d.Applies() }
	for _, row := range []struct {
		rule, listed string
		steps        []step
		allowed      bool
	}{
		{"a policy without a list keeps all branches", "", []step{teamsSource, onTrunk}, true},
		{"a team switches to a listed branch", "prod trunk", []step{teamsSource, onTrunk}, true},
		{"a team switches to an unlisted branch", "prod", []step{teamsSource, passes, onTrunk}, false},
		{"the administrator's GitRepository follows a rename", "prod", []step{onTrunk, passes}, true},
		{"a team switches to another GitRepository of the administrator", "prod", []step{otherSource, onTrunk}, false},
		{"a listed HEAD follows a rename", "HEAD", []step{teamsSource, renamesHead, onTrunk}, true},
		{"a listed HEAD allows no other branch", "HEAD", []step{teamsSource, onTrunk}, false},
		{"the branch leaves the list", "prod", []step{unlists}, false},
		{"the old name of a renamed branch leaves the list", "prod", []step{onTrunk, passes, unlists}, false},
		{"an empty inventory keeps no branch", "prod", []step{hides, unlists}, false},
	} {
		d := policytest.StandardPolicy()
		d.G.Namespace, d.G.Name, d.Providers[0].Status.DefaultBranch = "flux-system", "fleet", "prod"
		d.Policy.Spec.Repositories[0].Branches = strings.Fields(row.listed)
		d.Pass(t)
		for _, change := range row.steps {
			change(d)
		}
		isPlanned := d.Pass(t).Outcome == policy.Planned
		if why := withdrawal(t, d); isPlanned != row.allowed || strings.Contains(why, "does not list branch") == row.allowed {
			t.Errorf("%s: planned: %t, withdrawn: %q", row.rule, isPlanned, why)
		}
	}
}

func TestCommitsEndWithTheEntryOfAClusterAndNotWithAnOutage(t *testing.T) {
	d := policytest.InProduction()
	d.Pass(t)
	f := &following{Policy: &d.Policy, home: d.Snapshot}
	d.OtherClusters["production"].Err = context.DeadlineExceeded
	if cause := f.whyWithdrawn(&d.Targets[0], d.Pass(t)); cause != nil {
		t.Errorf("during an outage: %v", cause)
	}
	d.Policy.Spec.Clusters = nil
	if cause := f.whyWithdrawn(&d.Targets[0], d.Pass(t)); !cause.Is(leftout.ClusterNotListed) {
		t.Errorf("without the entry: %v", cause)
	}
}
