package branch

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/repourl"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Bounds of the folders that one branch worker keeps open. An object takes about 1 KiB.
const (
	maxOpenFolders = 100
	maxOpenObjects = 50_000
	openFor        = 10 * time.Minute // after the last plan
)

// folderKey says for which plans a folder is open.
type folderKey struct {
	folder   string
	settings string // render.Settings.Key
	since    bool   // it is the folder as it was when edits were made
}

// openFolder is a rendered folder, with the tree that it reads.
type openFolder struct {
	*writeback.Folder
	key  folderKey
	tree *gitstore.Tree
	used time.Time
}

// openFolders are the folders of recent plans. The one that was used longest ago comes first.
type openFolders []openFolder

// plan plans intents of a write on the folder now. since is as for Planner.Plan.
func (p *performer) plan(w Write, now, since *gitstore.Tree, intents []writeback.Intent) (writeback.Result, error) {
	key := folderKey{folder: w.Folder, settings: w.Reading.Key()}
	folder, err := p.open(key, w, now)
	if err != nil {
		return writeback.Result{}, err
	}
	var then *writeback.Folder
	if since != nil {
		key.since = true
		if then, err = p.open(key, w, since); err != nil {
			return writeback.Result{}, err
		}
	}
	w.Reading.Repository, _ = repourl.Key(p.repo.URL())
	result, err := folder.Plan(w.Reading, then, intents)
	if err == nil && slices.ContainsFunc(result.Refused, mayBeOfOldBase) {
		err = folder.CheckRemotes(w.Made)
	}
	return result, err
}

// mayBeOfOldBase reports whether a newer version of a remote base could avert a refusal. A refusal is final, so it counts only for
// bases that were fetched after the edit.
func mayBeOfOldBase(r writeback.Refusal) bool {
	return r.Code == render.Remote || r.Code == writeback.NoDocument
}

// open returns the folder of a write at the commit of a tree. It carries the folder of an earlier plan on if it can.
func (p *performer) open(key folderKey, w Write, tree *gitstore.Tree) (*writeback.Folder, error) {
	f, found := p.folders.take(key)
	if !found || !f.moveTo(tree) {
		folder, err := p.planner.Open(w.Folder, w.Reading.Settings, tree)
		if err != nil {
			return nil, err
		}
		f = openFolder{Folder: folder, key: key, tree: tree}
	}
	f.used = p.now()
	p.folders.add(f)
	return f.Folder, nil
}

// moveTo reports whether f could follow to the commit of a tree. If the store has an error, a new folder meets it too.
func (f openFolder) moveTo(tree *gitstore.Tree) bool {
	differences, err := f.tree.MoveTo(tree)
	return err == nil && f.Follow(differences)
}

// take removes the folder of a key and returns it.
func (all *openFolders) take(key folderKey) (openFolder, bool) {
	i := slices.IndexFunc(*all, func(f openFolder) bool { return f.key == key })
	if i < 0 {
		return openFolder{}, false
	}
	f := (*all)[i]
	*all = slices.Delete(*all, i, i+1)
	return f, true
}

// add keeps a folder, and closes the oldest ones that exceed the bounds. The two folders of one plan always stay.
func (all *openFolders) add(f openFolder) {
	*all = append(*all, f)
	objects := 0
	for _, open := range *all {
		objects += open.Size()
	}
	for len(*all) > maxOpenFolders || len(*all) > 2 && objects > maxOpenObjects {
		objects -= (*all)[0].Size()
		*all = slices.Delete(*all, 0, 1)
	}
}

// closeIdle frees the memory of the folders without recent edits.
func (all *openFolders) closeIdle(now time.Time) {
	*all = slices.DeleteFunc(*all, func(f openFolder) bool { return now.Sub(f.used) > openFor })
}
