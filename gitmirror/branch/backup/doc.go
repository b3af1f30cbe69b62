// Package backup keeps edits that cannot be pushed in one Secret, so that they outlive gitmirror's pod and its disk.
//
// Each branch worker says which lines of its journal to keep. This package packs the lines of all workers into the Secret,
// shares the room between the GitTargets, and reports each edit that is not kept. It never reads a line, and never creates
// or deletes the Secret.
//
// The same write has the marks of all watches (marks.go). So a mark passes a waiting edit only if the Secret has that edit.
// The room that is left is for the authors of watched edits (credits.go).
package backup
