// Package target is the core of one GitTarget. It decides which changes are edits, takes them from the watch to the branch worker,
// and tells the user what becomes of them. gitmirror/ledger has their records.
//
// Step applies one event to the State and returns the Effects, which gitmirror/mirror performs. A step never reads Git or the
// cluster, and never decides what becomes a commit. One edit causes these events:
//
//	watch ─► Changed ─► (wait for the author) ─► Attributed ─► Submitted ─► (commit and push) ─► BranchReported
//
// The files answer these questions:
//
//	edit.go, records.go                    Is this change an edit?
//	cascade.go                             Has the applier taken this deleted object with it?
//	helm.go                                When are the Helm values of an edit searched?
//	resume.go, versions.go                 Where does a watch resume, and in which API version?
//	comparison.go, search.go, removed.go   Which edits were made while no watch ran?
//	existing.go                            What becomes of changes from before the hold?
//	temporary.go, permanent.go             Which edits are temporary, and how does their author make one permanent?
//	heldback.go, force.go                  What speaks against a commit, and how does holdfast save --force make one all the same?
//	debugging.go                           Is the author of this edit debugging, and when does that end?
//	stray.go                               Has an editor created this object, so that it may get a file?
//	restore.go                             Is this write from holdfast undo?
//	undone.go, undeployed.go               What has an apply reset, and which edits must the next run know of?
//	yielded.go                             Which unpushed edits end because the API server rejects them beside a push?
//	delay.go, allowance.go                 Would this write of an applier undo a fresh edit, and may it be delayed?
//	skipmarks.go                           When does a mark go that makes Flux skip an object?
//	neighbours.go                          Which of several GitTargets gets a new object?
//	moved.go, movedstays.go                Which GitTarget gets the edits that wait or stay after the applier has moved?
//	report.go, words.go, pullrequest.go    What do the status and the Events say?
package target
