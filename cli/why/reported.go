package why

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// maxEvents is how many Events a finding has.
const maxEvents = 3

// fileIn returns the file of the object, or "". An exact match wins.
func (q Question) fileIn(files []v1alpha1.ObjectFile) (file string) {
	for _, f := range files {
		if f.Object == q.Object {
			return f.File
		}
		if render.SameObject(f.Object, q.Object) {
			file = f.File
		}
	}
	return file
}

// editsIn returns the committed edits of the object, each with its state and the operation that applied it.
func (q Question) editsIn(m Mirror) (edits []Edit) {
	for _, edit := range m.Target.Status.Committed {
		if render.SameObject(edit.Object, q.Object) {
			edit.State = editstate.Shown(edit, m.Trigger)
			edits = append(edits, Edit{edit, operationOf(m.Trigger, edit.AppliedWith)})
		}
	}
	return edits
}

// operationOf returns the oldest operation of a trigger that applied a commit, or nil. The trigger may be nil.
func operationOf(trigger v1alpha1.Trigger, commit string) *Operation {
	if trigger == nil || commit == "" {
		return nil
	}
	for _, op := range slices.Backward(operationsOf(trigger)) {
		if op.Phase == v1alpha1.OperationSucceeded && status.IsAt(op.AppliedRevision, commit) {
			return &Operation{Token: op.Token, Reason: op.Reason, FinishedAt: op.FinishedAt}
		}
	}
	return nil
}

// operationsOf returns the operations of a trigger, newest first.
func operationsOf(trigger v1alpha1.Trigger) []v1alpha1.Operation {
	st := trigger.Reported()
	if st.Operation == nil {
		return st.History
	}
	return slices.Concat([]v1alpha1.Operation{*st.Operation}, st.History)
}

// appliedOver returns a note about the first operation that has applied the object while its edit waited, or nil. The trigger may be nil.
func appliedOver(trigger v1alpha1.Trigger, edit v1alpha1.WaitingEdit) *Reason {
	if trigger == nil {
		return nil
	}
	for _, op := range slices.Backward(operationsOf(trigger)) {
		if op.Phase == v1alpha1.OperationSucceeded && edit.Since.Before(&op.RequestedAt) && !skips(op, edit.Object) {
			return EditsNotPushed.because(fmt.Sprintf("commit %.10s lacks this edit and was applied at %s, so the edit is probably undone in the cluster",
				op.Commit, cmp.Or(op.FinishedAt, &op.RequestedAt).UTC().Format(time.RFC3339)))
		}
	}
	return nil
}

// skips reports whether an operation keeps the fields of an object, does not write it, or syncs only others.
func skips(op v1alpha1.Operation, ref v1alpha1.ObjectReference) bool {
	if slices.Contains(op.Keep, ref) {
		return true
	}
	if op.Sparing != nil {
		return slices.ContainsFunc(op.Sparing.Objects, func(o v1alpha1.InventoryObject) bool { return o.ObjectReference == ref })
	}
	return len(op.Objects) > 0 && !slices.Contains(op.Objects, ref)
}

// addTrigger adds the kept fields of the object, the wait of a request behind an operation, and an absence of gitmirror.
// The trigger may be nil.
func (q Question) addTrigger(trigger v1alpha1.Trigger, f *Finding) {
	if trigger == nil {
		return
	}
	st := trigger.Reported()
	f.Pause = st.Pause
	f.Apply = status.BehindRun(st.Conditions)
	if absence := presence.Absence(st); absence != nil {
		f.Notes = append(f.Notes, *GitmirrorAbsent.because(absence.Message))
	}
	if note := notHeld(trigger); note != nil {
		f.Notes = append(f.Notes, *note)
	}
	if st.Kept == nil || slices.Contains(st.Kept.Failed, q.Object) {
		return
	}
	for _, o := range st.Kept.Objects {
		if o.ObjectReference != q.Object {
			continue
		}
		f.Kept = append(f.Kept, object.PathsOf(o.Fields).Names()...)
	}
}

// eventsIn returns the Events of the GitTarget that are about the object, newest first.
func (q Question) eventsIn(m Mirror) (events []Event) {
	for _, e := range m.Events {
		if o := e.Related; o != nil && e.InvolvedObject.UID == m.Target.UID &&
			q.Object == (v1alpha1.ObjectReference{Group: o.GroupVersionKind().Group, Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}) {
			events = append(events, Event{At: metav1.NewTime(e.EventTime.Time), Reason: v1alpha1.Reason(e.Reason), Message: e.Message})
		}
	}
	slices.SortFunc(events, func(a, b Event) int { return b.At.Compare(a.At.Time) })
	return events
}

// Find returns the object that a status names with this kind, as a user types it, and this name. It is for kinds that the
// caller's cluster does not serve. If the status names no such object, the kind stays as it was typed.
func Find(st v1alpha1.GitTargetStatus, typed schema.GroupResource, namespace, name string) v1alpha1.ObjectReference {
	var named []v1alpha1.ObjectReference
	for _, w := range st.Waiting {
		named = append(named, w.Object)
	}
	for _, c := range st.Committed {
		named = append(named, c.Object)
	}
	for _, w := range st.Watched {
		named = append(named, w.Object)
	}
	for _, c := range st.Changes {
		named = append(named, c.Object)
	}
	for _, r := range st.Refused {
		named = append(named, object.ParseReference(r.Object))
	}
	for _, e := range st.Temporary {
		named = append(named, e.Object)
	}
	for _, e := range st.Missed {
		named = append(named, e.Object)
	}
	for _, f := range st.ObjectFiles() {
		named = append(named, f.Object)
	}
	for _, o := range named {
		plural, singular := meta.UnsafeGuessKindToResource(schema.GroupVersionKind{Kind: o.Kind})
		if o.Name == name && (o.Namespace == namespace || o.Namespace == "") && (typed.Group == "" || typed.Group == o.Group) &&
			(typed.Resource == plural.Resource || typed.Resource == singular.Resource) {
			return o
		}
	}
	return v1alpha1.ObjectReference{Group: typed.Group, Kind: typed.Resource, Namespace: namespace, Name: name}
}
