// Package ledger has one record for each edit of a GitTarget, with an id and one state. Other packages report what has happened,
// and only this package changes a state. It never reads Git or the cluster. gitmirror/apply/run decides what a run does with an edit.
//
// # The states
//
// The usual way leads down the left side. An edit skips each state in brackets that does not concern it.
//
//	Seen                                   the edit waits for its author
//	 ▼
//	[Temporary] ───────► Obsolete          a scale to 0, for example, goes on only by holdfast save --keep
//	 ▼
//	[FindingValues]                        Helm makes the object
//	 ▼
//	Waiting ─────────┬─► Refused           no change of a file gives the edit
//	 │               ├─► Obsolete          Git has its values already; also after Refused and InReview
//	 │               └─► Watched           the mode Watch commits nothing
//	 │                    ├─► WatchedUndone     by the applier
//	 ▼                    └─► WatchedReplaced   by another writer
//	[InReview] ──────┬─► NotMerged         the pull request has ended without the edit
//	 ▼               └─► Superseded        a push has set the field meanwhile
//	Committed, or ─────► Overtaken         the apply of an older commit has reset the field, until the next apply
//	NotDeployed if it starts no run
//	 ▼
//	[Upgrading] ───────► UpgradeFailed     until an upgrade of the HelmRelease succeeds
//	 ▼
//	Applied ───────────► Overridden        the applied commit has the edit, and the applier sets another value
//
//	before or after the push ─► Undone     by holdfast undo
//	once on the branch ───────► Reverted   by a push
//	once on the branch ───────► Dropped    by a force push
//
// # The files
//
//	edit.go, ledger.go     the record; Accept and NoteOutcome lead from Seen to the push
//	resets.go              writes that the watch reports: Seen, Overtaken, Overridden
//	committed.go           what pull requests, the branch's history, applies and upgrades mean for a pushed edit
//	review.go, values.go   which fields and Helm values a pull request still has: Superseded
//	digests.go             against which values the fields of such an edit, or of one that cannot be pushed, are kept
//	yielded.go             which unpushed edits end because the API server rejects them beside a push
//	undo.go, restored.go   Undone
//	refused.go             Refused, and when that ends
//	stays.go, stayends.go  the refused edits that applies keep, and when that ends
//	stayimages.go          the images whose next value ends such an edit
//	staycommits.go         what the commits of the branch mean for those edits
//	stayclaims.go          which of them are known to be kept in another cluster
//	shortstays.go          the edits for which an applier's write is delayed, and that it then keeps
//	parts.go               which parts of a change count as one field
//	heldback.go            the refused edits that holdfast save --force can commit
//	heldbackagain.go       an edit that builds on such an edit
//	debugging.go           the sessions of holdfast debug, and the undo of their edits
//	temporary.go           Temporary, and when that ends
//	watched.go             the three states of the mode Watch
//	companions.go          edits that need no commit, because they share a Helm value with another edit
//	moved.go               the records that follow an app to another branch or folder
//	owed.go                whether a run has yet to deal with an edit
//	undeployed.go          these edits, as the input of gitmirror/apply/run
//	views.go               the lists of the GitTarget's status
//
// # Adding a state
//
//  1. Name it in api/v1alpha1/editstate_types.go.
//  2. Give it a row in All of internal/status/editstate, and run make generate. Its Stage there decides whether the edit counts
//     as unpushed, taken back or finished.
//  3. Enter it. For an edit without a commit, call setState. For a pushed edit, updatePushedState would overwrite that, so set
//     Record.fixedState or add a case to updatePushedState.
//  4. If it must outlive a restart, list it in views.go and load it in Open. If the next run must deal with it, add it to
//     markOwedToRun, to Record.undeployed, and to judge in gitmirror/apply/run. If it needs an Event, queue that in setState,
//     and word it in tellNews of gitmirror/target.
//  5. Search for the constant of the most similar state, because the compiler finds no missing case. Most checks for single states
//     are here, in gitmirror/target, gitmirror/apply/run, gitmirror/undo and cli/why. Others are elsewhere in gitmirror and cli,
//     in sidecar/argocd and in sidecar/statuspage.
//  6. Add a row to gitmirror/mirror/restart_test.go, which fails until each state has one.
package ledger
