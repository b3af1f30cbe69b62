package run_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
)

func TestWhatTheNextRunDoes(t *testing.T) {
	for _, row := range []struct{ says, steps, want string }{
		{"an edit needs no run", "edit web", "live"},
		{"nor with a push to another folder, or a restart", "edit web; elsewhere; restart", "live"},
		{"nor after a run that failed", "push db; run BuildFailed; edit web", "live"},
		{"one with an effect does, and leaves other hot-fixes", "refused db; effect web", "run; only for web; hand web.b"},
		{"also in its own object", "refused web; effect web", "run; only for web; hand web.b; keep web.r"},
		{"a push deploys an edit, and ends a refused one", "edit web; refused web; push db", "run; hand web.b; hand web.r"},
		{"the fields are handed over once", "edit web; run; push db", "run"},
		{"unless the run has applied nothing", "edit web; run BuildFailed; push db", "run; hand web.b"},
		{"a revert needs a run, although the files are as before", "edit web; push web a: x", "run; hand web.b"},
		{"also after a restart", "edit web; restart; push web a: x", "run; hand web.b"},
		{"so does a force push", "edit web; force", "run; hand web.b"},
		{"a reverted creation is deleted", "edit new; restart; remove new", "run; delete new"},
		{"a dropped one is not", "edit new; force", "run"},
		{"nor one that the applier prunes itself", "edit new; run; remove new", "run"},
		{"an undo that has restored the object needs no run", "edit web; quick-undo web; restart", "live"},
		{"one that has not does, also after a restart", "edit web; undo web; restart", "run; only for web; hand web.b"},
		{"only once", "edit web; undo web; run", "live"},
		{"a push neither keeps a temporary edit nor hands it over", "temporary web; push db", "run"},
		{"a field is not kept once a temporary edit has set it", "edit chart; temporary chart", "live"},
		{"the fields of a Helm edit stay", "edit chart; restart", "live; keep chart.b"},
		{"and each run keeps the values of its release", "edit chart; run; restart; push db", "run; spare chart; keep chart.b; keep chart.values"},
		{"also if the release was rolled back", "push chart a: z; run HealthCheckFailed; edit chart; push db", "run; spare chart; keep chart.b; keep chart.values"},
		{"and a typo has followed", "push chart a: z; run HealthCheckFailed; edit chart; push db; run BuildFailed; run BuildFailed; push web", "run; spare chart; keep chart.b; keep chart.values"},
		{"not if Flux has failed to write it before the hold", "push chart a: z; adopt-after ReconciliationFailed; edit chart; push db", "run; hand chart.b; upgrade chart"},
		{"until a push changes it", "edit chart; run; push chart a: z, b: x", "run; hand chart.b; upgrade chart"},
		{"or its valuesFrom", "edit chart; push common", "run; hand chart.b; upgrade chart"},
		{"also if that push could not be built", "edit chart; push chart b: z; run BuildFailed; push db", "run; hand chart.b; upgrade chart"},
		{"each run skips a ConfigMap with the values of an edit", "edit common; run; restart; push db", "run; spare common; keep made.b"},
		{"beside the values of its release", "edit common; edit chart; push db", "run; spare common; spare chart; keep chart.b; keep made.b; keep chart.values"},
		{"until a push changes its release", "edit common; push chart a: z", "run; hand made.b; upgrade made"},
		{"a run that a user asks for starts its upgrade, which Flux would start late", "edit common; ask", "run; hand made.b; upgrade made; keep made.b"},
		{"a Helm edit with an effect is kept through its own run", "effect chart", "run; only for chart; hand chart.b; upgrade chart; keep chart.b"},
		{"but not against a push to its release", "effect chart; push chart a: z, b: b", "run; hand chart.b; upgrade chart"},
		{"a reverted Helm edit needs an upgrade", "edit chart; push chart a: x", "run; hand chart.b; upgrade chart"},
		{"a restored one is over", "edit chart; quick-undo chart", "live"},
		{"unless it was deployed", "edit chart; run; push common; run; quick-undo chart", "run; only for chart; hand chart.b; upgrade chart; keep chart.b"},
		{"the undo of a value that also reaches a hook needs no upgrade", "hook; quick-undo chart", "live"},
		{"the undo of a value that also reaches an autoscaler needs an upgrade", "autoscaler; quick-undo chart", "run; only for chart; hand chart.b; upgrade chart; keep chart.b"},
		{"a refused Helm edit stays without an upgrade", "refused chart; push db", "run"},
		{"and through one for another edit", "refused chart; edit chart; undo chart", "run; only for chart; hand chart.b; upgrade chart; keep chart.r"},
		{"an edit that cannot be pushed keeps its field", "stuck web; push web a: z", "run; keep web.b; safe web"},
		{"against an earlier push too", "push web b: z; stuck web", "run; keep web.b; safe web"},
		{"a later push wins", "stuck web; push web b: z", "run; safe web"},
		{"also by a value", "stuck chart; push chart b: z", "run; safe chart"},
		{"a push that adds the same map leaves the edit its key", "stuck-map web; push web b: {limit: z}", "run; keep web.b.request; safe web"},
		{"unless it sets that key", "stuck-map web; push web b: {request: z}", "run; safe web"},
		{"and so in Helm values", "stuck-map chart; push chart b: {limit: z}", "run; keep chart.b; safe chart"},
		{"unless it sets that value", "stuck-map chart; push chart b: {request: z}", "run; safe chart"},
		{"no field keeps an object that a push removes", "stuck web; remove web", "run"},
		{"without the injector, the object is not safe", "stuck web; unkept; push db", "run; keep web.b"},
	} {
		t.Run(row.says, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			for step := range strings.SplitSeq(row.steps, "; ") {
				w.play(step)
			}
			if got := w.answers(); got != row.want {
				t.Errorf("got  %s\nwant %s", got, row.want)
			}
		})
	}
}

func TestEditsDoNotExpireAndRunAtTheirBound(t *testing.T) {
	w := newWorld(t)
	for i := range v1alpha1.MaxObjects + 1 {
		if i == v1alpha1.MaxObjects {
			w.play("restart")
			w.ledger.Prune(w.now.AddDate(1, 0, 0), true)
			if p := w.plan(); p.LiveSince == "" || len(handedByHand(p)) != i {
				t.Errorf("at the bound: live %t, %d objects", p.LiveSince != "", len(handedByHand(p)))
			}
		}
		o := w.edit(fmt.Sprint("o", i), "b")
		o.Commit.Commit = w.tip
		w.ledger.NoteOutcome(o)
	}
	if p := w.plan(); p.LiveSince != "" || !p.TooManyUndeployed {
		t.Errorf("above the bound: live %t, full %t", p.LiveSince != "", p.TooManyUndeployed)
	}
	w.play("run")
	if p := w.plan(); p.LiveSince == "" || len(handedByHand(p)) != 1 {
		t.Errorf("after the run: live %t, left %v", p.LiveSince != "", handedByHand(p))
	}
}

func TestManyFieldsAndSecretKeysAreNamedByTheFieldAbove(t *testing.T) {
	for says, keys := range map[string]int{"a secret": 1, "too many": v1alpha1.MaxEditedFields + 1} {
		edits := make([]ledger.Undeployed, 1)
		for i := range keys {
			edits[0].Fields = append(edits[0].Fields, v1alpha1.UndoneField{Path: object.Through("data", fmt.Sprint(says, i)).Steps()})
		}
		target.WithoutSecrets(edits, []postbuild.Substitute{{Value: "secret"}})
		if got := run.Listed(edits)[0].Fields; len(got) != 1 || object.PathOf(got[0]).String() != "data" {
			t.Errorf("%s: got %v", says, got)
		}
	}
}

func TestARepairSkipsNoRelease(t *testing.T) {
	w := newWorld(t)
	w.play("edit chart")
	orders := w.orders(w.plan(), v1alpha1.ApplyRepair)
	if ask, kept := orders.Request, orders.Keep; len(ask.Spare) > 0 || len(ask.HandOver) != 1 || kept != nil {
		t.Errorf("spares %v, hands over %v, keeps %v", ask.Spare, ask.HandOver, kept)
	}
}

func TestARunThatSkipsNothingStartsTheUpgradeForAConfigMap(t *testing.T) {
	w := newWorld(t)
	w.play("edit common")
	w.play("apply")
	if handed := handedByHand(w.plan()); len(handed) != 1 || !handed[0].Upgrade {
		t.Errorf("hands over %+v", handed)
	}
}

func TestAHelmEditIsKeptUntilARunHasIt(t *testing.T) {
	for steps, want := range map[string]bool{
		"push common; start; edit chart":                    true,
		"push common; start; edit chart; push common a: z":  true,
		"edit chart; push common":                           true,
		"edit chart; push common; run ReconciliationFailed": false,
		"edit chart; push db {; run BuildFailed":            true,
		"edit chart; push chart b: z":                       false,
		"edit chart; apply":                                 false,
		"push common; edit chart; start":                    false,
	} {
		w := newWorld(t)
		for step := range strings.SplitSeq(steps, "; ") {
			w.play(step)
		}
		if kept := w.withoutRequest().Keep; (kept != nil) != want {
			t.Errorf("%s: keeps %v", steps, kept)
		}
	}
}

func TestASelfHealThatFoundNothingKeepsTheProofThroughARestart(t *testing.T) {
	w := newWorld(t)
	w.play("edit web")
	w.status.Request = w.request(w.plan(), v1alpha1.ApplyDrift)
	w.status.LastHandledRequest = &v1alpha1.HandledRequest{ID: w.status.Request.ID, Outcome: v1alpha1.OutcomeCurrent}
	w.open(v1alpha1.EditTrail{})
	if w.plan().LiveSince == "" {
		t.Error("the commit of the edit counts as a push")
	}
}

func TestArgoCDIsToldOfARevertedAdditionBeforeTheLedgerKnows(t *testing.T) {
	for push, want := range map[string]bool{"push web a: x": true, "push web a: z, b: x": false} {
		w := newWorld(t)
		w.argoCD = true
		w.play("edit web")
		w.play(push)
		if got := handedByHand(w.plan())[0].Fields[0].Remove; got != want {
			t.Errorf("%s: remove is %t", push, got)
		}
	}
}

func TestTheRepairOfARestoredClusterSyncsAllObjects(t *testing.T) {
	w := newWorld(t)
	w.argoCD = true
	w.play("edit web")
	for _, rewound := range []bool{false, true} {
		seen := w.seen()
		seen.Git, seen.Rewound = onlyWebEdited{seen.Git}, rewound
		if request := w.request(run.Decide(seen), v1alpha1.ApplyRepair); (len(request.Objects) == 0) != rewound {
			t.Errorf("restored: %t, and the request names %v", rewound, request.Objects)
		}
	}
}

// onlyWebEdited says that this gitmirror has made all commits since the last sync, for edits of the ConfigMap web.
type onlyWebEdited struct{ run.Git }

func (onlyWebEdited) Edited([]types.NamespacedName, string, string) ([]object.Identity, bool) {
	return []object.Identity{{Kind: "ConfigMap", Namespace: "shop", Name: "web"}}, true
}

func TestARunTakesNoNewerCommitThatCouldRevertACreationOrValues(t *testing.T) {
	for edit, want := range map[string]bool{"edit web": true, "edit new": false, "edit chart": false} {
		w := newWorld(t)
		w.play(edit)
		w.play("push common")
		if got := w.request(w.plan(), v1alpha1.ApplyForeignCommit).OrNewer; got != want {
			t.Errorf("%s: orNewer is %t", edit, got)
		}
	}
}

func TestACreationInTheFolderOfAnotherGitTargetIsNotDeleted(t *testing.T) {
	w := newWorld(t)
	w.git.Reading.From, w.git.Folder = "apps", "apps/b"
	created := w.edit("new", "b")
	w.commit(map[string]string{"apps/a/new.yaml": fmt.Sprintf(settingsFile, "new", "b: x")})
	created.Commit.Commit = w.tip
	w.ledger.NoteOutcome(created)
	w.play("push db")
	if handed := w.request(w.plan(), v1alpha1.ApplyForeignCommit).HandOver; len(handed) != 1 || handed[0].Delete {
		t.Errorf("hands over %+v", handed)
	}
}
