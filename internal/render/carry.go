package render

import (
	"path"
	"slices"
	"strings"
	"time"
)

// maxCarried is how many changes Follow takes. With more, a new snapshot is faster.
const maxCarried = 200

// Difference is one place in which two commits differ.
type Difference struct {
	Path string // from the repository's root
	// Hash is that of the new content, if both commits have a regular file at Path. It is empty in all other cases, such as a
	// file or a whole folder that was added or removed.
	Hash string
}

// Carried is a snapshot that can follow its Tree from commit to commit.
type Carried struct {
	*Snapshot
	rendered []buildState // of each of Objects, as Render has left it
	complete bool         // each input could be read, and none is in the snapshot of a parent
}

// buildState is what a later build changes in an Object.
type buildState struct {
	problem *Problem
	built   []byte
}

// Carry is Render for a Tree that will move on to other commits. The snapshot changes the lists that the Tree returns.
func (r *Renderer) Carry(folder string, settings Settings, t Tree) (*Carried, error) {
	s, err := r.Render(folder, settings, t)
	if err != nil {
		return nil, err
	}
	c := &Carried{Snapshot: s, rendered: make([]buildState, len(s.Objects)), complete: settings.Parent == nil}
	for i, o := range s.Objects {
		c.rendered[i] = buildState{o.Problem, o.built}
	}
	for _, input := range s.inputs {
		c.complete = c.complete && input.digest != ""
	}
	return c, nil
}

// Size returns how many files or objects the snapshot knows, whichever is more.
func (c *Carried) Size() int { return max(len(c.files), len(c.Objects)) }

// Follow makes the snapshot that of the commit to which its Tree has moved, and reports whether it could. differences are all
// those of the repository. It can if each difference is outside of what the snapshot has looked at, or is in a manifest that
// keeps its objects. If it reports false, the snapshot must not be used again.
//
// Earlier answers of the snapshot do not count any more, and neither do the snapshots that With has returned.
func (c *Carried) Follow(differences []Difference) bool {
	if c.err != nil || !c.complete || len(differences) > maxCarried || c.CheckRemotes(time.Time{}) != nil {
		return false
	}
	for _, d := range differences {
		if !c.follow(d) {
			return false
		}
	}
	for i, o := range c.Objects {
		o.Problem, o.built = c.rendered[i].problem, c.rendered[i].built
	}
	c.split.file, c.split.chunks, c.unapplied = "", nil, nil
	return true
}

func (c *Carried) follow(d Difference) bool {
	if d.Hash == "" {
		return !c.hasListed(d.Path)
	}
	if _, known := c.files[d.Path]; !known {
		return true
	}
	if !c.onlyManifest(d.Path) {
		return false
	}
	before := c.inputs[d.Path]
	c.setHash(d.Path, d.Hash)
	after := c.input(d.Path, asManifest)
	return before.err == nil && after.err == nil && before.skipped == after.skipped && before.sealed == after.sealed &&
		slices.Equal(before.documents, after.documents)
}

// hasListed reports whether the snapshot has looked for files at a path, below it, or in a folder around it.
func (c *Carried) hasListed(at string) bool {
	for listed := range c.listed {
		if Within(listed, at) || Within(at, listed) {
			return true
		}
	}
	return false
}

// onlyManifest reports whether Render has taken nothing from a file but the list of its documents. Kustomizations and files
// such as .sourceignore and .argocd-source.yaml are read by their names, also where they count as manifests.
func (c *Carried) onlyManifest(file string) bool {
	return c.Reads(file) && !c.shaping[file] && !c.connected && !IsKustomization(file) && !strings.HasPrefix(path.Base(file), ".")
}

// setHash notes the new content of a regular file.
func (c *Carried) setHash(file, hash string) {
	c.files[file] = File{Path: file, Hash: hash}
	for at, files := range c.listed {
		if !Within(at, file) {
			continue
		}
		for i := range files {
			if files[i].Path == file {
				files[i].Hash = hash
			}
		}
	}
}
