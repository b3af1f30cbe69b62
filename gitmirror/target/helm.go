package target

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// An edit of an object that Helm makes has one more step on its way: a Trace finds the values that give it. That runs a chart, so
// it runs in the background, one Trace at a time for each target. Other edits do not wait for it.
//
//	Attributed ─► parked ─► Trace ─► Traced ─► (branch worker) ─► TraceEnded
//	                 ▲                  │ failure
//	                 └──────────────────┘

const (
	// traceAgainWithin is the longest pause after a failed Trace. After traceFor, the edit is refused.
	traceAgainWithin = 15 * time.Second
	traceFor         = 15 * time.Minute
)

// ValuesSearch asks for the values that give an edit.
type ValuesSearch struct {
	Intent        writeback.Intent
	Release       v1alpha1.NamespacedReference // the HelmRelease or the Application
	OfApplication bool
	Found         bool                       // the edit is from before the start
	Before        *unstructured.Unstructured // the live object before the edit
	Author        fact.Subject               // empty if unknown
	// Earlier are the values of edits that the branch may not have yet, oldest first.
	Earlier []*writeback.Values
	// Proposed are the changes that are in review. Before has them, unless an upgrade has undone them.
	Proposed []*writeback.Values
	// Unwritten names the fields of edits that were refused or taken back. Before may have them, whichever manager owns them.
	Unwritten []string
}

// traceable returns the edits that wait behind no failed edit of their release, or that have failed themselves.
func (s *State) traceable() (edits []*ledger.Edit) {
	failing := map[v1alpha1.NamespacedReference]bool{}
	for _, r := range s.Ledger.In(v1alpha1.EditFindingValues) {
		if !failing[r.MissingValues.Release] {
			edits = append(edits, &r.Edit)
			failing[r.MissingValues.Release] = r.MissingValues.Failure != nil
		}
	}
	return edits
}

// tracesInHand reports whether an apply must wait for a Trace. It does not wait for a HelmRelease whose chart cannot be read, because
// only an upgrade undoes such an edit. Each sync of an Application would.
func (s *State) tracesInHand() bool {
	edits := s.traceable()
	if s.tracing != nil {
		edits = append(edits, s.tracing)
	}
	return slices.ContainsFunc(edits, func(e *ledger.Edit) bool { return e.MissingValues.Failure == nil || e.MissingValues.OfApplication })
}

// reportTraces returns the users whose edits wait for their values, and why the oldest of those that have failed still waits.
func (s *State) reportTraces() (users []string, failure string) {
	if s.tracing != nil {
		users = append(users, s.tracing.Author.User)
	}
	for _, r := range s.Ledger.In(v1alpha1.EditFindingValues) {
		users = append(users, r.Author.User)
		if r.MissingValues.Failure != nil && failure == "" {
			failure = chartUnavailable(r.Intent.Object, r.MissingValues.Failure).Message
		}
	}
	return slices.Compact(users), failure
}

// WritesValuesOf reports whether the edits of a live object become values. live may be nil.
func (t Spec) WritesValuesOf(live *unstructured.Unstructured) bool {
	return t.Helm.WriteValues && live != nil && (capture.ReleaseOf(live).Name != "" || t.MayBeOfChart(live))
}

// MayBeOfChart reports whether a live object belongs to the target's Application, and that may have a chart.
func (t Spec) MayBeOfChart(live *unstructured.Unstructured) bool {
	return t.Charts && capture.TrackedBy(live, t.Applier.NamespacedReference)
}

// WritesValuesFor reports whether n gets the edit of a Trace too, and writes the values of its HelmRelease.
func (n Neighbour) WritesValuesFor(q ValuesSearch) bool {
	return n.Helm.WriteValues && n.Mirrors(q.Intent) && n.Has(HelmRelease(q.Release))
}

// untraced returns nil unless the edits of a live object need values. before may be nil.
func (t Spec) untraced(before *unstructured.Unstructured) *ledger.MissingValues {
	switch {
	case !t.WritesValuesOf(before):
		return nil
	case t.MayBeOfChart(before):
		return &ledger.MissingValues{Release: t.Applier.NamespacedReference, OfApplication: true, Before: before}
	}
	return &ledger.MissingValues{Release: capture.ReleaseOf(before), Before: before}
}

// withValues returns an edit after its Trace. values may be nil.
func withValues(e ledger.Edit, values *writeback.Values) ledger.Edit {
	if values != nil {
		e.Intent.Values = new(*values)
		e.Intent.Values.Found = e.Found
	}
	e.MissingValues = nil
	return e
}

// withoutValues returns an edit that the branch worker refuses.
func withoutValues(e ledger.Edit, cause string) ledger.Edit {
	document := HelmRelease(e.MissingValues.Release)
	if e.MissingValues.OfApplication {
		document = render.ValuesFile("")
	}
	return withValues(e, &writeback.Values{Release: e.MissingValues.Release, Document: document, Refusal: render.Chart.In("", "Helm makes it, and %s", cause)})
}

// HelmRelease returns the identity of a HelmRelease.
func HelmRelease(name v1alpha1.NamespacedReference) object.Identity {
	return object.Identity{Group: "helm.toolkit.fluxcd.io", Version: "v2", Kind: "HelmRelease", Namespace: name.Namespace, Name: name.Name}
}

// beginTrace asks for the Trace of the oldest new edit, or else of the oldest that is due again, unless one runs.
func (s *State) beginTrace() {
	ready := s.traceable()
	i := slices.IndexFunc(ready, func(e *ledger.Edit) bool { return e.MissingValues.Failure == nil })
	if i < 0 {
		i = slices.IndexFunc(ready, func(e *ledger.Edit) bool { return !s.now.Before(e.MissingValues.AgainAt) })
	}
	if i < 0 || s.tracing != nil {
		return
	}
	e, u := *ready[i], ready[i].MissingValues
	s.tracing = &e
	s.out.ValuesSearch = &ValuesSearch{Intent: e.Intent, Release: u.Release, OfApplication: u.OfApplication, Found: e.Found, Before: u.Before,
		Author: u.Subject, Proposed: s.proposed.values()}
	if !s.spec.Watches {
		s.out.ValuesSearch.Earlier = s.unpushedValues(e.Intent.Object, u.Release)
	}
	for _, r := range s.Ledger.Of(e.Intent.Object) {
		onlyLive := s.spec.Watches && r.ID != e.ID
		if r.State == v1alpha1.EditRefused || isTakenBack(*r) || onlyLive {
			s.out.ValuesSearch.Unwritten = append(s.out.ValuesSearch.Unwritten, fieldsOf(*r)...)
		}
	}
}

// unpushedValues returns the changes of a release's values that are on their way to the branch, oldest first. The undo of an
// edit of the object is one, from the moment at which the live object is restored.
func (s *State) unpushedValues(id object.Identity, release v1alpha1.NamespacedReference) (all []*writeback.Values) {
	for _, r := range slices.Backward(s.Ledger.Of(id)) {
		if r.Commit.Undoes != "" {
			break
		}
		if r.Restored && r.Pushed() && r.Intent.Values != nil {
			undo := &writeback.Values{Document: r.Intent.Values.Document}
			for _, c := range slices.Backward(r.Intent.Values.Changes) {
				undo.Changes = append(undo.Changes, c.Reversed())
			}
			all = append(all, undo)
		}
	}
	for _, r := range s.Ledger.In(v1alpha1.EditWaiting) {
		switch in := r.Intent; {
		case in.Object.Reference() == HelmRelease(release).Reference():
			all = append(all, &writeback.Values{Document: in.Object, Changes: in.Changes})
		case in.Values != nil && in.Values.Release == release && len(in.Values.Changes) > 0:
			all = append(all, in.Values)
		}
	}
	return all
}

// ValuesSearched answers a Trace. Its fields are all zero if the folder of no target has the HelmRelease, or if the object has a document.
type ValuesSearched struct {
	Values    *writeback.Values
	Elsewhere bool  // the folder of another target has the HelmRelease
	Err       error // another try may succeed
}

func (e ValuesSearched) fold(s *State) {
	edit, u := s.tracing, *s.tracing.MissingValues
	if e.Err != nil && u.Failure == nil {
		u.FailedAt = s.now
		s.tell(chartUnavailable(edit.Intent.Object, e.Err))
	}
	switch waited := s.now.Sub(u.FailedAt); {
	case e.Err != nil && waited < traceFor:
		u.Failure, u.AgainAt = e.Err, s.now.Add(min(max(waited/2, time.Second), traceAgainWithin))
		edit.MissingValues = &u
		s.passOn(*edit)
	case e.Err != nil:
		s.passOn(withoutValues(*edit, fmt.Sprintf("its values could not be found for %.0f minutes: %v", traceFor.Minutes(), e.Err)))
	case e.Elsewhere:
		s.out.Skipped, s.out.Unpark = capture.AppliedElsewhere, edit.ID
		s.Ledger.Forget(*edit, v1alpha1.EditFindingValues)
	default:
		s.passOn(withValues(*edit, e.Values))
	}
}

// ValuesSubmitted says that the branch worker has the edit of a Traced, or that there is none.
type ValuesSubmitted struct{}

func (ValuesSubmitted) fold(s *State) {
	s.tracing = nil
	s.beginTrace()
	_, failure := s.reportTraces()
	s.out.News = !s.tracesInHand() || failure != ""
}

// HelmObjects returns the live objects of Helm releases that an editor may have written since the last apply, or before the hold.
func (q EditSearch) HelmObjects(editors capture.Editors) (objects []*unstructured.Unstructured) {
	for _, live := range q.Live.Objects {
		if !q.Spec.WritesValuesOf(live) {
			continue
		}
		written := editors.EditedSince(live, q.Spec.AppliedAt) || q.mayLackEdit(live)
		edited := written && !q.wasRefused(live)
		existing := q.mayBeExisting(capture.IdentityOf(live), live.GetUID(), nil) && capture.SetByPerson(live, nil)
		if edited || existing {
			objects = append(objects, live)
		}
	}
	return objects
}

// EditsOfHelmObject is Edits for one of OfReleases. rendered is what the chart gives for it, and may be nil.
func (q EditSearch) EditsOfHelmObject(live *unstructured.Unstructured, rendered map[string]any, editors capture.Editors, began time.Time) ([]Found, []Notice) {
	if rendered == nil {
		return nil, nil
	}
	live = q.Spec.comparable(live, rendered)
	id := capture.IdentityOf(live)
	intent := writeback.Intent{Object: id, Resource: q.Live.Resources[id].Resource, Whole: object.Sanitize(live.Object)}
	last := q.withWaiting(id, capture.Last{Own: rendered, Tip: rendered})
	var notices []Notice
	found := q.divide(Found{Object: live, Intent: intent, Written: capture.WrittenAt(live, began)}, func(since time.Time) []object.Change {
		changes := editors.FoundInRelease(rendered, live, since, q.Spec.Ignored)
		changes = slices.DeleteFunc(changes, func(c object.Change) bool { return q.explains(id, c) })
		removed, told := q.removals(last, live, changes)
		notices = told
		return append(removed, changes...)
	})
	return found, notices
}

// ProposedValues is Trace.Proposed for the charts that a Search renders.
func (q EditSearch) ProposedValues() []*writeback.Values { return q.proposed.values() }

// Shared says that helm-controller shares fields of an object with an editor. That may end a refusal, and a hand-over will hide it.
type Shared struct{ Live *unstructured.Unstructured }

func (e Shared) fold(s *State) {
	for _, r := range s.Ledger.Of(capture.IdentityOf(e.Live)) {
		if r.State == v1alpha1.EditRefused && capture.DeployedSince(r.Intent, e.Live) {
			s.Ledger.NoteRefusalCheck(*r, true, s.now)
		}
	}
}

// tellMissed names the undone edits for which the trigger gets no Event.
func (s *State) tellMissed() {
	for _, u := range s.Ledger.DrainEndedResets() {
		if u.Again {
			s.tell(notice(u.Object, v1alpha1.ReasonEditOvertaken,
				"an apply or an upgrade has undone an edit of %s (%s) before its push. That field was edited again since", u.Object, u.Field))
			continue
		}
		if u.State == v1alpha1.EditObsolete {
			s.tell(notice(u.Object, v1alpha1.ReasonEditOvertaken,
				"an apply or an upgrade has undone an edit of %s (%s) before its push. A later commit has changed that field, and counts", u.Object, u.Field))
			continue
		}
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

func upgradeFailed(e v1alpha1.CommittedEdit) Notice {
	id := object.Referred(e.Object)
	return notice(id, v1alpha1.ReasonUpgradeFailed, "an edit of %s is in commit %.10s, and the upgrade of HelmRelease %s/%s %s; %s",
		id, e.Commit, e.Helm.Release.Namespace, e.Helm.Release.Name, e.Helm.Failure, cmp.Or(e.Helm.Remedy, editstate.For(v1alpha1.EditUpgradeFailed).Remedy))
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
