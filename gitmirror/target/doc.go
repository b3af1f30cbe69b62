// Package target is the core of one GitTarget. It decides what becomes of each change, from the watch to the branch worker, and
// which state an edit is in until Git has it.
//
//	watch ─► Changed ─► (author) ─► Attributed ─► (branch worker) ─► Handed
//
// edit.go has this way, and comparison.go that of the edits from before the start. refused.go has the states of an edit that Git does
// not get, and capture.Fate those of an edit that an apply has undone. helm.go has the further step for an object that Helm
// makes. words.go says all of them to the user.
//
// Step folds one event into the State and returns the Effects. Package mirror is the shell. This package never reads Git or the
// cluster, and never decides what becomes a commit. Of its state, only a Status outlives the process.
package target
