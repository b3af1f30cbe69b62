package writeback

import (
	"time"

	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Folder is the rendered folder of a GitTarget. It can follow its Tree from commit to commit, so that a plan costs what it
// changes and not what the folder has. It is for one goroutine.
type Folder struct {
	carried *render.Carried
	view    view
}

// Open renders a folder, "." for the repository's root. It fails as Render does.
func (pl Planner) Open(folder string, settings render.Settings, t render.Tree) (*Folder, error) {
	carried, err := pl.Carry(folder, settings, t)
	if err != nil {
		return nil, err
	}
	return &Folder{carried: carried, view: view{now: carried.Snapshot}}, nil
}

// Follow takes the differences by which the Tree has moved, and reports whether the Folder is that of the new commit now. If it
// is not, the caller must open another one. Call it before each plan but the first, also if there is no difference.
func (f *Folder) Follow(differences []render.Difference) bool { return f.carried.Follow(differences) }

// Size returns how many files or objects the Folder knows, whichever is more.
func (f *Folder) Size() int { return f.carried.Size() }

// CheckRemotes is that of the snapshot.
func (f *Folder) CheckRemotes(notBefore time.Time) error { return f.carried.CheckRemotes(notBefore) }

// indexed returns a view with the indexes that each edit needs. They have only names, which Follow never changes.
func (f *Folder) indexed() view {
	f.view.indexSources()
	f.view.indexRenamed()
	return f.view
}
