// Package undo plans what holdfast undo changes: the commit that reverts an edit, and the old values that the command writes back.
//
// The package only reads. gitmirror/apply/run decides on the run that follows an undo, a revert or a closed pull request.
package undo
