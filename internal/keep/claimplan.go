package keep

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Claim is one object in a pass of the holder over a trigger's claims.
type Claim struct {
	Item
	Extents []Extent // what the object must have claimed; the holder gets them from Plan
	Known   bool     // the holder has seen the object with those extents, has seen it gone, or has given it up
}

// IsRecorded reports whether status.kept names the object. No other object may have a claim.
func (c Claim) IsRecorded(t v1alpha1.Trigger) bool { return len(c.records(t)) > 0 }

// AwaitsClaims reports whether a sync is recorded for which the holder has not renewed the claims yet. A second edit of a field takes
// it out of the claim, and so does any other write.
func AwaitsClaims(st v1alpha1.TriggerStatus) bool {
	op := st.Operation
	return st.Kept.HasClaims() && op.InFlight() && op.Phase == v1alpha1.OperationRequested && !slices.Contains(st.Kept.Probed, op.Token)
}

// ClaimedStays returns the ids of the staying edits whose fields the holder has claimed. A record without an id may be ahead of its writes.
func ClaimedStays(kept v1alpha1.Kept) (ids []string) {
	if !kept.Claimed || kept.ID == "" {
		return nil
	}
	for _, o := range kept.Objects {
		for _, edit := range o.Staying {
			ids = append(ids, edit.ID)
		}
	}
	return ids
}

// Plan sets the Extents for the live object, and the Failure if its edits are not kept. While an operation is in flight, no edit that
// is on its way to Git loses its claim.
//
// A claim hides each push to its fields, so gitmirror must compare each commit first. Without gitmirror, a refused edit is not claimed,
// and neither is more than the edited fields.
func (c *Claim) Plan(t v1alpha1.Trigger, live map[string]any, gitmirrorAbsent bool, now time.Time) {
	op := t.Reported().Operation
	if c.Wanted && c.Failure == "" {
		c.Failure = Facts{VoidingClaims: ListsThatVoidClaims(live, nil)}.WhyUnsafe()
	}
	if c.Wanted && c.Failure == "" {
		c.Extents, c.Failure = claimFields(live, c.Object.Fields, gitmirrorAbsent)
	}
	if c.Wanted && c.Failure == "" {
		atDeadline := op.InFlight() && op.Origin == v1alpha1.OriginDeadline
		staying, failure := claimStaying(live, c.Object.Staying, now)
		if gitmirrorAbsent || atDeadline {
			staying, failure = nil, "gitmirror does not check whether Git has a new value for them"
		}
		if c.Extents = append(c.Extents, staying...); len(c.Extents) == 0 {
			c.Failure = failure
		}
	}
	if !op.InFlight() {
		return
	}
	for _, record := range c.records(t) {
		earlier, _ := claimFields(live, record.Fields, false)
		c.Extents = append(c.Extents, earlier...)
	}
}

// claimFields returns the extents of all fields, or none and the reason.
func claimFields(live map[string]any, fields []v1alpha1.UndoneField, onlyExact bool) (extents []Extent, failure string) {
	for _, path := range object.PathsOf(fields) {
		extent, err := ExtentOf(live, path)
		switch {
		case err != nil:
			return nil, err.Error()
		case extent.IsWider && onlyExact:
			return nil, fmt.Sprintf("Argo CD would keep all of %s, and no gitmirror checks whether that hides a push", extent.Path)
		}
		extents = append(extents, extent)
	}
	return extents, ""
}

// claimStaying returns the extents of the staying edits that Argo CD can keep whole, and why it cannot keep one of the others.
func claimStaying(live map[string]any, edits []v1alpha1.StayingEdit, now time.Time) (all []Extent, failure string) {
	for _, edit := range edits {
		edit.Fields = slices.DeleteFunc(slices.Clone(edit.Fields), func(field v1alpha1.StayingField) bool {
			return field.Follows && valueAt(live, PathOf(field)) == nil
		})
		if now.Before(edit.Until.Time) {
			extents, why := claimFields(live, FieldsOf(edit), false)
			all, failure = append(all, extents...), cmp.Or(failure, why)
		}
	}
	return all, failure
}

// BeforeClaims returns the status.kept to write before the claims change. It names each object that may have a claim afterwards, so
// that a hand-back finds it after a crash.
func BeforeClaims(t v1alpha1.Trigger, claims []Claim) *v1alpha1.Kept {
	kept, anyNew := keptOf(t), false
	kept.Objects = slices.Clone(kept.Objects)
	for _, c := range claims {
		if len(c.Extents) > 0 && !c.IsRecorded(t) {
			kept.Objects, anyNew = append(kept.Objects, c.Object), true
		}
	}
	if !anyNew {
		return t.Reported().Kept
	}
	kept.ID, kept.Claimed = "", true
	return &kept
}

// AfterClaims returns the status.kept to write once the claims have changed. An object whose claim is not known stays in the list,
// because a claim that is forgotten hides drift for good.
func AfterClaims(t v1alpha1.Trigger, claims []Claim) *v1alpha1.Kept {
	var kept v1alpha1.Kept
	op, agrees := t.Reported().Operation, true
	for _, c := range claims {
		if record := c.recordAfter(t); record != nil {
			kept.Objects = append(kept.Objects, *record)
			agrees = agrees && c.Wanted && Label("", *record) == Label("", c.Object)
		}
		if c.Wanted && c.Failure != "" {
			addFailure(&kept, c.Object.ObjectReference, c.Failure)
		}
	}
	kept.Claimed = len(kept.Objects) > 0
	answer := answerTo(t, kept, agrees)
	if op.InFlight() && kept.Claimed {
		answer.Probed = append(answer.Probed, op.Token)
	}
	return answer
}

// recordAfter returns the entry of the object in status.kept after a pass, or nil if it has no claim.
func (c Claim) recordAfter(t v1alpha1.Trigger) *v1alpha1.EditedObject {
	records := c.records(t)
	switch {
	case len(records) == 0, c.Known && len(c.Extents) == 0:
		return nil
	case !c.Known:
		return &records[0]
	}
	return c.goal(t)
}
