package warning

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// nounOf has the noun for each temporary action.
//
// These words are only parts of warnings.
var nounOf = map[v1alpha1.TemporaryAction]string{
	v1alpha1.TemporaryScaleToZero:  "scale to 0",
	v1alpha1.TemporarySuspend:      "suspension",
	v1alpha1.TemporaryPause:        "pause",
	v1alpha1.TemporarySelectNoNode: "stop by a node selector",
	v1alpha1.TemporaryDelete:       "deletion",
}

// adviseIfStopping returns the advice for an edit that stops or deletes an object from Git, or that ends a temporary edit. For other
// edits it returns usual. old is nil for a creation and for a deletion.
//
// # Your edit stops or deletes an object
//
// For a deletion or a stop, such as a scale to 0, the warning says whether that is temporary. kubectl replace --force
// first deletes its object, so it gets this warning too. See docs/guides/daily-work.md.
func (t Target) adviseIfStopping(in writeback.Intent, old *unstructured.Unstructured, w capture.Write, usual advice, now time.Time) advice {
	probe, action := t.Probe(in, old)
	if action == "" {
		if t.onlyEndsTemporary(in) {
			return advice{outcome: maybeKept}
		}
		return usual
	}
	aftermath := t.aftermathOf(probe)
	if aftermath == writeback.NoDrift || t.Restoring || target.RemovesOwnCreation(in, t.Records(in.Object), now) {
		return usual
	}
	noun, ref := nounOf[action], in.Object.Reference()
	takeBack := "To take it back, run: " + t.Commands().Undo(ref)
	switch {
	case t.TemporaryEdits && !t.Starts.TakenBackBy(in, now):
		toKeep := "To keep it, run: " + t.Commands().MakePermanent(ref)
		if in.Gone {
			toKeep = "If you create it again, that counts as an edit; if you have renamed it, or want it gone, run: " + t.Commands().MakePermanent(ref)
		}
		temporary := notInGit(noun, "that is temporary: "+t.endOfStop(probe, aftermath, w)).then(toKeep)
		return temporary.besideOtherFields(len(in.Changes) > len(probe.Changes), usual).as(stopping)
	case usual.outcome == maybeKept && t.KeepingDeleted(in).Kept == "" && in.Gone:
		return advice{outcome: stopping, news: "your deletion is not temporary, so Holdfast tries to commit it, or the new object if you create it again", next: takeBack}
	case usual.outcome == maybeKept && t.KeepingDeleted(in).Kept == "":
		return advice{outcome: stopping, news: "your " + noun + " is not temporary, so Holdfast tries to commit it", next: takeBack}
	case usual.outcome == proposed:
		return usual.then(takeBack)
	}
	return usual
}

// endOfStop says what ends a temporary edit. That is what the applier does without Holdfast.
//
// # Your edit stops or deletes an object
//
// An apply undoes a temporary edit if the manifest has the field. Flux also removes a field that kubectl has added, except by kubectl
// scale. Helm and Argo CD usually leave a field alone that the manifest lacks.
func (t Target) endOfStop(probe writeback.Probe, aftermath writeback.Aftermath, w capture.Write) string {
	_, outlook := t.current()
	appliesManifest := outlook != nil && outlook.Forecast.Applies(probe.Object) && !capture.LeftAlone(w.Old.Object)
	removesField := writers.IsKubectl(w.Manager()) && capture.FluxTakesOver(w.Old)
	switch {
	case appliesManifest && (aftermath == writeback.Restored || removesField):
		return t.applierName() + " undoes it when it next applies this object"
	case aftermath == writeback.LeftAlone:
		return "you may have to undo it yourself"
	}
	return "a later apply can undo it"
}

// aftermathOf answers a Probe without waiting for Git.
func (t Target) aftermathOf(probe writeback.Probe) writeback.Aftermath {
	if _, outlook := t.current(); outlook != nil {
		return outlook.Forecast.Aftermath(probe)
	}
	return probe.Guess()
}

// onlyEndsTemporary reports whether an edit does nothing but take back a temporary one, so that Git gets nothing.
func (t Target) onlyEndsTemporary(in writeback.Intent) bool {
	if !t.TemporaryEdits || len(in.Changes) == 0 {
		return false
	}
	for _, r := range t.Records(in.Object) {
		if r.State == v1alpha1.EditTemporary && !r.Intent.Gone {
			return len(capture.TakingBack(in.Changes, r.Intent)) == len(in.Changes)
		}
	}
	return false
}

// applierName returns the name of the product that applies the target's folder.
//
// These words are only parts of warnings.
func (t Target) applierName() string {
	switch t.Applier.Kind {
	case "Kustomization":
		return "Flux"
	case "Application":
		return "Argo CD"
	}
	return "Flux or Argo CD"
}
