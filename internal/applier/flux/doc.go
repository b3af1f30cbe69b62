// Package flux writes to Kustomizations and GitRepositories for the holder, and for the command that hands them back. ReadCopy
// traces an ExternalArtifact, for all programs.
//
// A hold is only ever written by server-side apply, and every apply comes from one builder: what a manager leaves
// out of an apply it gives up, so a second builder that forgets a field would let it go. A GitRepository belongs to others;
// a fetch patches one annotation, and fields are applied only while it is frozen.
package flux
