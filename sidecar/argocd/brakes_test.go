package argocd

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

const newest = "3333333333333333333333333333333333333333"

// merges changes the Application by a merge patch in YAML.
func merges(format string, args ...any) change {
	return func(s *Seen) {
		stored, _ := json.Marshal(s.Application)
		patch, _ := yaml.YAMLToJSON(fmt.Appendf(nil, format, args...))
		merged, err := jsonpatch.MergePatch(stored, patch)
		s.Application = &argocd.Application{}
		if err != nil || json.Unmarshal(merged, s.Application) != nil {
			panic("not a patch: " + format)
		}
	}
}

// branchIsAt makes Argo CD compare a commit, with the source that the spec has.
func branchIsAt(revision string) change {
	return func(s *Seen) {
		source, _ := json.Marshal(s.Application.Spec.Source)
		merges(`status: {sync: {status: OutOfSync, revision: %q, comparedTo: {source: %s}}, resources: [{kind: ConfigMap, name: a, status: OutOfSync}]}`, revision, source)(s)
	}
}

// bobSyncs is a sync that has ended. more are further fields of operation.sync.
func bobSyncs(revision string, phase argocd.Phase, more string) change {
	return func(s *Seen) {
		source, _ := json.Marshal(s.Application.Spec.Source)
		s.Application.Status.OperationState = nil
		merges(`status: {operationState: {phase: %s, startedAt: %q, syncResult: {revision: %q, source: %s}, operation: {initiatedBy: {username: bob}, sync: {revision: %[3]q, %[5]s}}}}`,
			phase, s.Now.Format(time.RFC3339), revision, source, more)(s)
		if history := &s.Application.Status.History; phase == argocd.Succeeded {
			*history = append(*history, argocd.Revision{ID: int64(len(*history)), Revision: revision})
		}
	}
}

func follows(targetRevision, revision string, verdict binding.Verdict) change {
	return func(s *Seen) {
		s.Application.Spec.Source.TargetRevision = targetRevision
		s.Binding = verdict
		branchIsAt(revision)(s)
	}
}

const byButton = "syncStrategy: {apply: {}}"

// words are the events of a script. The Application has synced the commit `other`, and then `commit`.
var words = map[string]change{
	"local":         func(s *Seen) { s.Trigger.Spec.Hold = v1alpha1.HoldLocal },
	"stored":        func(s *Seen) { s.Trigger.Spec.Hold = v1alpha1.HoldStored },
	"by-policy":     func(s *Seen) { s.Trigger.Labels = map[string]string{v1alpha1.PolicyLabel: "all"} },
	"injector-down": func(s *Seen) { s.WebhookAnswers = false },
	"injector-up":   func(s *Seen) { s.WebhookAnswers = true },
	"value-off":     func(s *Seen) { s.KubeProvider.Status.LocalHold = false },
	"upgrade":       func(s *Seen) { s.Trigger.Status.Hold = nil },
	"other-team":    func(s *Seen) { s.Trigger.Namespace = "billing" },
	"gate":          gated,
	"suspend":       func(s *Seen) { s.Trigger.Spec.Suspend = true },
	"for-an-hour": func(s *Seen) {
		s.Trigger.Spec.Pause = &v1alpha1.Pause{Until: new(metav1.NewTime(s.Now.Add(time.Hour)))}
	},
	"an-hour-later": later(time.Hour),
	"resume":        func(s *Seen) { s.Trigger.Spec.Suspend = false },
	"release":       func(s *Seen) { s.Trigger.DeletionTimestamp = new(metav1.NewTime(s.Now)) },

	"generated":      merges(`metadata: {ownerReferences: [{kind: ApplicationSet, name: all, controller: true}]}`),
	"generate-paths": annotated(generatePathsAnnotation, "."),
	"disable":        automates(new(false)),
	"enable":         automates(nil),
	"none":           merges(`spec: {syncPolicy: {automated: null}}`),
	"in-the-page":    merges(`metadata: {managedFields: [{manager: argocd-server, fieldsV1: {"f:spec": {"f:syncPolicy": {"f:automated": {"f:enabled": {}}}}}}]}`),
	"by-a-parent":    merges(`metadata: {managedFields: [{manager: argocd-controller, fieldsV1: {"f:spec": {"f:syncPolicy": {"f:automated": {"f:enabled": {}}}}}}]}`),
	"pin":            follows(other, other, binding.Verdict{Reason: v1alpha1.ReasonSourceMismatch}),
	"other-branch":   follows("fix", newest, binding.Verdict{Reason: v1alpha1.ReasonSourceMismatch}),
	"unpin":          follows("main", commit, binding.Verdict{Bound: true}),

	"rollback":        bobSyncs(other, argocd.Succeeded, byButton),
	"failed-rollback": bobSyncs(other, argocd.Failed, byButton),
	"values-rollback": bobSyncs(commit, argocd.Succeeded, byButton+", source: {helm: {values: old}}"),
	"sync-older":      bobSyncs(other, argocd.Succeeded, ""),
	"sync-again":      bobSyncs(commit, argocd.Succeeded, ""),
	"sync-newest":     bobSyncs(newest, argocd.Succeeded, ""),

	// Version 3.7 allows a rollback while automated sync is on.
	"aware":          merges(`spec: {syncPolicy: {automated: {rollbackAware: true}}}`),
	"unaware":        merges(`spec: {syncPolicy: {automated: {rollbackAware: false}}}`),
	"aware-install":  func(s *Seen) { s.Settings = map[string]string{"application.rollbackAwareAutoSyncEnabled": "true"} },
	"plain-install":  func(s *Seen) { s.Settings = map[string]string{} },
	"noted":          merges(`status: {rolledBackRevision: %q}`, commit),
	"noted-for-each": merges(`status: {rolledBackRevisions: [%q]}`, commit),
	"trailer":        merges(`status: {rolledBackRevision: null}`),

	"recorded": step,
	"push": func(s *Seen) {
		branchIsAt(newest)(s)
		s.Trigger.Status.Request = &v1alpha1.ApplyRequest{ID: s.Now.String(), Reason: v1alpha1.ApplyForeignCommit, Commit: newest}
	},
}

// settles performs the holder's actions for 30 seconds, while Argo CD handles each refresh. It reports whether Argo CD could have
// synced on its own at any time after the first action.
func settles(s *Seen) (hadGap bool) {
	for range 30 {
		switch act := Decide(*s); act.Verb {
		case PauseForRollback:
			s.Trigger.Spec.Suspend = true
			s.Trigger.Spec.Pause = RollbackPause(s.Application)
		case hold.EndPause:
			s.Trigger.Spec.Suspend = false
			s.Trigger.Spec.Pause = nil
		case hold.RemoveFinalizer:
			s.Trigger.Finalizers = nil
		default:
			if patch := Patch(*s, act); patch != nil {
				text, _ := json.Marshal(patch)
				merges("%s", text)(s)
			}
			if act.Status != nil {
				s.Trigger.Status = hold.WithOwn(s.Trigger.Status, *act.Status)
			}
		}
		s.Now = s.Now.Add(time.Second)
		s.Application.Status.ReconciledAt = metav1.NewTime(s.Now)
		delete(s.Application.Annotations, refreshAnnotation)
		hadGap = hadGap || !Observe(*s).Applier.Suspend
	}
	return hadGap
}

// acts plays a script, in which the holder gets time after each comma.
func acts(script string) (s Seen, hadGap bool) {
	s = seen(automates(nil), bobSyncs(other, argocd.Succeeded, ""), bobSyncs(commit, argocd.Succeeded, ""), branchIsAt(commit))
	s.KubeProvider.Status = v1alpha1.KubeProviderStatus{ObservedGeneration: 1, LocalHold: true}
	s.WebhookAnswers = true
	for part := range strings.SplitSeq(script, ",") {
		for word := range strings.FieldsSeq(part) {
			words[word](&s)
		}
		hadGap = settles(&s) || hadGap
	}
	return s, hadGap
}

// outcome says who decides about the next sync, and what the holder has done.
func outcome(s Seen) string {
	a, st := s.Application, s.Trigger.Status
	text := "off"
	if a.Automates() {
		text = "alone"
		if st.Hold.DropsSyncsOf(string(a.UID)) {
			text = "dropped"
		}
	}
	if len(a.Annotations[v1alpha1.TriggerAnnotation]+a.Annotations[v1alpha1.NoteAnnotation]) > 0 {
		text += " marked"
	}
	switch {
	case a.Operation != nil:
		text += " syncs"
	case a.Status.OperationState == nil:
		text += " forgotten"
	case len(s.Trigger.Finalizers) == 0:
	case st.Pause != "":
		text += " paused"
	case st.Due == v1alpha1.ApplySpecChanged:
		text += " due"
	}
	return text
}

func TestTheBrakesOfArgoCD(t *testing.T) {
	for _, row := range []struct{ rule, script, want string }{
		{"a stored hold syncs a push", ", push", "off marked syncs"},
		{"a rollback outlasts a push", ", rollback, push", "off marked paused"},
		{"a failed rollback pauses too", ", failed-rollback, push", "off marked paused"},
		{"a rollback of inline values pauses too", ", values-rollback", "off marked paused"},
		{"a sync of an older commit is a rollback", ", sync-older", "off marked paused"},
		{"a rollback stops a recorded operation", ", push recorded rollback", "off marked paused"},
		{"a rollback outlasts a timed pause", ", suspend for-an-hour, rollback, an-hour-later", "off marked paused"},
		{"a later sync does not end a rollback's pause", ", rollback, sync-again, push", "off marked paused"},
		{"a pipeline's sync of a new commit is no rollback", ", sync-newest", "off marked"},
		{"a sync during which a push arrives is no rollback", ", sync-again push", "off marked syncs"},
		{"Enable ends a rollback", ", rollback, enable", "off marked due"},
		{"a resume ends a rollback", ", rollback, resume", "off marked due"},
		{"a template does not end a rollback", "generated disable, none rollback, enable, disable", "off marked paused"},
		{"Enable does not end the rollback of a gated app", "gate, rollback, enable", "off marked paused"},
		{"a hand-back does not end a rollback", ", rollback, release", "off"},
		{"a hand-back keeps a rollback that no holder has seen", ", rollback release", "off"},

		{"the removal of automated is a pause", ", none, push", "off marked paused"},
		{"the removal of automated stops a recorded operation", ", push recorded none", "off marked paused"},
		{"a removal from before the upgrade is a pause", ", upgrade none, push", "off marked paused"},
		{"two pauses in a row do not end the hold", ", none, enable, none, enable, push", "off marked syncs"},
		{"a manual app that was adopted by name is synced", "none, push", "off marked syncs"},
		{"an app that was adopted by name is still synced under a policy", "disable, by-policy upgrade, push", "off marked syncs"},
		{"a policy does not sync an app that is switched off", "by-policy disable, push", "off marked paused"},
		{"a policy syncs an app whose template is off", "by-policy generated disable, push", "off marked syncs"},
		{"a policy does not sync a generated app that a person has switched off", "by-policy generated disable in-the-page, push", "off marked paused"},
		{"a policy syncs the child of a parent that tracks by a label", "by-policy disable by-a-parent, push", "off marked syncs"},
		{"a stored hold syncs a pin", ", pin", "off marked syncs"},
		{"a pause stops a pin under a stored hold", ", suspend, pin", "off marked paused"},

		{"a local hold syncs a push, and leaves no mark", "local generated, push", "dropped syncs"},
		{"Disable pauses a local hold", "local, disable, push", "off paused"},
		{"a template pauses a local hold", "local generated, disable, push", "off paused"},
		{"a local hold does not sync a manual app", "local none, push", "off paused"},
		{"Enable ends a rollback under a local hold", "local, none, rollback, enable", "dropped due"},
		{"a rollback with automated sync on outlasts a push", "local aware, rollback noted, push", "dropped paused"},
		{"a rollback with automated sync on stops a recorded operation", "local aware, push recorded rollback noted", "dropped paused"},
		{"argocd-cm can allow such a rollback", "local aware-install, rollback noted-for-each", "dropped paused"},
		{"such a rollback lasts if argocd-cm cannot be read", "local, rollback noted", "dropped paused"},
		{"a commit with the trailer ends such a rollback", "local aware, rollback noted, trailer push", "dropped syncs"},
		{"such a rollback ends if the Application turns the feature off", "local aware-install, rollback noted, unaware", "dropped due"},
		{"such a rollback ends if argocd-cm turns the feature off", "local aware-install, rollback noted, plain-install", "dropped due"},
		{"Argo CD syncs a pin alone", "local, pin", "alone"},
		{"Argo CD syncs a branch that no GitTarget writes", "local, other-branch", "alone"},
		{"a pause stops a pin under a local hold", "local generated, suspend, pin", "dropped paused"},
		{"a pin is synced when the pause ends", "local, suspend, pin, resume", "alone"},
		{"the branch is synced again after a pin", "local, pin, sync-older, unpin", "dropped due"},
		{"the hold is back after a pin without a new test of the webhook", "local, pin, injector-down unpin", "dropped"},
		{"Argo CD syncs a branch that follows a pin, if no GitTarget writes it", "local, pin, other-branch", "alone"},
		{"a trigger without a grant drops nothing", "local other-team", "alone"},

		{"a hold is stored until the webhook answers", "local injector-down", "off marked"},
		{"a hold becomes local when the webhook answers", "local injector-down, injector-up", "dropped"},
		{"an outage of the injector changes no Application", "local, injector-down", "dropped"},
		{"a hold is stored if the install loses the webhook", "local, value-off", "off marked"},
		{"a gate gets a stored hold", "local, gate", "off marked"},
		{"nothing syncs a gated app that cannot get a stored hold", "local generated, gate, push", "dropped"},
		{"a template that is off for a gate is no pause", "local generated, gate, disable", "off marked"},
		{"a trigger's pause is stored", "local, suspend", "off marked paused"},
		{"the end of a trigger's pause leaves no mark", "local, suspend, resume", "dropped"},
		{"a template that is off keeps its deploys after a switch", "generated disable, local, push", "off marked syncs"},
		{"the reverse patch completes the switch", "generated disable, local, enable", "dropped"},
		{"a switch back ends no pause", "local disable, stored, push", "off paused"},
		{"a generated app stays local until its template is off", "local generated, stored, push", "dropped syncs"},

		{"a hand-back ends a local hold", "local, release", "alone"},
		{"the hand-back of a local hold loses no push", "local generate-paths, push release", "alone forgotten"},
		{"the hand-back of a stored hold loses no push", "generate-paths, push release", "alone forgotten"},
		{"a hand-back without a push starts no sync", "local generate-paths, release", "alone"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			if s, _ := acts(row.script); outcome(s) != row.want {
				t.Errorf("%q ends as %q, want %q; conditions: %v", row.script, outcome(s), row.want, s.Trigger.Status.Conditions)
			}
		})
	}
}

func TestASwitchOfTheHoldLeavesArgoCDNoMomentToSync(t *testing.T) {
	for script, want := range map[string]v1alpha1.HoldType{
		", local":                          v1alpha1.HoldLocal,
		", local, stored":                  v1alpha1.HoldStored,
		"local, suspend, resume":           v1alpha1.HoldLocal,
		"local generated, stored, disable": v1alpha1.HoldStored,
	} {
		s, hadGap := acts(script)
		if st := s.Trigger.Status; hadGap || st.Hold.Type != want || st.Operation != nil || st.Due != "" || st.Pause != "" {
			t.Errorf("%q: gap %t, hold %+v, outcome %q", script, hadGap, st.Hold, outcome(s))
		}
	}
}

func TestAPauseNamesTheWaysThatEndIt(t *testing.T) {
	for script, want := range map[string]string{
		", rollback":                  "To go on, turn automated sync on, or run: holdfast resume team/web",
		"gate, rollback":              "To go on, run: holdfast resume team/web",
		"generated disable, rollback": "To go on, run: holdfast resume team/web",
		", none":                      `{"automated":{"prune":true,"enabled":false}}`,
		"local, none":                 `{"automated":{"prune":true,"enabled":true}}`,
		"local aware, rollback noted": "condition AutoSyncPausedWarning says, or run: argocd app sync team/web",
		"local none":                  "To go on, run: argocd app sync team/web",
	} {
		if s, _ := acts(script); !strings.Contains(s.Trigger.Status.Pause, want) {
			t.Errorf("%q: the pause is %q, want %q in it", script, s.Trigger.Status.Pause, want)
		}
	}
}
