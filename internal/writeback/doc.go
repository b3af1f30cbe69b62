// Package writeback turns live edits into the files of one commit.
//
// It asks a render.Snapshot where an object comes from. Writers then propose a change of the line that decides: in images,
// replicas, a patch, a generator or the document. If that line is outside the GitTarget's folder, they add a patch.
//
// A proposal is a guess. One check renders it, and accepts it only if each edit comes out and no other object changes.
// All edits of a commit are tried together; only one that fails is tried alone, in other ways, and is then refused.
// The applier applies an edit with its own rights. So its readers must find the edited object and no other, and an edit
// may write no key that steers it.
//
// A Secret has one writer, which changes keys in its SOPS file (secrets.go). All other writers refuse an encrypted file.
//
// It reads no cluster, repository or clock, and writes nothing outside the folder.
package writeback
