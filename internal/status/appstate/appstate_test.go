package appstate

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// conditions returns the YAML of conditions, each given as "Type Status Reason". The message of each is "of Type".
func conditions(all ...string) string {
	for i, c := range all {
		words := strings.Fields(c)
		all[i] = fmt.Sprintf("{type: %[1]s, status: '%s', reason: %s, message: of %[1]s}", words[0], words[1], words[2])
	}
	return "conditions: [" + strings.Join(all, ", ") + "]"
}

// seenOf returns the Application shop/web with the statuses of its trigger, its GitTarget and its policy. "" stands for no GitTarget.
func seenOf(t *testing.T, ofTrigger, ofTarget, ofPolicy string) Seen {
	t.Helper()
	parse := func(fields string, into any) {
		if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), into); err != nil {
			t.Fatal(err)
		}
	}
	trigger, target, policy := &v1alpha1.ArgoCDTrigger{}, &v1alpha1.GitTarget{}, v1alpha1.HoldPolicy{}
	parse("spec: {applicationRef: {namespace: shop, name: web}}, status: {"+ofTrigger+"}", trigger)
	parse("metadata: {name: fleet}, status: {"+ofTarget+"}", target)
	parse("metadata: {namespace: shop, name: all}, status: {appliers: [{kind: Application, "+ofPolicy+"}]}", &policy)
	seen := Seen{Trigger: trigger, Policies: []v1alpha1.HoldPolicy{policy}}
	if ofTarget != "" {
		seen.Targets = append(seen.Targets, target)
	}
	return seen
}

// describe returns an app in a few words. A problem that needs a user has an exclamation mark.
func describe(a App) string {
	words := []string{string(a.State), []string{"", "paused", "manual"}[a.Pause], []string{"", "behind", "blocked"}[a.Wait]}
	for _, p := range a.Problems {
		word := strings.TrimPrefix(p.GitTarget+p.Policy+":"+string(p.Reason), ":")
		if p.NeedsUser {
			word += "!"
		}
		words = append(words, word)
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func TestTheStateOfAnApp(t *testing.T) {
	const (
		ready, local = "Ready True Succeeded", "Held True HeldLocally"
		behind       = ", behindSince: '2026-03-01T12:00:00Z'"
		notStarted   = ", lastHandledRequest: {outcome: RequestFailed}"
		stays        = "{object: a, staysUntil: '2026-03-01T12:00:00Z'}"
	)
	held, failed := conditions(ready, local), conditions("Ready False ApplyFailed", local)
	paused, refused := conditions(ready, "Held True TriggerSuspended")+", pause: p", conditions("Ready True EditRefused")
	for _, row := range []struct{ rule, trigger, target, policy, want string }{
		{"all is well", held, conditions(ready), "name: web, state: Held", "Held"},
		{"a new trigger waits for the holder", "", "", "", "Unknown HolderMissing"},
		{"without a holder, the other conditions are out of date", conditions("Ready False ApplyFailed", local, "HolderAvailable False HolderMissing"), "", "", "Unknown HolderMissing!"},
		{"gitmirror is absent, although the trigger is Ready", conditions("Ready True GitmirrorAbsent", local) + behind, "", "", "Held GitmirrorAbsent!"},
		{"a hold that begins needs no user", conditions("Ready False Suspending", "Held False Suspending"), "", "", "Suspending Suspending"},
		{"a hand-back by a user needs no user", conditions("Ready True Released", "Held False NotReferenced"), "", "", "NotHeld Released"},
		{"a failed apply needs a user", failed + behind, "", "", "Held ApplyFailed!"},

		{"a pause hides a newer commit", paused + behind + ", hold: {automated: {}}", "", "", "Held paused"},
		{"an Application that never had automated sync is not paused", paused + ", hold: {}", "", "", "Held manual"},
		{"the holder has seen a newer commit", held + behind, "", "", "Held behind"},
		{"only gitmirror has seen a newer commit", held + ", prefetch: c1", "", "", "Held behind"},
		{"a commit that is being applied does not wait", conditions(ready, "Held True Applying") + behind, "", "", "Applying"},
		{"a sync window ends by itself", conditions(ready, "Held True BlockedByWindow") + notStarted, "", "", "Held blocked"},
		{"a suspended source is no problem", conditions(ready, "Held True SourceSuspended"), "", "", "Held blocked"},
		{"an apply that a suspended source prevents is a problem", conditions(ready, "Held True SourceSuspended") + notStarted, "", "", "Held blocked ApplyRequestFailed!"},

		{"a GitTarget is stalled", held, conditions("Ready False FetchFailed", "Stalled True FetchFailed"), "", "Held fleet:FetchFailed!"},
		{"a GitTarget is at work", held, conditions("Ready False Progressing"), "", "Held fleet:Progressing"},
		{"a GitTarget repeats the trigger's problem", failed, conditions("Ready False ApplyFailed"), "", "Held ApplyFailed!"},
		{"a missing key explains the refusals", held, conditions("Ready True AgeKeyNotFound") + ", refusedCount: 1", "", "Held fleet:AgeKeyNotFound!"},
		{"a suspended GitTarget has no edit", held, conditions("Ready True TargetSuspended"), "", "Held fleet:TargetSuspended"},
		{"an edit waits in a suspended GitTarget", held, conditions("Ready True TargetSuspended") + ", waitingCount: 1", "", "Held fleet:TargetSuspended!"},
		{"an edit is refused", held, refused + ", refusedCount: 1, refused: [{object: b}]", "", "Held fleet:EditRefused!"},
		{"a refused edit stays", held, refused + ", refusedCount: 1, refused: [" + stays + "]", "", "Held"},
		{"its author has dismissed it", held, refused + ", refusedCount: 1, refused: [{object: b, dismissed: true}]", "", "Held"},
		{"a new object belongs to holdfast debug", held, refused + ", refusedCount: 1, refused: [{object: b, code: Debugging}]", "", "Held"},
		{"the list lacks a refused edit", held, refused + ", refusedCount: 2, refused: [" + stays + "]", "", "Held fleet:EditRefused!"},

		{"the policy could not hold the app again", held, "", "name: web, state: Held, reason: CannotBeHeld", "Held all:CannotBeHeld!"},
		{"a push has left the app only kinds that are not mirrored", held, "", "name: web, state: Held, reason: NothingToMirror", "Held"},
		{"the policy reports on another app", held, "", "name: web, namespace: bank, state: Held, reason: CannotBeHeld", "Held"},
		{"the policy is at work", held, "", "name: web, state: Held, reason: Progressing", "Held"},
		{"the policy leaves a user's objects alone", held, "", "name: web, state: Held, reason: NotOwned", "Held"},
		{"the policy repeats the trigger's problem", failed, "", "name: web, state: Held, reason: NotConfigured", "Held ApplyFailed!"},
	} {
		if got := describe(Of(seenOf(t, row.trigger, row.target, row.policy))); got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestTheProblemOfRefusedEditsNamesOneThatDoesNotStay(t *testing.T) {
	const stays, other = "{object: a, staysUntil: '2026-03-01T12:00:00Z'}", "{object: b, reason: it has no place}"
	for newestFirst, want := range map[string]string{stays + ", " + other: "b: it has no place", other + ", " + stays: "of EditsAccepted"} {
		target := conditions("Ready True EditRefused", "EditsAccepted False EditRefused") + ", refusedCount: 2, refused: [" + newestFirst + "]"
		app := Of(seenOf(t, conditions("Held True HeldLocally"), target, ""))
		if len(app.Problems) != 1 || app.Problems[0].Message != want {
			t.Errorf("%s: got %+v, want the message %q", newestFirst, app.Problems, want)
		}
	}
}

func TestTheProtectionOfAnApp(t *testing.T) {
	held := conditions("Ready True Succeeded", "Held True HeldLocally")
	for _, row := range []struct{ rule, trigger, protection, uncovered, want string }{
		{"all is well", held, "{}", "", "True True []"},
		{"gitmirror has not reported", held, "null", "", "Unknown Unknown []"},
		{"its report is out of date", conditions("Ready True GitmirrorAbsent", "Held True HeldLocally"), "{}", "", "Unknown Unknown []"},
		{"no holder runs", conditions("HolderAvailable False HolderMissing"), "{}", "", "True Unknown []"},
		{"a problem says why pushes fail", held, "{noCommits: PushFailed}", "", "False True []"},
		{"Argo CD keeps no field", held, "{noStays: no rule}", "", "True False [a refused edit does not stay live: no rule]"},
		{"a problem says why the app is not held", conditions("Held False NotReferenced"), "{noStays: not held}", "", "True False []"},
		{"the app has an override", held, "{overrides: [spec.images]}", "", "True True [a push may have no effect, because a user has changed spec.images of the app in the cluster]"},
		{"kinds are left out", held, "{}", `{"kinds":["Queue"]}`, "True True [edits of these kinds are not committed: Queue]"},
	} {
		seen := seenOf(t, row.trigger, "protection: "+row.protection, "")
		seen.Targets[0].Annotations = map[string]string{v1alpha1.UncoveredAnnotation: row.uncovered}
		p := Of(seen).Protection
		if got := fmt.Sprintf("%s %s %s", p.Commits, p.Stays, p.Gaps); got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}
