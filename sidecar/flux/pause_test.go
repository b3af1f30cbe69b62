package flux

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// pausedByAlice is what the injector adds to her `flux suspend`.
func pausedByAlice(s *Seen) { s.Kustomization.Annotations[v1alpha1.PausedByAnnotation] = "alice" }

// pausedByBob is his `holdfast suspend --for`.
func pausedByBob(duration time.Duration) edit {
	return func(s *Seen) {
		s.Trigger.Spec.Suspend = true
		s.Trigger.Spec.Pause = &v1alpha1.Pause{By: "bob", Reason: "a migration", Until: &metav1.Time{Time: now.Add(duration)}}
	}
}

// appliedAnnotation is an annotation that the holder has applied.
func appliedAnnotation(key, value string) edit {
	return func(s *Seen) {
		s.Kustomization.Annotations[key] = value
		s.Kustomization.ManagedFields = append(s.Kustomization.ManagedFields, metav1.ManagedFieldsEntry{
			Manager: "holdfast", Operation: "Apply", FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:annotations":{"f:` + key + `":{}}}}`),
		})
	}
}

func TestAPauseStopsAllAppliesUntilItsEnd(t *testing.T) {
	const paused = "Ready=True/Succeeded Held=True/TriggerSuspended"
	const unpauses = "Unpause guarded again event PauseEnded"
	unsuspended := func(s *Seen) { s.Trigger.Spec.Suspend = false }
	check(t, []row{
		{"flux suspend rejects a request", seen(held, pausedByAlice, request("r1", c1)), "Wait | " + paused + " | answer r1 Rejected"},
		{"flux suspend prevents the resume of a recorded operation", seen(held, pausedByAlice, operation("Requested")),
			"Suspend fresh | Ready=True/Succeeded Held=True/Applying | Request Settling fresh"},
		{"flux resume ends the pause before it is taken back", seen(held, pausedByAlice, resumedBy("flux")), unpauses},
		{"flux resume ends the pause during an operation", seen(held, pausedByAlice, operation("Running"), resumedBy("flux")), unpauses},
		{"suspend: true in Git removes the note that pushes are still deployed",
			seen(held, owner("kustomize-controller", metav1.ManagedFieldsOperationApply), appliedAnnotation(v1alpha1.NoteAnnotation, "it deploys")),
			"RemoveNote 1m0s event SuspendOwnedElsewhere | Ready=False/SuspendOwnedElsewhere Held=False/NotConfigured"},
		{"a new hold removes the annotation of a pause that was resumed", seen(finalizer, pausedByAlice), unpauses},
		{"a trigger that may not hold leaves that annotation", seen(pausedByAlice, finalizer, func(s *Seen) { s.Admitted = false }),
			brief(Decide(seen(finalizer, func(s *Seen) { s.Admitted = false })))},
		{"the holder's own resume ends no pause", seen(held, pausedByAlice, operation("Running"), resumedWith(t1)),
			brief(Decide(seen(held, operation("Running"), resumedWith(t1))))},
		{"a hand-back keeps the pause first", seen(held, pausedByAlice, deleting), "KeepSuspended guarded again event Released"},
		{"a pause with an end is looked at again then", seen(held, pausedByBob(2*time.Hour)), "Wait 2h0m0s | " + paused},
		{"a pause ends at its time", seen(held, pausedByBob(0)), "EndPause again event PauseEnded"},
		{"the details of a pause go when kubectl has ended it", seen(held, pausedByBob(time.Hour), unsuspended), "EndPause again"},
	})
}

func TestAPausedKustomizationIsDeletedWithoutItsObjects(t *testing.T) {
	if act := Decide(seen(held, pausedByAlice, kDeleting(ours))); act.Verb != Orphan {
		t.Errorf("the holder does %q", brief(act))
	}
}

func TestTheKustomizationTellsTheTruthAboutPauses(t *testing.T) {
	const rewrites = "Suspend rest guarded again"
	unmarked := func(s *Seen) { delete(s.Kustomization.Annotations, v1alpha1.OnSuspendAnnotation) }
	noted := appliedAnnotation(v1alpha1.NoteAnnotation,
		"Holdfast keeps this Kustomization suspended, but still deploys pushes; to pause them, run:\nflux suspend kustomization app -n team")
	check(t, []row{
		{"a missing annotation for the webhook is written without a new token", seen(held, unmarked), rewrites},
		{"a pause changes the note", seen(held, noted, pausedByAlice), rewrites},
		{"a note that is true stays", seen(held, noted), "Wait | " + atRest},
	})
}

func TestTheStatusNamesEachPauseAndItsRemedy(t *testing.T) {
	want := `deploys are paused by bob until ` + now.Add(time.Hour).Format(time.RFC3339) + `, with the reason "a migration", and paused by alice. ` +
		`To go on, run: holdfast resume team/app && flux resume kustomization app -n team`
	if got := Decide(seen(held, pausedByAlice, pausedByBob(time.Hour))).Status.Pause; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	if got := Decide(seen(pausedByBob(time.Hour), finalizer)).Status.Pause; got != "" {
		t.Errorf("a Kustomization that applies on its own has the pause %q", got)
	}
}
