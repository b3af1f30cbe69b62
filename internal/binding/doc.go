// Package binding decides whether a GitTarget allows a trigger to act, and what a WatchRule may mirror. Its type Settings
// tells each program what the runs of a trigger do with edits.
//
// A trigger holds an applier so that live edits reach Git before an apply overwrites them. That works only if a
// GitTarget that names the trigger writes what the applier applies: the same repository, branch and folder, for
// the same cluster. The holder checks this before it touches an applier, and gitmirror checks it before it reports
// a trigger as ready. Neither reads the conditions of the GitTarget, because then the two programs could wait for each
// other.
package binding
