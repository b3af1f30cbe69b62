// Package postbuild undoes what spec.postBuild of a Flux Kustomization does. It puts variables back into the values of a
// live edit, and escapes what Flux would take for a variable.
//
// It learns the values of variables from live objects, and never reads a Secret.
package postbuild
