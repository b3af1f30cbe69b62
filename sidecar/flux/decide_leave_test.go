package flux

import (
	"strings"
	"testing"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

func TestFluxPrunesAHeldKustomizationThatIsDeleted(t *testing.T) {
	going := all(held, kDeleting(ours, fluxs), inventory("team_a__ConfigMap", "team_b__ConfigMap"))
	resumed := all(going, resumedWith(t1), deletionOp("Running"))
	const gone = "Ready=False/ApplierNotFound Held=True/Applying"
	check(t, []row{
		{"records the deletion first", seen(going), "Wait again | " + gone + " | Deletion Requested"},
		{"records the deletion if Flux has removed its finalizer", seen(going, kDeleting(ours)), "Wait again | " + gone + " | Deletion Requested"},
		{"resumes after the record, guarded", seen(going, deletionOp("Requested")), "Resume holdfast-t1 guarded | " + gone + " | Deletion Running"},
		{"resumes again if the Kustomization is suspended", seen(resumed, suspended(t1), kDeleting(ours, fluxs)), "Resume holdfast-t1 guarded | " + gone + " | Deletion Running"},
		{"resumes again if a user's token replaces T1", seen(resumed, requestedAt("by-hand")), "Resume holdfast-t1 guarded | " + gone + " | Deletion Running"},
		{"waits for the prune", seen(resumed), "Wait 5m0s | " + gone + " | Deletion Running"},
		{"waits while Flux keeps its finalizer after a failed prune", seen(resumed, handled(t1)), "Wait 5m0s | " + gone + " | Deletion Running"},
		{"waits for the token if Flux has removed its finalizer", seen(resumed, kDeleting(ours)), "Wait 5m0s | " + gone + " | Deletion Running"},
		{"removes the holder's finalizer after the prune", seen(resumed, kDeleting(ours), handled(t1)), "GiveUp guarded again"},
		{"succeeds when the Kustomization does not exist any more", seen(resumed, noKustomization), "Wait event ApplierDeleted | Ready=False/ApplierNotFound Held=False/NotConfigured | Deletion Succeeded"},
		{"is Unresolved if the prune takes five minutes", seen(resumed, later(5*time.Minute)), "Wait 1s event ApplyUnresolved | Ready=False/ApplierNotFound Held=True/Applying | Deletion Unresolved"},
		{"follows an operation in flight to its end first", seen(going, suspended(t2), operation("Settling"), kDeleting(ours, fluxs)), "Wait 5m0s | " + gone + " | Request Settling holdfast-t2"},
		{"records the deletion if the trigger is being deleted too", seen(going, leavingFor(time.Minute)), "Wait again | Ready=False/ApplierNotFound Held=False/Releasing | Deletion Requested"},
		{"fails if the prune takes longer than a hand-back may", seen(resumed, leavingFor(10*time.Minute)), "Wait event ApplyFailed | Ready=False/ApplierNotFound Held=False/Releasing | Deletion Failed ReleaseFailed"},
		{"hands back if there is no time left for the prune", seen(going, leavingFor(10*time.Minute)), "Release guarded again event Released | Ready=False/ApplierNotFound Held=False/Releasing"},
		{"ignores a Kustomization that another trigger holds", seen(going, heldBy(other), otherLives), "Wait 1m0s | Ready=False/ApplierNotFound Held=False/NotConfigured"},
	})
	if op := Decide(seen(going)).Status.Operation; op.SourceRef != "" {
		t.Errorf("the deletion uses the source %s", op.SourceRef)
	}
	recorded := Decide(seen(going)).Status.Operation
	asRecorded := func(s *Seen) { s.Trigger.Status.Operation = recorded }
	if e := Decide(seen(going, asRecorded, noKustomization)).Event; !strings.Contains(e.Message, "2 objects") || !strings.Contains(e.Message, "deletionPolicy") {
		t.Errorf("%q lacks the number of objects or the deletionPolicy", e.Message)
	}
}

func TestOnDeleteOrphanPreventsThePrune(t *testing.T) {
	orphan := func(s *Seen) { s.Trigger.Spec.OnDelete = v1alpha1.OnDeleteOrphan }
	going := all(held, kDeleting(ours, fluxs), orphan)
	const gone = "Ready=False/ApplierNotFound Held=False/NotConfigured"
	check(t, []row{
		{"waits until Flux removes its finalizer", seen(going), "Wait | " + gone},
		{"removes the holder's finalizer after that", seen(going, kDeleting(ours)), "Orphan guarded event ApplierDeleted"},
		{"suspends again after a foreign resume", seen(going, resumedBy("flux")), "Suspend fresh | " + gone},
		{"suspends during a run", seen(going, operation("Running"), resumedWith(t1), progressing(8)), "Suspend fresh | Ready=False/ApplierNotFound Held=True/Applying | Request Settling fresh"},
		{"suspends before a run starts, because Flux would prune", seen(going, operation("Running"), resumedWith(t1)), "Suspend fresh | Ready=False/ApplierNotFound Held=True/Applying | Request Settling fresh"},
		{"suspends during a run with a frozen source", seen(going, frozenOp("Running"), frozen(true), resumedWith(t1), progressing(8)), "Suspend fresh | Ready=False/ApplierNotFound Held=True/Applying | Request Settling fresh"},
		{"waits for Flux if the trigger is being deleted too", seen(going, leavingFor(time.Minute)), "Wait | Ready=False/ApplierNotFound Held=False/Releasing"},
		{"does not resume if the hand-back takes too long", seen(going, leavingFor(10*time.Minute)), "RemoveFinalizer event ReleaseFailed"},
	})
}

func TestNoKustomizationIsHandedBackJustBeforeItsNamespaceDeletesIt(t *testing.T) {
	doomed := func(s *Seen) { s.NamespaceDeleted, s.Trigger.Spec.OnDelete = true, v1alpha1.OnDeleteOrphan }
	for _, row := range []struct {
		rule string
		seen Seen
		verb hold.Verb
	}{
		{"the trigger goes first", seen(held, doomed, deleting), hold.Wait},
		{"the GitTarget goes first", seen(held, doomed, verdict(v1alpha1.ReasonNotReferenced)), hold.Wait},
		{"then onDelete counts", seen(held, doomed, deleting, kDeleting(ours)), Orphan},
		{"the wait has the limit of a hand-back", seen(held, doomed, leavingFor(10*time.Minute)), hold.Release},
	} {
		if act := Decide(row.seen); act.Verb != row.verb {
			t.Errorf("%s: verb %q, want %q", row.rule, act.Verb, row.verb)
		}
	}
}

func TestFluxDoesNotPruneObjectsOfAnotherKustomization(t *testing.T) {
	// moved adds a copy of the Kustomization with another name, changed by the edits.
	moved := func(edits ...edit) edit {
		return func(s *Seen) {
			o := seen(func(s *Seen) { s.Kustomization.Name, s.Kustomization.UID = "moved", "moved-uid" }, all(edits...)).Kustomization
			s.Appliers = []kustomizev1.Kustomization{*s.Kustomization, *o}
		}
	}
	going := all(held, kDeleting(ours), inventory("team_a__ConfigMap", "team_b__ConfigMap"))
	prunes := "Wait again | Ready=False/ApplierNotFound Held=True/Applying | Deletion Requested"
	leaves := "Orphan guarded event ApplierDeleted"
	check(t, []row{
		{"one shared object prevents the prune", seen(going, moved(inventory("team_b__ConfigMap"))), leaves},
		{"other objects do not prevent the prune", seen(going, moved(inventory("team_c__ConfigMap"))), prunes},
		{"a Kustomization that is being deleted does not prevent the prune", seen(going, moved(inventory("team_b__ConfigMap"), kDeleting(fluxs))), prunes},
		{"a Kustomization for another cluster does not prevent the prune", seen(going, moved(inventory("team_b__ConfigMap"), func(s *Seen) { s.Kustomization.Spec.KubeConfig = &meta.KubeConfigReference{} })), prunes},
		{"the same folder prevents the prune before the first apply", seen(going, moved()), leaves},
		{"the same folder in another spelling prevents the prune", seen(going, func(s *Seen) { s.Kustomization.Spec.Path = "./apps" }, moved(func(s *Seen) { s.Kustomization.Spec.Path = "apps/" })), leaves},
		{"the same folder prevents the prune during its own first apply", seen(held, kDeleting(ours), moved(inventory("team_b__ConfigMap"))), leaves},
		{"another folder does not prevent the prune", seen(going, moved(func(s *Seen) { s.Kustomization.Spec.Path = "./other" })), prunes},
		{"waits until Flux removes its finalizer", seen(going, kDeleting(ours, fluxs), moved()), "Wait | Ready=False/ApplierNotFound Held=False/NotConfigured"},
		{"does not resume if the hand-back takes too long", seen(going, leavingFor(10*time.Minute), moved()), "RemoveFinalizer event ReleaseFailed"},
	})
	if m := Decide(seen(going, moved(inventory("team_b__ConfigMap")))).Event.Message; !strings.Contains(m, "team/app was deleted") || !strings.Contains(m, "team/moved applies 1 of them") {
		t.Errorf("%q does not name both Kustomizations", m)
	}
}

func TestAHandBackEnds(t *testing.T) {
	settling := all(held, suspended(t2), operation("Settling"))
	released := func(s *Seen) {
		s.Kustomization.Spec.Suspend, s.Kustomization.Finalizers, s.Kustomization.ManagedFields, s.Kustomization.Annotations = false, nil, nil, nil
	}
	check(t, []row{
		{"an operation ends if holdfast release has handed the Kustomization back", seen(settling, deleting, released), "Wait event ApplyFailed | Ready=False/Releasing Held=False/Releasing | Request Failed holdfast-t2 ReleaseFailed | answer r1 Failed"},
		{"an operation in flight has ten minutes", seen(settling, leavingFor(10*time.Minute-time.Second)), "Wait 5m0s | Ready=False/Releasing Held=False/Releasing | Request Settling holdfast-t2"},
		{"an operation in flight fails after ten minutes", seen(settling, leavingFor(10*time.Minute)), "Wait event ApplyFailed | Ready=False/Releasing Held=False/Releasing | Request Failed holdfast-t2 ReleaseFailed | answer r1 Failed"},
		{"a resumed operation fails after ten minutes", seen(held, operation("Running"), resumedWith(t1), leavingFor(10*time.Minute)), "Wait event ApplyFailed | Ready=False/Releasing Held=False/Releasing | Request Failed ReleaseFailed | answer r1 Failed"},
		{"the trigger adopts again if a GitTarget names it during the hand-back", seen(finalizer, owner("holdfast", "Apply"), func(s *Seen) { s.Trigger.Status.ReleasingSince = &past }), "Suspend fresh guarded | Ready=False/Suspending Held=False/Suspending"},
		{"a Kustomization that is being deleted without the holder's finalizer is ignored", seen(held, deleting, kDeleting(fluxs)), "RemoveFinalizer"},
		{"a trigger without its finalizer hands back", seen(held, verdict(v1alpha1.ReasonNotReferenced), func(s *Seen) { s.Trigger.Finalizers = nil }), "Release guarded again event Released | Ready=True/NotReferenced Held=False/Releasing"},
		{"a Kustomization that is created again is ignored", seen(finalizer, deleting, anotherUID), "RemoveFinalizer"},
	})

	s := seen(held, deleting)
	if at := Decide(s).Status.ReleasingSince; !at.Equal(&v1Now) {
		t.Errorf("releasingSince is %v at the first decision", at)
	}
	s.Trigger.Status.ReleasingSince = &past
	if at := Decide(s).Status.ReleasingSince; !at.Equal(&past) {
		t.Errorf("releasingSince changed to %v", at)
	}
	s.Trigger.DeletionTimestamp = nil
	if at := Decide(s).Status.ReleasingSince; at != nil {
		t.Errorf("releasingSince is %v after the hand-back was cancelled", at)
	}
}

var v1Now = status.Moment(now)

func TestDeniedEffects(t *testing.T) {
	denied := func(verb hold.Verb, forbidden bool, edits ...edit) hold.Action {
		return Denied(seen(edits...), hold.Action{Verb: verb}, "why not", forbidden)
	}
	twice := func(edits ...edit) hold.Action {
		s := seen(edits...)
		return Denied(s, Denied(s, hold.Action{Verb: hold.Resume}, "why not", true), "nor that", true)
	}
	const forbidden = "Ready=False/Forbidden Held="
	for _, tt := range []struct {
		name string
		act  hold.Action
		want string
	}{
		{"a suspend during an outage", denied(hold.Suspend, false, held), "Wait"},
		{"a suspend", denied(hold.Suspend, true, finalizer), "Wait | " + forbidden + "False/Suspending"},
		{"a suspend leaves the operation in flight", denied(hold.Suspend, true, held, operation("Running"), resumedWith(t1)), "Wait | " + forbidden + "True/Applying | Request Running"},
		{"the trigger's finalizer", denied(hold.AddFinalizer, true), "Wait | " + forbidden + "False/Suspending"},
		{"a fetch fails the request", denied(hold.Fetch, true, held, request("r1", c2)), "Wait | " + forbidden + "True/Suspended | answer r1 RequestFailed"},
		{"a freeze leaves the request open", denied(hold.Freeze, true, held, frozenOp("Requested")), "Wait | " + forbidden + "True/Applying | Request Requested"},
		{"a thaw leaves the operation in flight", denied(hold.Thaw, true, held, frozenOp("Settling"), frozen(true)), "Wait | " + forbidden + "True/Applying | Request Settling holdfast-t2"},
		{"a resume needs a suspend, because an earlier resume may still arrive", denied(hold.Resume, true, held, operation("Requested")), "Suspend fresh | " + applying + " | Request Settling fresh Forbidden"},
		{"a resume with a frozen source needs a suspend", denied(hold.Resume, true, held, frozenOp("Requested"), frozen(true)), "Suspend fresh | " + applying + " | Request Settling fresh Forbidden"},
		{"a resume and then the suspend withdraw the operation", twice(held, operation("Requested")), "Wait | " + atRest + " | answer r1 RequestFailed"},
		{"a resume and then the suspend restore the older operation", twice(held, finished("Failed"), operation("Requested")), "Wait | Ready=False/ApplyFailed Held=True/Suspended | Request Failed | answer r1 RequestFailed"},
		{"a resume and then the suspend thaw the source", twice(held, frozenOp("Requested"), frozen(true)), "Thaw | " + atRest + " | answer r1 RequestFailed"},
		{"a resume for a deletion leaves the operation in flight", denied(hold.Resume, true, held, kDeleting(ours), deletionOp("Requested")), "Wait | " + forbidden + "True/Applying | Deletion Requested"},
		{"a release", denied(hold.Release, true, held, deleting), "Wait | " + forbidden + "False/Releasing"},
		{"a release after ten minutes", denied(hold.Release, true, held, leavingFor(10*time.Minute)), "RemoveFinalizer event ReleaseFailed"},
		{"a release after ten minutes, during an outage", denied(hold.Release, false, held, leavingFor(10*time.Minute)), "RemoveFinalizer event ReleaseFailed"},
		{"the removal of the trigger's finalizer has no time limit", denied(hold.RemoveFinalizer, false, held, leavingFor(time.Hour)), "Wait"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := brief(tt.act); got != tt.want {
				t.Errorf("\n got %s\nwant %s", got, tt.want)
			}
		})
	}
	if m := denied(hold.Suspend, true, held).Status.Conditions[0].Message; !strings.Contains(m, "why not") || !strings.Contains(m, "holdfast-holder") {
		t.Errorf("%q does not say which permission is missing, and where it is listed", m)
	}
	orphan := func(s *Seen) { s.Trigger.Spec.OnDelete = v1alpha1.OnDeleteOrphan }
	for says, e := range map[string]edit{`"spec":{"suspend":null}`: held, `-p '{"metadata":{"finalizers":null}}'`: all(held, kDeleting(ours, fluxs), orphan)} {
		m := denied(hold.Release, true, e, leavingFor(time.Hour)).Event.Message
		if !strings.Contains(m, "kubectl -n team patch kustomization.kustomize.toolkit.fluxcd.io app") || !strings.Contains(m, says) {
			t.Errorf("%q does not say what to do: %s", m, says)
		}
	}
}

func TestAHandBackFirstRecordsAResumeThatAKilledHolderCouldNotReport(t *testing.T) {
	const by = "field manager flux (Update)"
	act := Decide(seen(held, deleting, unreportedResume(t2, by)))
	if op := act.Status.Operation; act.Verb != hold.Wait || op == nil || op.By != by || op.SuspendToken != t2 {
		t.Errorf("it decides %s", tell(act))
	}
}

func TestAHandBackNamesTheClientThatHasJustResumed(t *testing.T) {
	act := Decide(seen(held, resumedBy("flux"), deleting))
	if act.Verb != hold.GiveUp || !strings.Contains(act.Event.Message, "resumed by field manager flux") {
		t.Errorf("it decides %s, with the Event %+v", tell(act), act.Event)
	}
}
