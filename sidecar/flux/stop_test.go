package flux

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAStoppingHolderSuspends(t *testing.T) {
	orphaned := func(s *Seen) { s.Trigger.Spec.OnDelete = v1alpha1.OnDeleteOrphan }
	tests := []struct {
		name string
		seen Seen
		want bool
	}{
		{"after a recorded resume", seen(held, operation("Running"), resumedWith(t1)), true},
		{"after an unrecorded resume", seen(held, operation("Requested"), resumedWith(t1)), true},
		{"not before the resume", seen(held, operation("Requested")), false},
		{"not if the Kustomization is suspended already", seen(suspended(t2), operation("Running")), false},
		{"if a user's token replaces T1", seen(held, operation("Running"), resumedWith("by-hand")), true},
		{"not after a resume by another client", seen(held, operation("Settling"), resumedBy("flux")), false},
		{"not after the end of the operation", seen(held, finished("Succeeded"), resumedWith("t0")), false},
		{"not without an operation", seen(held, resumedWith(t1)), false},
		{"not if the Kustomization is created again", seen(held, operation("Running"), resumedWith(t1), anotherUID), false},
		{"not without a Kustomization", seen(held, operation("Running"), noKustomization), false},
		{"not while Flux may prune", seen(held, operation("Running"), resumedWith(t1), func(s *Seen) { s.Kustomization.DeletionTimestamp = &past }), false},
		{"if the Kustomization is being deleted with onDelete Orphan", seen(held, operation("Running"), resumedWith(t1), kDeleting(ours, fluxs), orphaned), true},
		{"not if onDelete becomes Orphan during the prune", seen(held, resumedWith(t1), deletionOp("Running"), kDeleting(ours, fluxs), orphaned), false},
		{"not if the Kustomization is being deleted without the holder's finalizer", seen(held, operation("Running"), resumedWith(t1), kDeleting(fluxs), orphaned), false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := ResumedByHolder(tt.seen.Trigger, tt.seen.Kustomization); got != tt.want {
				t.Errorf("got %v", got)
			}
		})
	}
}
