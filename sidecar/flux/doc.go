// Package flux decides what the holder does next for one FluxTrigger.
//
// Observe returns the state of the trigger and its Kustomization. Decide chooses one rule by that state. The rules that are
// the same for every applier are in package hold. This package has the others: how a Kustomization is resumed, followed and
// judged.
//
// The hold on a Kustomization:
//
//	        adopt: suspend + held-by + token              token handled
//	free ───────────────────────────────────► Suspending ───────────────► Held ◄─────────────┐
//	  ▲                                         ▲                         │  │               │
//	  │                                         └──── resumed by another ─┘  │ request       │ verdict
//	  │                                               client: suspend again  ▼               │
//	  └──── hand back: the trigger is deleted, or no GitTarget names it    operation ────────┘
//
// The resume by another client is recorded as an External operation, unless another operation is in flight.
//
// An operation has two tokens. With T1 the holder resumes; T1 identifies the operation. With T2 it suspends again:
//
//	phase       Requested ── resume (T1) ──► Running ── suspend (T2) ──► Settling ──────────► Succeeded, Failed
//	Run         Recorded                     Resumed, Started            Suspended, Settled
//
// The holder suspends as soon as a run has started. That does not stop the run, and it prevents a second one. If another
// client changes the token or spec.suspend, the run is Disturbed, and the holder suspends again with a new T2. What happened
// meanwhile is judged at the end.
//
// Running is written only if the run does not start at once, and a quick correction of drift skips Settling too; see WithoutPassing.
//
// An operation may spare objects whose edits the branch lacks. It marks them before T1, and removes the marks before its verdict.
// It may also hand edited fields over. Give is the last step before T1, and Sweep the last one before the verdict.
//
// A local hold has the same steps. It writes a view in place of spec.suspend; holdstate.go reads and writes both. choice.go says which hold a
// Kustomization gets, and local.go and reconcile.go have the rules that only a local hold needs.
//
// At the interval, a run is due unless a drift check finds that nothing has changed; see driftcheck.go.
//
// These rules explain the order of the cases in Decide:
//
//   - The record comes before the resume. A crash may leave a record without a resume, but never a resume without a record.
//   - An operation in flight is followed to its end before anything else. Nothing is worse than a resumed Kustomization that no holder
//     watches.
//   - A handled token proves that kustomize-controller has seen the Kustomization, and not that it has applied anything. Judge compares the
//     status with the one in the record.
//   - A record is withdrawn only after a new suspend. An old resume may still be on its way to the API server, and fails then, because the
//     Kustomization has changed.
//
// docs/adr/0003-hold-rules.md has the reasons.
package flux
