package policy_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/policytest"
)

func TestARepositoryGetsAThousandGitTargets(t *testing.T) {
	for _, row := range []struct {
		says     string
		existing int
		before   string // the URL of an applier that is planned first
		want     policy.Outcome
	}{
		{"the last place", 999, "", policy.Planned},
		{"no place", 1000, "", policy.Skipped},
		{"another applier has taken the last one", 999, policytest.Fleet, policy.Skipped},
		{"the applier of another repository takes none", 999, "https://git.example/team/other.git", policy.Planned},
	} {
		s := policytest.Standard()
		s.OwnProvider("prod")
		if row.before != "" {
			s.Another("flux-system", "b", row.before)
		}
		for i := range row.existing {
			name := fmt.Sprint("old-", i)
			s.Targets = append(s.Targets, v1alpha1.GitTarget{
				ObjectMeta: metav1.ObjectMeta{Namespace: "flux-system", Name: name},
				Spec:       v1alpha1.GitTargetSpec{GitProviderRef: v1alpha1.LocalReference{Name: "mine"}, Branch: "prod", Path: name},
			})
		}
		all, err := s.Plan(append(s.More, app.OfKustomization(&s.K, nil, &s.G))...)
		if err != nil {
			t.Fatal(err)
		}
		last := all[len(all)-1]
		if last.Outcome != row.want {
			t.Errorf("%s: got %s, %v", row.says, last.Outcome, last.Problem)
		} else if row.want == policy.Skipped && !strings.Contains(last.Problem.Message, "more than 1000 GitTargets") {
			t.Errorf("%s: the problem is %q", row.says, last.Problem.Message)
		}
	}
}

func TestAnAppThatHasMovedNeedsNoFurtherPlace(t *testing.T) {
	d := policytest.StandardPolicy()
	d.Pass(t)
	d.K.Spec.Path = "./moved"
	d.Pass(t) // creates the successor, under another name
	d.Pass(t) // deletes the predecessor
	for i := range 999 {
		name := fmt.Sprint("other-", i)
		d.Targets = append(d.Targets, v1alpha1.GitTarget{
			ObjectMeta: policytest.OfPolicy("flux-system", name),
			Spec:       v1alpha1.GitTargetSpec{GitProviderRef: v1alpha1.LocalReference{Name: "fleet"}, Branch: "prod", Path: name},
		})
	}
	if a := d.Pass(t); a.Outcome != policy.Planned || a.TargetName() == a.Name {
		t.Errorf("got %s with the GitTarget %s: %v", a.Outcome, a.TargetName(), a.Problem)
	}
}
