// Package editable decides what a GitTarget says in advance about the releases, objects and files whose edits would not reach Git.
//
// A Book says which release is due for a render, and keeps what the renders have found. A release is due when it is new, when
// its objects were deployed again or its files have changed, and after a pause if its chart could not be had. compare.go judges a
// render by the rule of the search for values, and folder.go judges a snapshot.
//
// It renders nothing itself: gitmirror/mirror does that in the background, with gitmirror/helm. No finding has a value of an object.
package editable
