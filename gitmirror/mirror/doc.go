// Package mirror brings each change of a watched object to Git: it finds the author and gives the edit to the branch
// worker that commits it.
//
//	watch.Streams ─► capture.Consider ─► authors.Queue ─► capture.Decide ─► branch.Worker
//	   one a resource   what changed       who did it       is it an edit     one a branch
//
// It starts and stops these parts when GitTargets are created or deleted, and reports their state. At a start, it compares
// the live objects with the applied commit. gitmirror/capture decides what is an edit, and gitmirror/branch decides what becomes a commit.
package mirror
