package why

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestTheHistorySaysHowFarAChangeHasGot(t *testing.T) {
	trigger := &v1alpha1.FluxTrigger{}
	trigger.Status.History = []v1alpha1.Operation{{
		Phase: v1alpha1.OperationSucceeded, Reason: v1alpha1.ApplyRefusal, AppliedRevision: "main@sha1:c2", FinishedAt: &metav1.Time{},
	}}
	for status, want := range map[string]string{
		"changes: [{}]":                                 "(not tracked)",
		"committed: [{}]":                               "Not applied yet",
		"committed: [{review: {state: Open}}]":          "In review",
		"committed: [{review: {state: Closed}}]":        "Not merged",
		"committed: [{review: {state: Obsolete}}]":      "Nothing to merge",
		"committed: [{review: {state: Merged}}]":        "Not applied yet",
		"committed: [{appliedWith: c1}]":                "with c1",
		"committed: [{appliedWith: c1, state: Undone}]": "Undone",
		"committed: [{appliedWith: c2, undoes: c1}]":    "with c2 (to undo an edit)\n      undid the edit in commit c1",
		"committed: [{state: OfALaterRelease}]":         "OfALaterRelease",
	} {
		target := &v1alpha1.GitTarget{}
		if err := yaml.Unmarshal([]byte("{spec: {applyTriggerRef: {name: web}}, status: {"+status+"}}"), target); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		printHistory(&out, FromStatus(Question{}, Mirror{Target: target, Trigger: trigger}).Findings[0])
		if !strings.Contains(out.String(), " "+want+"\n") {
			t.Errorf("%s: want %q in %s", status, want, &out)
		}
	}
}

func TestTheHeadingSaysIfTheNewestEditIsInGitButNotLive(t *testing.T) {
	for state, want := range map[string]string{
		"Overtaken":  "Mirrored, but an apply has undone the edit",
		"Overridden": "Mirrored, but an apply has undone the edit",
		"Applied":    "Mirrored",
	} {
		m := mirror(t, "committed: ["+entry("e2", 20, "state: "+state)+", "+entry("e1", 10, "state: Overtaken")+"], "+inGit)
		if got := headingOf(Explain(question(t, byFlux), []Mirror{m}).Findings[0]); got != want {
			t.Errorf("%s: got %q, want %q", state, got, want)
		}
	}
}
