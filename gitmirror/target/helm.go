package target

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// An edit of an object that Helm makes has one more step on its way: a Trace finds the values that give it. That runs a chart, so
// it runs in the background, one Trace at a time for each target. Other edits do not wait for it.
//
//	Attributed ─► queued ─► Trace ─► Traced ─► (branch worker) ─► TraceEnded
//	                 ▲                  │ failure
//	                 └──────────────────┘

const (
	// maxUntraced bounds the edits that wait for a Trace.
	maxUntraced = 1000
	// traceAgainWithin is the longest pause after a failed Trace. After traceFor, the edit is refused.
	traceAgainWithin = 15 * time.Second
	traceFor         = 15 * time.Minute
	// keepTraced is how long the values of an edit count for later edits of its object. The release has them long before.
	keepTraced = time.Hour
)

// Trace asks for the values that give an edit.
type Trace struct {
	Intent        writeback.Intent
	Release       v1alpha1.NamespacedReference // the HelmRelease or the Application
	OfApplication bool
	Found         bool                       // the edit is from before the start
	Before        *unstructured.Unstructured // the live object before the edit
	// Earlier are the values of edits that Before has, oldest first. The release may not have them yet.
	Earlier []*writeback.Values
	// Proposed are the changes that are in review. Before has them, unless an upgrade has undone them.
	Proposed []*writeback.Values
}

// untraced is an edit that waits for its Trace.
type untraced struct {
	Edit
	release       v1alpha1.NamespacedReference
	ofApplication bool
	found         bool // it is from before the start

	failedAt time.Time // when its first Trace failed; zero if none has
	againAt  time.Time
	failure  error // of its last Trace
}

// isNew reports whether no Trace of the edit has failed.
func (u *untraced) isNew() bool { return u.failedAt.IsZero() }

// traces is what a target knows of the edits of objects that Helm makes.
type traces struct {
	queue   []*untraced // oldest first
	running *untraced   // until TraceEnded; may be nil
	done    []Edit      // those with values, oldest first
}

// ready returns the queued edits that wait behind no failed edit of their release, or that have failed themselves.
func (t traces) ready() (edits []*untraced) {
	failing := map[v1alpha1.NamespacedReference]bool{}
	for _, u := range t.queue {
		if !failing[u.release] {
			edits = append(edits, u)
		}
		failing[u.release] = failing[u.release] || !u.isNew()
	}
	return edits
}

// inHand reports whether an apply must wait for a Trace. It does not wait for a HelmRelease whose chart cannot be read, because
// only an upgrade undoes such an edit. Each sync of an Application would.
func (t traces) inHand() bool {
	delays := func(u *untraced) bool { return u != nil && (u.isNew() || u.ofApplication) }
	return delays(t.running) || slices.ContainsFunc(t.ready(), delays)
}

// report returns the users whose edits wait for their values, and why the oldest of those that have failed still waits.
func (t traces) report() (users []string, failure string) {
	if t.running != nil {
		users = append(users, t.running.Username)
	}
	for _, u := range t.queue {
		users = append(users, u.Username)
		if u.failure != nil && failure == "" {
			failure = chartUnavailable(u.Intent.Object, u.failure).Message
		}
	}
	return slices.Compact(users), failure
}

// WithUntraced adds the edits that wait for their values to a status's list of waiting edits, and to their count. The list names
// each object once.
func (s *State) WithUntraced(waiting []v1alpha1.WaitingEdit, count int) ([]v1alpha1.WaitingEdit, int) {
	for _, u := range s.traces.queue {
		edit := v1alpha1.WaitingEdit{Object: u.Intent.Object.Reference(), Author: u.Username, Since: status.Moment(u.Made)}
		listed := slices.ContainsFunc(waiting, func(other v1alpha1.WaitingEdit) bool { return other.Object == edit.Object })
		if !listed && len(waiting) < v1alpha1.MaxWaitingEdits {
			waiting = append(slices.Clip(waiting), edit)
		}
	}
	return waiting, count + len(s.traces.queue)
}

// WritesValuesOf reports whether the edits of a live object become values. live may be nil.
func (t Spec) WritesValuesOf(live *unstructured.Unstructured) bool {
	return t.Helm && live != nil && (capture.ReleaseOf(live).Name != "" || t.MayBeOfChart(live))
}

// MayBeOfChart reports whether a live object belongs to the target's Application, and that may have a chart.
func (t Spec) MayBeOfChart(live *unstructured.Unstructured) bool {
	return t.Charts && capture.TrackedBy(live, t.Applier.NamespacedReference)
}

// Traces reports whether n gets the edit of a Trace too, and writes the values of its HelmRelease.
func (n Neighbour) Traces(q Trace) bool {
	return n.Helm && n.Mirrors(q.Intent) && n.Has(HelmRelease(q.Release))
}

// queueTrace queues an edit if it needs values, and reports whether it does.
func (s *State) queueTrace(edit Edit, found bool) bool {
	if !s.spec.WritesValuesOf(edit.before) {
		return false
	}
	u := &untraced{Edit: edit, release: capture.ReleaseOf(edit.before), found: found}
	if s.spec.MayBeOfChart(edit.before) {
		u.release, u.ofApplication = s.spec.Applier.NamespacedReference, true
	}
	if len(s.traces.queue) >= maxUntraced {
		s.passOn(u, u.refusal(fmt.Sprintf("%d edits wait for their values already", maxUntraced)))
		return true
	}
	s.traces.queue = append(s.traces.queue, u)
	s.beginTrace()
	return true
}

func (u *untraced) refusal(cause string) *writeback.Values {
	document := HelmRelease(u.release)
	if u.ofApplication {
		document = render.ValuesFile("")
	}
	return &writeback.Values{Release: u.release, Document: document, Refusal: render.Chart.In("", "Helm makes it, and %s", cause)}
}

// HelmRelease returns the identity of a HelmRelease.
func HelmRelease(name v1alpha1.NamespacedReference) object.Identity {
	return object.Identity{Group: "helm.toolkit.fluxcd.io", Version: "v2", Kind: "HelmRelease", Namespace: name.Namespace, Name: name.Name}
}

// beginTrace asks for the Trace of the oldest new edit, or else of the oldest that is due again, unless one runs.
func (s *State) beginTrace() {
	ready := s.traces.ready()
	i := slices.IndexFunc(ready, (*untraced).isNew)
	if i < 0 {
		i = slices.IndexFunc(ready, func(u *untraced) bool { return !s.now.Before(u.againAt) })
	}
	if i < 0 || s.traces.running != nil {
		return
	}
	u := ready[i]
	s.traces.running = u
	s.traces.done = slices.DeleteFunc(s.traces.done, func(e Edit) bool { return s.now.Sub(e.Seen) > keepTraced })
	s.out.Trace = &Trace{Intent: u.Intent, Release: u.release, OfApplication: u.ofApplication, Found: u.found, Before: u.before, Proposed: s.proposed.values()}
	for _, e := range s.traces.done {
		if e.Intent.Object == u.Intent.Object && slices.ContainsFunc(e.Intent.Changes, func(c object.Change) bool { return isUndeployed(c, u.before) }) {
			s.out.Trace.Earlier = append(s.out.Trace.Earlier, e.Intent.Values)
		}
	}
}

// isUndeployed reports whether a live object has a change that may not come from its chart.
func isUndeployed(c object.Change, live *unstructured.Unstructured) bool {
	_, isList := c.Value.([]any)
	return c.In(live.Object) && (isList || !capture.OwnedByChart(live, c.Path))
}

// Traced answers a Trace. Its fields are all zero if the folder of no target has the HelmRelease, or if the object has a document.
type Traced struct {
	Values    *writeback.Values
	Elsewhere bool  // the folder of another target has the HelmRelease
	Err       error // another try may succeed
}

func (e Traced) fold(s *State) {
	u := s.traces.running
	u.failure = e.Err
	if e.Err != nil && u.isNew() {
		u.failedAt = s.now
		s.tell(chartUnavailable(u.Intent.Object, e.Err))
	}
	switch waited := s.now.Sub(u.failedAt); {
	case e.Err != nil && waited < traceFor:
		u.againAt = s.now.Add(min(max(waited/2, time.Second), traceAgainWithin))
		return
	case e.Err != nil:
		s.passOn(u, u.refusal(fmt.Sprintf("its values could not be found for %.0f minutes: %v", traceFor.Minutes(), e.Err)))
	case e.Elsewhere:
		s.out.Skipped = capture.AppliedElsewhere
		s.edits.Refuse(u.Intent)
	default:
		s.passOn(u, e.Values)
	}
	s.traces.queue = slices.DeleteFunc(s.traces.queue, func(other *untraced) bool { return other == u })
}

// passOn gives an edit to the branch worker. values may be nil.
func (s *State) passOn(u *untraced, values *writeback.Values) {
	edit := u.Edit
	edit.before = nil
	if values != nil {
		own := *values
		own.Found = u.found
		edit.Intent.Values = &own
		s.edits.Traced(edit.Intent)
	}
	if values != nil && len(values.Changes) > 0 {
		s.traces.done = append(s.traces.done[max(0, len(s.traces.done)-maxUntraced):], edit)
	}
	if u.found {
		s.out.Found = append(s.out.Found, edit)
	} else {
		s.out.Edits = append(s.out.Edits, edit)
	}
}

// TraceEnded says that the branch worker has the edit of a Traced, or that there is none.
type TraceEnded struct{}

func (TraceEnded) fold(s *State) {
	s.traces.running = nil
	s.beginTrace()
	_, failure := s.traces.report()
	s.out.News = !s.traces.inHand() || failure != ""
}

// Ticked says that time has passed, so that a failed Trace may be due again.
type Ticked struct{}

func (Ticked) fold(s *State) {
	if !s.stopping {
		s.beginTrace()
	}
}

// beforeFound returns the live object of a release as it was before the edits that a Search has found; nil for another object.
func (s *State) beforeFound(f Found) *unstructured.Unstructured {
	if !s.spec.WritesValuesOf(f.Object) {
		return nil
	}
	before := f.Object.DeepCopy()
	for _, c := range slices.Backward(f.Intent.Changes) {
		_, _ = object.Apply(before.Object, object.Change{Path: c.Path, Value: c.Old, Remove: c.Old == nil}) // the change came from this object
	}
	return before
}

// OfReleases returns the live objects of Helm releases that an editor may have written since the last apply.
func (q Search) OfReleases(editors capture.Editors) (objects []*unstructured.Unstructured) {
	for _, live := range q.Live.Objects {
		if q.Spec.WritesValuesOf(live) && editors.EditedSince(live, q.Spec.AppliedAt) && !wasRefused(q.Spec.Refused, live) {
			objects = append(objects, live)
		}
	}
	return objects
}

// EditsOfRelease is Edits for one of OfReleases. rendered is what the chart gives for it, and may be nil.
func (q Search) EditsOfRelease(live *unstructured.Unstructured, rendered map[string]any, editors capture.Editors, began time.Time) []Found {
	if rendered == nil {
		return nil
	}
	id, changes := capture.IdentityOf(live), editors.FoundInRelease(rendered, live, q.Spec.AppliedAt, q.Spec.Ignored)
	changes = slices.DeleteFunc(changes, func(c object.Change) bool { return q.proposed.hasProposed(id, c) })
	if len(changes) == 0 {
		return nil
	}
	intent := writeback.Intent{Object: id, Resource: q.Live.Resources[id].Resource, Changes: changes, Whole: object.Sanitize(live.Object)}
	return []Found{{Object: live, Intent: intent, Written: capture.WrittenAt(live, began)}}
}

// tellMissed names the undone edits for which the trigger gets no Event.
func (s *State) tellMissed() {
	for _, u := range s.edits.TakeMissed() {
		s.tell(notice(u.Object, v1alpha1.ReasonEditOvertaken,
			"helm-controller has undone an edit of %s (%s) before it had deployed its values. The upgrade with them brings the edit back", u.Object, u.Field))
	}
}

func chartUnavailable(id object.Identity, err error) Notice {
	return notice(id, v1alpha1.ReasonChartUnavailable, "an edit of %s waits for up to %.0f minutes, because its values cannot be found now: %v", id, traceFor.Minutes(), err)
}

// ReleaseUnread returns the Notice for an object that a Search cannot compare with its chart.
func ReleaseUnread(id object.Identity, err error) Notice {
	return notice(id, v1alpha1.ReasonChartUnavailable,
		"%s may have been edited while gitmirror did not run, and cannot be compared with its chart: %v. Set such an edit in the values", id, err)
}

// UpgradeNotices returns what to tell when the upgrade for an edit has got a new result.
func UpgradeNotices(e v1alpha1.CommittedEdit) []Notice {
	if e.Helm.Failure == "" {
		return nil
	}
	id := object.Referred(e.Object)
	remedy := cmp.Or(e.Helm.Remedy, "The HelmRelease says why; holdfast undo takes the edit out of the values")
	return []Notice{notice(id, v1alpha1.ReasonUpgradeFailed,
		"an edit of %s is in commit %.10s, and the upgrade of HelmRelease %s/%s %s. %s",
		id, e.Commit, e.Helm.Release.Namespace, e.Helm.Release.Name, e.Helm.Failure, remedy)}
}

// FieldsShared returns the Notice for an object whose managedFields gitmirror may not change.
func FieldsShared(id object.Identity) Notice {
	remedy := "use holdfast undo"
	if id.Namespace != "" {
		remedy += ", or set helm.handOverIn." + id.Namespace + "=true in Holdfast's chart"
	}
	return notice(id, v1alpha1.ReasonFieldLeft,
		"an editor and helm-controller both own fields of %s, and gitmirror may not change that. So git revert leaves a field that an edit has added; %s", id, remedy)
}
