package adopt

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// planOne plans the standard Kustomization.
func (s *setting) planOne(t *testing.T) *Adoption {
	t.Helper()
	all, err := Plan([]Applier{OfKustomization(&s.k, nil, &s.g)}, s.Cluster, s.Options)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

func TestWhichGitTargetGetsPullRequests(t *testing.T) {
	earlier := func(s *setting) {
		s.Targets = []v1alpha1.GitTarget{*s.planOne(t).target(s.Options)}
		s.Targets[0].Spec.PullRequest = &v1alpha1.GitTargetPullRequest{Reviewers: []string{"bob"}}
	}
	fromGit := func(s *setting) { earlier(s); s.Targets[0].Labels = nil }
	for _, row := range []struct {
		rule   string
		flag   bool
		change func(*setting)
		want   string
	}{
		{"none without the flag", false, func(*setting) {}, "Planned null"},
		{"a new one", true, func(s *setting) { s.Labels = []string{"live"} }, `Planned {"labels":["live"],"grouping":"PerFix"}`},
		{"a second run adds reviewers", true, func(s *setting) { earlier(s); s.Reviewers = []string{"carol", "bob"} }, `Planned {"reviewers":["bob","carol"],"grouping":"PerFix"}`},
		{"an export keeps them without the flag", false, func(s *setting) { fromGit(s); s.Export = true }, `Planned {"reviewers":["bob"]}`},
		{"one from Git that has them passes", true, fromGit, `Planned {"reviewers":["bob"]} [all edits share`},
		{"a chosen grouping stays", true, func(s *setting) { earlier(s); s.Targets[0].Spec.PullRequest.Grouping = "Together" }, `"grouping":"Together"`},
		{"with the team's names", true, func(s *setting) { s.BranchPrefix, s.TitleTemplate, s.ClusterName = "a/", "b", "c" }, `"branchPrefix":"a/","titleTemplate":"b","clusterName":"c"`},
		{"one from Git is not changed", true, func(s *setting) { fromGit(s); s.Targets[0].Spec.PullRequest = nil }, `-p '{"spec":{"pullRequest":{"grouping":"PerFix"}}}'`},
		{"nor is that of a user's trigger", true, func(s *setting) { s.teamTrigger(metav1.Condition{Type: "Held", Status: "True"}) }, "-n shop patch gittarget.holdfast.dev mine"},
	} {
		s := standard()
		row.change(s)
		s.PullRequests = row.flag
		a := s.planOne(t)
		got := fmt.Sprint(a.Problem)
		if a.Outcome == Planned {
			settings, _ := json.Marshal(a.target(s.Options).Spec.PullRequest)
			got = fmt.Sprintf("Planned %s %v", settings, a.Warnings)
		}
		if !strings.Contains(got, row.want) {
			t.Errorf("%s: want %q in: %s", row.rule, row.want, got)
		}
	}
}

func TestASecondRunTurnsPullRequestsOnAndAThirdKeepsThem(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	cluster := fake.NewClientBuilder().WithScheme(scheme).Build()
	for run, flag := range []bool{false, true, false} {
		s := standard()
		s.PullRequests = flag
		a := s.planOne(t)
		h := &holding{Adopter: Adopter{Client: cluster, Options: s.Options}}
		if err := h.create(t.Context(), a); err != nil {
			t.Fatal(err)
		}
		var target v1alpha1.GitTarget
		err := cluster.Get(t.Context(), client.ObjectKey{Namespace: a.Namespace, Name: a.Name}, &target)
		if err != nil || (target.Spec.PullRequest != nil) != (run > 0) {
			t.Errorf("run %d: %v, %v", run, target.Spec.PullRequest, err)
		}

		// After the first run, the GitTarget looks as if an old CRD had dropped the field.
		a.Outcome, h.PullRequests = Held, true
		h.AskHosts(t.Context(), []*Adoption{a}, func(context.Context, client.Client, []v1alpha1.GitTarget) []remedy.BranchAnswer { return nil })
		if strings.Contains(fmt.Sprint(a.Warnings), "upgrade the chart") != (run == 0) {
			t.Errorf("run %d warns: %v", run, a.Warnings)
		}
	}
}
