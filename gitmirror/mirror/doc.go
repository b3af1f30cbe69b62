// Package mirror starts, connects and stops the parts that bring each change of a watched object to Git.
//
//	watch.Streams ─► audit.Joiner ─► target.State ─► branch.Worker
//	 one a resource    who did it      is it an edit    one a branch
//
// It is the shell of gitmirror/target. One goroutine owns the state of each GitTarget and steps that core (running.go). The other
// goroutines send it events, read Git and the cluster for it, and perform the effects that may block. Work that recurs for
// all GitTargets goes through concurrent.go, so that one GitTarget with many Events or a slow build delays no other.
//
// The package never decides what is an edit or which state an edit is in, and gitmirror/branch decides what becomes a commit.
package mirror
