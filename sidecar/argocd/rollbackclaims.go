package argocd

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/text"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// In another cluster, a rollback wins over the claims because it lacks the sync option that respects them. But a rollback takes the
// options of the Application's spec, and a team may have that option there for its own ignore rules. Argo CD begins the rollback
// before the holder can remove the claims. So the holder removes them, and then starts the user's rollback once more.

// RepeatRollback writes the newest operation to the Application again, without its hooks.
const RepeatRollback hold.Verb = "RepeatRollback"

const (
	// repeatRollbackWithin is how long after its end a rollback is repeated. Later, that could undo the edits that have followed it.
	repeatRollbackWithin = time.Minute

	// repeatedBy names the remark that marks the second sync.
	repeatedBy = "Repeated by"

	shownObjects = 5 // in a warning
)

// keepsByClaims reports whether the Application has edited fields to claim.
func (s State) keepsByClaims() bool {
	return s.Seen.Claims != nil && s.Seen.Claims.Respected && s.Trigger.Status.Keep != nil
}

// mayRepeatRollback reports whether the holder may start a user's sync to overrule claims. With a gate it may not, because each writer
// of the Application can forge the operation in its status.
func (s State) mayRepeatRollback() bool { return s.keepsByClaims() && !s.Enforces() }

// rollbackMeetsClaims reports whether the claims must be gone, for a rollback that runs or is about to be repeated.
func (s State) rollbackMeetsClaims() bool {
	a := s.Seen.Application
	if a.RestoresEarlierSync() {
		return s.mayRepeatRollback() && a.Operation.Sync.SparesClaims()
	}
	return s.mustRepeatRollback()
}

// mustRepeatRollback reports whether a rollback has just ended that needs a second sync, and may get one.
func (s State) mustRepeatRollback() bool {
	return s.claimsMayHaveHiddenRollback() && s.mayRepeatRollback() && s.Since(s.Applier.RanAt) < repeatRollbackWithin
}

// claimsMayHaveHiddenRollback reports whether a rollback has ended that may have left claimed fields as they were.
func (s State) claimsMayHaveHiddenRollback() bool {
	a := s.Seen.Application
	if !s.keepsByClaims() || a.Operation != nil || !a.HasRestoredEarlierSync() || !s.otherSynced() {
		return false
	}
	state := a.Status.OperationState
	isRepeat := slices.ContainsFunc(state.Operation.Info, func(info argocd.Info) bool { return info.Name == repeatedBy })
	return state.Operation.Sync.SparesClaims() && !isRepeat
}

// warnOfHiddenRollback returns the Event for a rollback that has met claims, and that the holder does not repeat.
func (s State) warnOfHiddenRollback(by string) *hold.Event {
	var names []string
	for _, o := range s.Trigger.Status.Keep.Objects {
		names = append(names, gate.Name(o.ObjectReference))
	}
	return hold.Warn(v1alpha1.ReasonSyncedElsewhere, "%s has rolled %s back with a sync option that may have left the edited fields of %s. "+
		"Holdfast does not repeat a rollback past a gate or after a minute, so run holdfast undo for each object, and roll back again",
		by, s.Applier.Name, text.ListFirst(names, shownObjects))
}

// repeatRollback has the claims removed, and then starts the second sync. It makes no report, because the status must go on showing
// the rollback as not recorded.
func (s State) repeatRollback() hold.Action {
	st := s.Trigger.Status
	if st.OverruledBy != "" && !st.Kept.HasClaims() {
		return hold.Action{Verb: RepeatRollback, Reason: v1alpha1.ReasonProgressing, Again: true}
	}
	next := hold.Own(st)
	next.OverruledBy = v1alpha1.OverruleRollback
	return hold.Action{Reason: v1alpha1.ReasonProgressing, Status: &next, Recheck: time.Second}
}

// repeated returns the operation for RepeatRollback. It still names the user, who has asked for all that it does.
func repeated(seen Seen) *argocd.Operation {
	op := seen.Application.Status.OperationState.Operation.DeepCopy()
	if op.Sync.SyncStrategy.Apply == nil { // the hooks have run
		op.Sync.SyncStrategy.Apply = &runtime.RawExtension{Raw: []byte("{}")}
	}
	trigger := "ArgoCDTrigger " + seen.Trigger.Namespace + "/" + seen.Trigger.Name
	op.Info = append(op.Info, argocd.Info{Name: repeatedBy, Value: trigger + ", so that the rollback also resets the edited fields"})
	return op
}
