// Package artifact traces an ExternalArtifact of Flux back to the GitRepository that an ArtifactGenerator copies it from.
//
// It accepts only rules that copy folders or files of one GitRepository, and leave them in the same places relative to each other.
// Then each path of the artifact is one path of the repository, and kustomize gives the same objects in both. It names any other rule.
//
// It also explains a failed download from source-controller, in the same words for gitmirror and the holder.
//
// It reads no object and no file.
package artifact
