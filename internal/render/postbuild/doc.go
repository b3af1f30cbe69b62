// Package postbuild undoes what spec.postBuild of a Flux Kustomization does. It puts variables back into the values of a
// live edit, and escapes what Flux would take for a variable. Those are guesses. Flux's own parser then reads the
// edited document, with a marker for each variable, and a check refuses a marker in a new place.
//
// It learns the values of variables from live objects, and never reads a Secret.
package postbuild
