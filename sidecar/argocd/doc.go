// Package argocd decides what the holder does next for one ArgoCDTrigger.
//
// Observe returns the state of the trigger and its Application. Decide chooses one rule by that state. The rules that are the same
// for every applier are in package hold. This package has the others: how an Application is kept from syncing on its own, and how
// one sync is started, followed and judged. Patch returns what an action writes to the Application.
//
// chooseHold picks one of two holds. Under a local hold, the injector drops the automated syncs, and local.go tells it when. pause.go and
// rollback.go have the ways in which a team stops the syncs of the holder.
//
// Under a stored hold, an Application is held if its automated sync is off and nothing automated is on its way any more. An automated sync can still
// start shortly after automated sync was turned off. So the holder asks for a refresh, and the hold begins when Argo CD has handled it.
//
//	             ask for a refresh                 handled
//	not held ───────────────────► Suspending ─────────────► Held ── request ──► operation ── verdict ──► Held
//
// An operation is one write: the holder sets `.operation` with the commit and its token. The application-controller copies both
// into status.operationState and works there until the sync ends:
//
//	Run     Recorded ── write ──► Asked ──► Syncing ──► Ended
//
// The write waits until Argo CD has compared the commit. That proves that the branch has the commit. It also shows whether a full
// sync is needless, or would delete all objects.
//
// Each write requires that the Application has not changed since it was read. So a write that arrives late does no harm, and the
// holder can repeat one whose answer was lost.
//
// The Sync button goes on working. The holder records the syncs of other clients when they have ended.
package argocd
