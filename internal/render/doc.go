// Package render says what an applier makes of a commit: a Snapshot has the objects by their live identity, and the origin
// of each.
//
// It follows the references of kustomizations itself, and leaves all else to kustomize. A folder without transformations
// needs no build. If objects keep their names and copy nothing from each other, only the objects that a caller asks for are
// built. Otherwise the whole folder is. Builds are cached by their inputs.
//
// What is planned or applied comes from Renderer.Whole, for which kustomize reads the files as the repository has them.
//
// With a Keyring, the Secrets of SOPS files have masks for their values (secrets.go), also those of KSOPS (ksops.go).
//
// It reads no cluster, disk or URL, and runs no chart or plugin. Remotes gives it the remote bases, whose files are read-only
// paths of the snapshot. What it leaves out is a Problem of the snapshot. For the charts of an Application, it finds the
// values and the settings, and internal/helm/values runs them.
package render
