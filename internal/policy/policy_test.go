package policy_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/policytest"
)

func TestAPolicyTakesOnlyWhatItWasGranted(t *testing.T) {
	for _, row := range []struct {
		rule   string
		change func(*declared)
		want   string
	}{
		{"a listed repository", func(*declared) {}, "Pending Progressing"},
		{"another repository", func(d *declared) { d.G.Spec.URL = "https://git.example/team/own" }, "LeftOut UnknownRepository"},
		{"a second policy", func(d *declared) {
			d.Policy.Others = []v1alpha1.HoldPolicy{{ObjectMeta: policytest.OfPolicy("flux-system", "b")}}
		}, "LeftOut PolicyConflict"},
		{"a second policy holds what this one would watch", func(d *declared) {
			d.Pass(t)
			d.Policy.Spec.Mode, d.Policy.Others = v1alpha1.HoldPolicyWatch, []v1alpha1.HoldPolicy{{ObjectMeta: policytest.OfPolicy("flux-system", "b")}}
		}, "LeftOut PolicyConflict"},
		{"a list wins over a selector", func(d *declared) {
			d.Policy.Spec.Apps, d.Policy.Others = []string{"web"}, []v1alpha1.HoldPolicy{{ObjectMeta: policytest.OfPolicy("flux-system", "b")}}
		}, "Pending Progressing"},
		{"two lists are in conflict", func(d *declared) {
			d.Policy.Spec.Apps = []string{"web"}
			d.Policy.Others = []v1alpha1.HoldPolicy{{ObjectMeta: policytest.OfPolicy("flux-system", "b"), Spec: d.Policy.Spec}}
		}, "LeftOut PolicyConflict"},
		{"a listed Kustomization that is suspended, with a choice for its changes", func(d *declared) {
			d.K.Spec.Suspend, d.Policy.Spec.Apps, d.Policy.Spec.ExistingChanges = true, []string{"web"}, v1alpha1.ExistingChangesCommit
			d.Policy.Spec.Hold = v1alpha1.HoldStored
		}, "Pending Progressing"},
		{"a credential that is not checked yet", func(d *declared) { d.Providers = nil }, "Pending Progressing gitmirror has not checked"},
		{"a user's trigger", func(d *declared) { d.Pass(t); d.Triggers[0].SetLabels(nil) }, "LeftOut NotOwned"},
		{"a user's GitTarget", func(d *declared) { d.Pass(t); d.Targets[0].Labels = nil }, "LeftOut NotOwned"},
		{"a suspended Kustomization under a stored hold", func(d *declared) { d.K.Spec.Suspend, d.Policy.Spec.Hold = true, v1alpha1.HoldStored }, "LeftOut CannotBeHeld"},
		{"an app that installs Flux", func(d *declared) { d.AppliesFlux() }, "LeftOut CannotBeHeld it manages Namespace flux-system"},
		{"a self-managed app that the policy accepts", func(d *declared) { d.AppliesFlux(); d.Policy.Spec.Accept.SelfManaged = []string{"web"} }, "Pending Progressing"},
		{"a folder of the project", func(d *declared) { d.UnderArgoCD(); d.App.Spec.Source.Path = "apps/web" }, "Pending Progressing"},
		{"a folder with a longer name", func(d *declared) { d.UnderArgoCD(); d.App.Spec.Source.Path = "apps-of-b" }, "LeftOut ProjectNotAllowed"},
		{"a path that leaves the folder", func(d *declared) { d.UnderArgoCD(); d.App.Spec.Source.Path = "apps/../b" }, "LeftOut ProjectNotAllowed"},
		{"the root", func(d *declared) { d.UnderArgoCD(); d.App.Spec.Source.Path = "." }, "LeftOut ProjectNotAllowed"},
		{"another project", func(d *declared) { d.UnderArgoCD(); d.App.Spec.Project = "" }, "LeftOut ProjectNotAllowed"},
		{"no list of projects", func(d *declared) { d.UnderArgoCD(); d.Policy.Spec.Repositories[0].Projects = nil }, "LeftOut ProjectNotAllowed"},
		{"a status with a foreign namespace", func(d *declared) { d.UnderArgoCD(); d.App.Status.Resources[0].Namespace = "b" }, "LeftOut ProjectNotAllowed"},
	} {
		d := policytest.StandardPolicy()
		row.change(d)
		entry := d.Pass(t).StatusEntry(policy.Snapshot{})
		if got := fmt.Sprint(entry.State, " ", entry.Reason, " ", entry.Message); !strings.HasPrefix(got, row.want) {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestWhichAppsAListTakes(t *testing.T) {
	for _, row := range []struct {
		rule, namespace string
		own, other      []string // spec.apps of the policy, and of a second one if that is not nil
		takes           bool
	}{
		{"a policy without a list takes each app", "flux-system", nil, nil, true},
		{"a list takes its app", "flux-system", []string{"db", "web"}, nil, true},
		{"a list takes no other app", "flux-system", []string{"db"}, nil, false},
		{"a name without a namespace is not that of a tenant's app", "shop", []string{"web"}, nil, false},
		{"a tenant's app is listed with its namespace", "shop", []string{"shop/web"}, nil, true},
		{"a selector leaves an app to the policy that lists it", "flux-system", nil, []string{"web"}, false},
		{"a selector takes what no list has", "flux-system", nil, []string{"db"}, true},
	} {
		d := policytest.StandardPolicy()
		d.K.Namespace, d.Policy.Spec.Apps = row.namespace, row.own
		d.Policy.Spec.Repositories[0].Namespaces = []v1alpha1.PolicyNamespace{{Name: "shop", Folders: []string{"apps"}}}
		if row.other != nil {
			d.Policy.Others = []v1alpha1.HoldPolicy{{ObjectMeta: policytest.OfPolicy("flux-system", "b"), Spec: v1alpha1.HoldPolicySpec{Apps: row.other}}}
		}
		if got := d.Policy.Takes(app.OfKustomization(&d.K, nil, &d.G)); got != row.takes {
			t.Errorf("%s: got %t", row.rule, got)
		}
	}
}

func TestAPolicyFollowsAndKeepsWhatOthersHaveSet(t *testing.T) {
	type step = func(*declared)
	moves := func(d *declared) { d.K.Spec.Path = "./shop" }
	robot := func(d *declared) { d.Policy.Spec.Editors.ServiceAccounts = []string{"ci/robot"} }
	reviews := func(d *declared) {
		d.Policy.Spec.PullRequest = &v1alpha1.GitTargetPullRequest{Labels: []string{"live"}}
	}
	temporary := func(d *declared) { d.Policy.Spec.TemporaryEdits = new(true) }
	staysADay := func(d *declared) { d.Policy.Spec.RefusedEditsStay = policytest.Hours(24) }
	staysNot := func(d *declared) { d.Policy.Spec.RefusedEditsStay = policytest.Hours(0) }
	ownStay := func(d *declared) { d.Targets[0].Spec.RefusedEditsStay = policytest.Hours(2) }
	reapplies := func(d *declared) {
		d.Targets[0].Spec.OnRefusal, d.Targets[0].Spec.RefusedEditsStay = v1alpha1.RefusalReapply, nil
	}
	reports := func(d *declared) { d.Targets[0].Spec.OnRefusal = v1alpha1.RefusalReport }
	liveOnly := func(d *declared) {
		d.Policy.Spec.LiveOnly = []v1alpha1.LiveOnlyRule{{Field: "data.all"}, {App: "web", Field: "data.own"}, {App: "shop/web", Field: "data.other"}}
	}
	takesBack := func(d *declared) { d.Policy.Spec = policytest.StandardPolicy().Policy.Spec }
	byAdopt := func(d *declared) {
		d.Targets[0].Spec.Editors.ServiceAccounts = []string{"ci/own"}
		d.Targets[0].Spec.PullRequest = &v1alpha1.GitTargetPullRequest{Reviewers: []string{"bob"}}
		d.Rules[0].Spec.Rules[0].Resources = append(d.Rules[0].Spec.Rules[0].Resources, "persistentvolumeclaims")
	}
	inReview := func(d *declared) {
		d.Targets[0].Status.PullRequest = &v1alpha1.PullRequest{State: v1alpha1.ReviewOpen}
		takesBack(d)
	}
	runsEachPush := func(d *declared) { d.Policy.Spec.OnPush = v1alpha1.OnPushRun }
	onPushBy := func(manager string, value v1alpha1.OnPush, alert string) step {
		return func(d *declared) {
			trigger := d.Triggers[0].(*v1alpha1.FluxTrigger)
			trigger.Spec.OnPush, trigger.Status.Source = value, &v1alpha1.TriggerSource{CommitStatusAlert: alert}
			trigger.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: manager, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:onPush":{}}}`)}}
		}
	}
	skipsPushes := func(d *declared) { d.Policy.Spec.OnPush = v1alpha1.OnPushRunIfTouched }
	hasOldChanges := func(d *declared) {
		d.Targets[0].Status.Existing = &v1alpha1.ExistingObjects{Objects: make([]v1alpha1.EditedObject, 1)}
		moves(d)
	}
	for _, row := range []struct {
		rule  string
		steps []step // a pass precedes the first and follows each
		want  string // in the objects; ! for what they must lack
	}{
		{"a moved folder gets a successor with another name", []step{moves}, `"name":"web-|"path":"shop"|"path":"apps"|"existingChanges":"Commit"`},
		{"it commits no changes from before the hold", []step{hasOldChanges}, `"path":"shop"|!"Commit"`},
		{"another branch", []step{func(d *declared) { d.G.Spec.Reference.Name = "refs/heads/trunk" }}, `"name":"web-|"branch":"trunk"`},
		{"a move back needs no new GitTarget", []step{moves, func(d *declared) { d.K.Spec.Path = "apps" }}, `"path":"apps"|!"name":"web-`},
		{"a new kind", []step{func(d *declared) { d.Applies("shop_a_batch_Job") }}, `"jobs"`},
		{"a kind that is gone", []step{func(d *declared) { d.Applies("shop_a_batch_Job") }, func(d *declared) { d.Applies("shop_a__Service") }}, `!"jobs"`},
		{"a namespace that is left", []step{func(d *declared) { d.Applies("mall_a__Service") }}, `"sourceNamespace":"mall"|!"shop"`},
		{"an editor of the policy", []step{robot}, `"serviceAccounts":["ci/robot"]`},
		{"an editor who leaves the policy", []step{robot, takesBack}, `!ci/robot`},
		{"temporary edits follow the policy", []step{temporary}, `"temporaryEdits":true`},
		{"temporary edits end with the setting", []step{temporary, takesBack}, `!temporaryEdits`},
		{"a GitTarget keeps its own temporary edits", []step{func(d *declared) { d.Targets[0].Spec.TemporaryEdits = new(true) }, robot}, `"temporaryEdits":true`},
		{"a policy without refusedEditsStay gives no GitTarget that field", []step{robot, moves}, `!refusedEditsStay`},
		{"a GitTarget follows refusedEditsStay", []step{staysADay}, `"refusedEditsStay":"24h0m0s"`},
		{"refusedEditsStay of the policy replaces that of a GitTarget", []step{ownStay, staysNot}, `"refusedEditsStay":"0s"`},
		{"refusedEditsStay ends with the setting", []step{staysADay, takesBack}, `!refusedEditsStay`},
		{"a GitTarget keeps its own refusedEditsStay", []step{ownStay, robot}, `"refusedEditsStay":"2h0m0s"`},
		{"a GitTarget with onRefusal: Reapply gets no refusedEditsStay", []step{reapplies, staysADay}, `"onRefusal":"Reapply"|!"refusedEditsStay":`},
		{"a GitTarget can trade refusedEditsStay for onRefusal: Reapply", []step{staysADay, reapplies}, `"onRefusal":"Reapply"|!"refusedEditsStay":`},
		{"a GitTarget gets refusedEditsStay when onRefusal: Reapply ends", []step{staysADay, reapplies, reports}, `"refusedEditsStay":"24h0m0s"`},
		{"a GitTarget gets the rules of liveOnly for its app", []step{liveOnly}, `"field":"data.all"|"field":"data.own"|!data.other`},
		{"the rules of liveOnly end with the setting", []step{liveOnly, takesBack}, `!liveOnly`},
		{"the choices of adopt stay", []step{byAdopt}, `ci/own|"reviewers":["bob"]|"persistentvolumeclaims"`},
		{"a successor gets them", []step{byAdopt, moves, takesBack}, `"name":"web-|ci/own|"reviewers":["bob"]|"persistentvolumeclaims"`},
		{"the policy adds to them", []step{byAdopt, robot, reviews}, `["ci/own","ci/robot"]|"labels":["live"],"reviewers":["bob"],"grouping":"PerFix"`},
		{"reviews end with the setting", []step{reviews, takesBack}, `!"pullRequest"`},
		{"they last while a request is open", []step{reviews, inReview}, `"labels":["live"],"grouping"`},
		{"and end after it", []step{reviews, inReview, takesBack}, `!"pullRequest"`},
		{"a trigger asks for a local hold", nil, `"hold":"Local"`},
		{"a trigger follows hold", []step{func(d *declared) { d.Policy.Spec.Hold = v1alpha1.HoldStored }}, `"hold":"Stored"`},
		{"a trigger follows driftCorrection", []step{func(d *declared) { d.Policy.Spec.DriftCorrection = v1alpha1.DriftCorrectionAlways }}, `"driftCorrection":"Always"`},
		{"a trigger follows onPush", []step{runsEachPush}, `"onPush":"Run"`},
		{"a trigger keeps its onPush if the policy has none", []step{runsEachPush, takesBack}, `"onPush":"Run"`},
		{"with a commit status, a trigger loses the RunIfTouched that a policy has stored", []step{onPushBy("holdfast-policy", "RunIfTouched", "shop/checks")}, `!"onPush"`},
		{"and the one that adopt has stored", []step{onPushBy("holdfast-adopt", "RunIfTouched", "shop/checks")}, `!"onPush"`},
		{"it stays as it is without a commit status", []step{onPushBy("holdfast-policy", "RunIfTouched", "")}, `"onPush":"RunIfTouched"`},
		{"it keeps that of a user", []step{onPushBy("kubectl-patch", "RunIfTouched", "shop/checks")}, `"onPush":"RunIfTouched"`},
		{"it keeps that which its policy asks for", []step{skipsPushes, onPushBy("holdfast-policy", "RunIfTouched", "shop/checks")}, `"onPush":"RunIfTouched"`},
		{"it keeps a Run that a policy has stored", []step{onPushBy("holdfast-policy", "Run", "shop/checks")}, `"onPush":"Run"`},
		{"a policy without firstPush gives no trigger that field", []step{robot}, `!"firstPush"`},
		{"a pause stays", []step{func(d *declared) { d.Triggers[0].Common().Suspend = true }}, `"suspend":true`},
	} {
		d := policytest.StandardPolicy()
		d.Pass(t)
		for _, change := range row.steps {
			change(d)
			if a := d.Pass(t); a.Problem != nil {
				t.Fatalf("%s: %v", row.rule, a.Problem)
			}
		}
		objects, _ := json.Marshal([]any{d.Triggers, d.Targets, d.Rules})
		for _, want := range strings.Split(row.want, "|") {
			text, lacks := strings.CutPrefix(want, "!")
			if strings.Contains(string(objects), text) == lacks {
				t.Errorf("%s: want %s in %s", row.rule, want, objects)
			}
		}
	}
}

func TestOnlyAYoungApplierHasItsEarlyEditsCommitted(t *testing.T) {
	for created, want := range map[time.Duration]v1alpha1.ExistingChanges{-time.Minute: "", time.Minute: "", 59 * time.Minute: "Commit"} {
		d := policytest.StandardPolicy()
		d.K.CreationTimestamp = metav1.NewTime(policytest.Noon.Add(created))
		d.Pass(t)
		d.Pass(t)
		if got := d.Targets[0].Spec.ExistingChanges; got != want {
			t.Errorf("created %s after the policy, and held after an hour: got %q, want %q", created, got, want)
		}
	}
}

func TestAYoungApplierThatALaterSpecAdmitsFollowsExistingChanges(t *testing.T) {
	for written, want := range map[string]v1alpha1.ExistingChanges{`{"f:spec":{}}`: "Discard", `{"f:status":{}}`: "Commit"} {
		d := policytest.StandardPolicy()
		d.K.CreationTimestamp = metav1.NewTime(policytest.Noon.Add(58 * time.Minute))
		d.Policy.Spec.ExistingChanges = v1alpha1.ExistingChangesDiscard
		d.Policy.ManagedFields = []metav1.ManagedFieldsEntry{{Time: new(metav1.NewTime(policytest.Noon.Add(59 * time.Minute))), FieldsV1: metav1.NewFieldsV1(written)}}
		d.Pass(t)
		d.Pass(t)
		if got := d.Targets[0].Spec.ExistingChanges; got != want {
			t.Errorf("after a write of %s: got %q, want %q", written, got, want)
		}
	}
}

func TestIncludingAResourceEndsItsException(t *testing.T) {
	for included, want := range map[string]string{
		"deployments.apps":        "cronjobs",
		"deployments":             "cronjobs",
		"cronjobs.batch":          "deployments.apps",
		"deployments.example.org": "deployments.apps cronjobs",
	} {
		if got := policy.WithoutResources([]string{"deployments.apps", "cronjobs"}, []string{included}); strings.Join(got, " ") != want {
			t.Errorf("--include %s leaves the exceptions %v, want %s", included, got, want)
		}
	}
}
