package run

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Keeping says which fields must stay.
type Keeping struct {
	Keep *v1alpha1.Keep // nil if there are none

	// Needed are the objects that the injector keeps for edits that are in review or cannot be pushed.
	Needed []v1alpha1.ObjectReference

	// A run need not spare these documents: Safe for their edits that cannot be pushed, and SafeInReview for those in review.
	Safe, SafeInReview []v1alpha1.ObjectReference

	// Dangling are the documents whose edits in review name a generated object that a run would prune, even if it spared them.
	Dangling []v1alpha1.ObjectReference
}

// Keeping returns the fields that must stay. request is the newest one, and may be nil. A new request comes with the live objects of
// DeferredBy.
func (p Plan) Keeping(request *v1alpha1.ApplyRequest, releases ...v1alpha1.EditedObject) (k Keeping) {
	if !p.seen.KeepsFields() {
		return k
	}
	var edits []ledger.Undeployed
	var unsafe, unsafeInReview []v1alpha1.ObjectReference
	for _, u := range p.seen.Edits {
		stays := p.stays(u, request)
		if isStuck(u) {
			u.Fields, stays = p.notPushed(u)
			k.Safe = append(k.Safe, u.InGit())
			if !stays {
				unsafe = append(unsafe, u.InGit())
			}
		}
		if isInReview(u) {
			k.SafeInReview = union(k.SafeInReview, []v1alpha1.ObjectReference{u.Pending.Document})
			if !p.canKeep(u) {
				unsafeInReview = append(unsafeInReview, u.Pending.Document)
			}
			if !stays {
				u.Fields, stays = u.Pending.Fields, true
			}
		}
		if stays && len(u.Fields) > 0 && u.UID != "" {
			edits = append(edits, u)
		}
	}
	failed := cmp.Or(p.seen.Status.Kept, &v1alpha1.Kept{}).Failed
	var objects []v1alpha1.EditedObject
	var room budget
	for _, group := range grouped(append(edits, p.stillAsked(request)...), uidOf) {
		o := group[0].EditedObject
		o.Fields = distinct(group, func(ledger.Undeployed) bool { return false })
		fits := len(o.Fields) <= v1alpha1.MaxEditedFields && room.take(o)
		if fits {
			objects = append(objects, o)
		}
		for _, u := range group {
			switch {
			case !isStuck(u) && len(u.Pending.Fields) == 0:
			case fits && !slices.Contains(failed, o.ObjectReference):
				k.Needed = union(k.Needed, []v1alpha1.ObjectReference{o.ObjectReference})
			case isInReview(u):
				unsafeInReview = append(unsafeInReview, u.Pending.Document)
			default:
				unsafe = append(unsafe, u.InGit())
			}
		}
	}
	for _, o := range p.keptValues(request, releases) {
		if room.take(o) {
			objects = append(objects, o)
		}
	}
	k.Dangling = p.dangling()
	unsafeInReview = append(unsafeInReview, k.Dangling...)
	k.Safe = slices.DeleteFunc(k.Safe, func(o v1alpha1.ObjectReference) bool { return slices.Contains(unsafe, o) })
	k.SafeInReview = slices.DeleteFunc(k.SafeInReview, func(o v1alpha1.ObjectReference) bool { return slices.Contains(unsafeInReview, o) })
	k.Keep = keepOf(objects)
	return k
}

func isStuck(u ledger.Undeployed) bool { return u.State == v1alpha1.EditWaiting && u.Base != "" }

// stays reports whether an edit that can be pushed, or never will be, needs the injector for all its fields.
func (p Plan) stays(u ledger.Undeployed, request *v1alpha1.ApplyRequest) bool {
	switch {
	case u.State == v1alpha1.EditRefused:
		return !p.ends(u) && p.passesBy(u, request)
	case u.State == v1alpha1.EditWaiting && u.Proposed:
		return !u.Created && !u.Gone
	case u.HelmRelease == nil:
		return false
	case isLive(u) && p.runLacks(u): // its upgrade may be waiting for a hook
		return true
	case p.awaitsRepair(u, request):
		return false
	case p.arrives(u):
		return true
	case isInReview(u), u.State == v1alpha1.EditSuperseded: // until the run of the push, drift correction would bring an older value back
		return p.releaseOf(u) == pushed && !p.mayUpgrade(request)
	case isLive(u) && !p.mayUpgrade(request): // drift correction goes on while a push waits for its run
		return !p.isReplaced(u)
	case p.releaseOf(u) == pushed:
		return false
	case u.TakenBack(): // the release still has the values of the edit
		return u.Restored
	}
	return isLive(u) && p.releaseOf(u) != takenBack // that upgrade has its values, and may have to change the same field
}

func isLive(u ledger.Undeployed) bool {
	return u.State == v1alpha1.EditWaiting || u.State == v1alpha1.EditNotDeployed || u.State == v1alpha1.EditCommitted
}

// runLacks reports whether an edit is newer than the commit of a run in flight.
func (p Plan) runLacks(u ledger.Undeployed) bool {
	op := p.seen.Status.Operation
	if !op.InFlight() || op.Commit == "" {
		return false
	}
	if u.Commit == "" {
		return u.State == v1alpha1.EditWaiting
	}
	return !p.seen.Git.Includes(op.Commit, u.Commit)
}

// awaitsRepair reports whether a field of an edit may have a wrong value, which the next upgrade must be able to change.
func (p Plan) awaitsRepair(u ledger.Undeployed, request *v1alpha1.ApplyRequest) bool {
	repairs := p.isOpen(request) && request.Reason == v1alpha1.ApplyRepair
	if repairs || p.appliesByHand() {
		return true
	}
	return slices.ContainsFunc(p.seen.Edits, func(other ledger.Undeployed) bool {
		isShared := func(field v1alpha1.UndoneField) bool { return overlaps(u.Fields, object.PathOf(field)) }
		return other.UID == u.UID && other.State == v1alpha1.EditOvertaken && slices.ContainsFunc(other.Fields, isShared)
	})
}

// appliesByHand reports whether a user's request for a run is being served.
func (p Plan) appliesByHand() bool {
	st := p.seen.Status
	if st.Operation.InFlight() {
		return st.Operation.Reason == v1alpha1.ApplyManual
	}
	return p.Cleared
}

// mayUpgrade reports whether a run is about to give new values to helm-controller, or may have done so before it failed.
func (p Plan) mayUpgrade(request *v1alpha1.ApplyRequest) bool {
	asked := p.isOpen(request) && !request.NoRun
	mayHaveWritten := p.Proof.failedEarly && p.seen.Status.AtRest.ReadyReason != buildFailed
	return asked || p.seen.Status.Operation.InFlight() || mayHaveWritten
}

// isReplaced reports whether a push is known to have changed a value of an edit. A user's own run must be able to deploy that.
func (p Plan) isReplaced(u ledger.Undeployed) bool {
	if p.releaseOf(u) != pushed || !isOnBranch(u) {
		return false
	}
	document, _ := p.atTip(object.Referred(u.InGit()))
	return document != nil && slices.ContainsFunc(u.Values, func(c object.Change) bool { return !c.In(document) })
}

// isOpen reports whether a request exists and has no answer.
func (p Plan) isOpen(request *v1alpha1.ApplyRequest) bool {
	return request != nil && cmp.Or(p.seen.Status.LastHandledRequest, &v1alpha1.HandledRequest{}).ID != request.ID
}

// passesBy reports whether a run for other edits writes the object of a refused edit. An upgrade comes after its run.
func (p Plan) passesBy(u ledger.Undeployed, request *v1alpha1.ApplyRequest) bool {
	st := p.seen.Status
	if request == nil || st.ClearanceRequest != nil || !p.seen.RunsOnlyIfNeeded() {
		return false
	}
	for _, o := range request.HandOver {
		if o.UID == u.UID && slices.ContainsFunc(o.Fields, func(field v1alpha1.UndoneField) bool { return overlaps(u.Fields, object.PathOf(field)) }) {
			return false
		}
	}
	if u.HelmRelease == nil {
		return p.isOpen(request) && slices.Contains(request.Objects, u.ObjectReference)
	}
	isNewestRun := st.Operation != nil && st.Operation.RequestID == request.ID
	isCurrent := p.isOpen(request) || isNewestRun
	return isCurrent && slices.Contains(request.Objects, target.HelmRelease(*u.HelmRelease).Reference())
}

func overlaps(fields []v1alpha1.UndoneField, path object.Path) bool {
	return slices.ContainsFunc(fields, func(field v1alpha1.UndoneField) bool {
		return object.Change{Path: object.PathOf(field)}.Touches(object.Change{Path: path})
	})
}

// notPushed returns the fields of an edit that no later push has set. It reports whether a run can keep the edit by them, which it
// cannot if it creates, deletes or renames the object.
func (p Plan) notPushed(u ledger.Undeployed) (fields []v1alpha1.UndoneField, possible bool) {
	if u.Gone || u.UID == "" {
		return nil, false
	}
	id := object.Referred(u.InGit())
	unwritten, errUnwritten := p.seen.Git.Pushed(p.unwritten(), id)
	later, errLater := p.seen.Git.Pushed(p.after(u.Base), id)
	if errUnwritten != nil || errLater != nil || slices.ContainsFunc(unwritten, isWhole) {
		return nil, false
	}
	isSet := func(c object.Change) bool { return slices.ContainsFunc(later, c.Touches) }
	if u.Created {
		document, err := p.atTip(id)
		return nil, err == nil && document == nil
	}
	if u.Document == nil {
		return slices.DeleteFunc(slices.Clone(u.Fields), func(field v1alpha1.UndoneField) bool { return isSet(object.Change{Path: object.PathOf(field)}) }), true
	}
	if slices.ContainsFunc(u.Values, isSet) {
		return nil, u.Document.Kind != "ConfigMap" // that has all values in one text
	}
	return u.Fields, true
}

// keepOf returns nil without objects.
func keepOf(objects []v1alpha1.EditedObject) *v1alpha1.Keep {
	if len(objects) == 0 {
		return nil
	}
	slices.SortFunc(objects, func(a, b v1alpha1.EditedObject) int { return cmp.Compare(a.UID, b.UID) })
	var facts []string
	for _, o := range objects {
		facts = append(facts, o.UID, o.Version, fmt.Sprint(o.Fields))
	}
	return &v1alpha1.Keep{ID: string(ledger.NewID(facts...)), Objects: objects}
}
