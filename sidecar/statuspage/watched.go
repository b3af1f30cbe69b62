package statuspage

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/appstate"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// stateWatched means that a GitTarget only watches the applier. The document has no such entry, because it lists triggers.
const stateWatched appstate.State = "Watched"

// watchedAppliers returns an entry for each GitTarget that only watches, sorted. The GitTarget takes the place of the trigger.
func watchedAppliers(targets []v1alpha1.GitTarget) []Applier {
	var all []Applier
	for i := range targets {
		t := &targets[i]
		ref := t.Spec.ApplierRef
		if !t.Watches() || ref == nil {
			continue
		}
		shown := target(t, appOf(appstate.Seen{Targets: []*v1alpha1.GitTarget{t}}))
		shown.watched = t.Status.Watched[:min(len(t.Status.Watched), maxEdits)]
		entry := Applier{
			Trigger:    Name{"GitTarget", t.Namespace, t.Name},
			Applier:    Name{ref.Kind, ref.Namespace, ref.Name},
			State:      stateWatched,
			GitTargets: []Target{shown},
		}
		entry.Sentence = fmt.Sprintf("GitTarget %s only watches: nothing is held or pushed.", entry.Trigger)
		if shown.Problem != nil {
			entry.NeedsAttention = true
			entry.Sentence = fmt.Sprintf("GitTarget %s cannot watch (%s).", entry.Trigger, shown.Problem.Reason)
		}
		all = append(all, entry)
	}
	slices.SortFunc(all, func(a, b Applier) int { return cmp.Compare(a.Trigger.String(), b.Trigger.String()) })
	return all
}

// withAllAppliers returns s as the page shows it, where appliers without a trigger count as not held.
func withAllAppliers(s Status) Status {
	others := slices.Clone(s.watched)
	for _, u := range s.Unheld {
		others = append(others, u.entry())
	}
	s.Appliers = slices.Concat(s.Appliers, others)
	s.Total = len(s.Appliers)
	for _, a := range others {
		s.Counts.add(a)
	}
	return s
}

func watchedEdit(e v1alpha1.WatchedEdit) edit {
	shown := edit{
		Author: e.Author, Verb: cmp.Or(verbs[e.Action], "edited"), Object: objectName(e.Object), Fields: fieldNames(e.ChangedFields),
		At: e.At, Words: editstate.For(e.State), Note: upper(status.Redact(editstate.Outcome(e))),
	}
	if e.Existing {
		shown.Note = "From before the watch. " + shown.Note
	}
	return shown
}
