package why

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// skipped says what each reason of package capture means for a live object.
var skipped = map[capture.Skip]string{
	capture.Derived:           "a controller makes it from another object",
	capture.OneOff:            "it is meant to run once, so it gets no file, and no apply runs it again",
	capture.BeingDeleted:      "it is being deleted, so changes have no effect",
	capture.AppliedElsewhere:  "another app manages it, so its document is in another folder",
	capture.WrittenByOperator: "an operator or a controller has made it, so it gets no file",
	capture.EditorUnproven:    "it gets no file, because its author is not known and may be an account that spec.editors leaves out",
}

// reportedWithin is how long a GitTarget's status usually takes to name an edit. The time of a write is cut to whole seconds.
const reportedWithin = 3 * time.Second

// Patience returns how long to wait before the status is read, so that it names an edit that was made just now. The API server
// keeps no time for a deletion or a scale, so each may be that edit.
func (q Question) Patience(now time.Time) (wait time.Duration) {
	if q.Live == nil {
		return reportedWithin
	}
	for _, write := range q.Live.GetManagedFields() {
		switch {
		case write.Subresource == "scale":
			return reportedWithin
		case write.Time != nil && write.Subresource != "status":
			wait = max(wait, write.Time.Add(reportedWithin).Sub(now))
		}
	}
	return min(wait, reportedWithin) // the clock of the caller may be late
}

// judgeLive returns the state of an object against which the GitTarget's status names no obstacle.
func (q Question) judgeLive(m Mirror, f Finding) (editstate.State, *Reason) {
	st := m.Target.Status
	listed := len(st.ObjectFiles())
	filesCut := int(st.FileCount) > listed
	switch {
	case q.Live == nil && f.known():
		return editstate.Mirrored, nil
	case q.Live == nil:
		return editstate.Unknown, NotFound.because("the cluster does not have it, and the GitTarget does not name it")
	case capture.IsGrant(q.Live):
		return editstate.NotMirrored, &Reason{Code: Code(capture.Derived), Message: "it lets gitmirror read a resource, so it belongs to Holdfast's install and needs no file"}
	}
	seen := capture.Seen{Resource: q.Resource, Old: q.Live, New: q.Live, Home: m.Target.Namespace, Applier: m.applier()}
	if _, skip := capture.Consider(seen); skip != capture.Unchanged { // no change of it would be an edit
		return editstate.NotMirrored, Code(skip).because(skipped[skip])
	}
	if f.File != "" || len(f.History) > 0 && f.History[0].Action != v1alpha1.EditDelete {
		return editstate.Mirrored, nil
	}
	needsCreator := m.Target.Spec.ApplyTriggerRef != nil || m.Target.Watches()
	switch skip := whyNoFile(seen, m.Target); {
	case f.HelmRelease != "":
		return editstate.Unknown, NotReported.because("its edits become values if the folder has its HelmRelease, which the status does not name")
	case skip == capture.AppliedElsewhere, q.valuesFiles(m, f) != "": // of the objects in the GitTarget's own namespace, only those of Helm
		return editstate.NotMirrored, Code(render.Chart).because("Helm makes it, so it has no document")
	case filesCut && capture.NamesApplier(q.Live, m.applier()): // the app has applied it, and the status lists each edit that Git lacks
		return editstate.Mirrored, nil
	case filesCut && skip != capture.Derived && skip != capture.OneOff:
		return editstate.Unknown, ListCut.because(fmt.Sprintf("the status names the files of only %d of %d objects", listed, st.FileCount))
	case skip == capture.PlacedByApplier && st.FileCount == 0:
		return editstate.Unknown, NotReported.because(fmt.Sprintf("gitmirror has not listed the files of the folder %s yet, or that has none", m.Target.Spec.Path))
	case skip == capture.PlacedByApplier:
		return editstate.NotMirrored, Code(writeback.NoDocument).because(fmt.Sprintf("Flux or Argo CD has applied it, and the folder %s has no document of it", m.Target.Spec.Path))
	case skip != "" && (skip != capture.EditorUnproven || !needsCreator):
		return editstate.NotMirrored, Code(skip).because(skipped[skip])
	case q.outlivedFile(f.History):
		return editstate.NotMirrored, &Reason{
			Code:    Code(writeback.NoDocument),
			Message: fmt.Sprintf("commit %.10s has removed it from Git, and Flux or Argo CD has never applied it, so no apply deletes it", f.History[0].Commit),
			Remedy:  "delete it with kubectl, or add it to Git again",
		}
	case needsCreator && (st.FileCount > 0 || st.Commit != ""): // gitmirror has read the folder
		return editstate.NotMirrored, q.strayReason(m.Target)
	}
	return editstate.Unknown, NotReported.because("it has no file yet, and gitmirror reports no edit of it")
}

// outlivedFile reports whether the newest change is a push that has removed the live object from Git, and not an earlier
// object of that name.
func (q Question) outlivedFile(history []Change) bool {
	if len(history) == 0 {
		return false
	}
	newest := history[0]
	return newest.Source == FromPush && newest.Action == v1alpha1.EditDelete && !newest.At.Time.Before(q.Live.GetCreationTimestamp().Time)
}

// whyNoFile returns why gitmirror makes no file for a live object that it finds at its start, or "".
func whyNoFile(seen capture.Seen, t *v1alpha1.GitTarget) capture.Skip {
	seen.Old, seen.Initial = nil, true
	candidate, skip := capture.Consider(seen)
	if skip == "" {
		edit, _ := capture.Decide(candidate, nil) // an object from before the start is an edit
		_, skip = capture.Editors{Listed: t.Spec.EditorsOrDefault(), LeftOut: t.Status.LeftOut}.Admit(edit, candidate, nil)
	}
	return skip
}

// hasEdit reports whether the GitTarget lists an edit of the object.
func (f Finding) hasEdit() bool {
	return len(f.Edits) > 0 || f.State == editstate.Refused || f.State == editstate.Waiting
}

// leftOutWrites names the writes to the live object that are no edits. If the object has a known edit, kubectl's field managers prove
// nothing, because people use them too.
func (q Question) leftOutWrites(m Mirror, hasEdit bool) (notes []Reason) {
	if q.Live == nil {
		return nil
	}
	editors := capture.Editors{Listed: m.Target.Spec.EditorsOrDefault()}
	for _, account := range m.Target.Status.LeftOut {
		i := slices.IndexFunc(q.Live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
			mayBeEditor := hasEdit && writers.IsKubectl(e.Manager)
			return e.Subresource != "status" && !mayBeEditor && slices.Contains(account.FieldManagers, e.Manager)
		})
		if skip := editors.ExcludesAccount(account.ServiceAccount); i >= 0 && skip != "" {
			notes = append(notes, *Code(skip).because(fmt.Sprintf("writes of service account %s are not committed, and its field manager %s has written this object",
				account.ServiceAccount, q.Live.GetManagedFields()[i].Manager)))
		}
	}
	if m.Trigger != nil && m.Trigger.Reported().Source != nil && slices.ContainsFunc(m.Trigger.Reported().Source.Ignored, q.selectedBy) {
		notes = append(notes, *IgnoredField.because(fmt.Sprintf("%s ignores some fields of this object, so their changes are no edits", m.Trigger.Applier())))
	}
	return notes
}

// selectedBy reports whether an entry of an Application's ignoreDifferences is about the object.
func (q Question) selectedBy(i v1alpha1.IgnoredFields) bool {
	return capture.Selects(i, object.Referred(q.Object))
}
