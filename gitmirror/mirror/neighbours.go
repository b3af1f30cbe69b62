package mirror

import (
	"context"

	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// amongNeighbours returns the intent of an edit with what follows from the other targets that mirror its object, in the same cluster.
func (r *running) amongNeighbours(t *setup, edit ledger.Edit) writeback.Intent {
	var neighbours []target.Neighbour
	for _, other := range r.mirror.all() {
		if theirs := other.target.Load(); r.mayLeaveTo(other) && theirs.Mirrors(edit.Intent) {
			neighbours = append(neighbours, other.asNeighbour(theirs))
		}
	}
	in, notice := r.asNeighbour(t).PlaceAmong(neighbours, edit.Intent)
	if notice != nil {
		r.notify(r.ctx, []target.Notice{*notice})
	}
	return in
}

// mayLeaveTo reports whether another target can take an edit in this one's place. A target that only watches would lose it.
func (r *running) mayLeaveTo(other *running) bool {
	loses := other.watches() && !r.watches()
	return other.cluster.UID == r.cluster.UID && !loses
}

func (r *running) asNeighbour(t *setup) target.Neighbour {
	return target.Neighbour{
		Spec: t.Spec,
		Has: func(id object.Identity) bool {
			docs, err := r.commits(t).Documents(r.firstHead(), []object.Identity{id})
			return err == nil && len(docs) > 0
		},
		OnlyCharts: func() bool {
			folder, err := r.commits(t).Render(r.firstHead())
			return err == nil && folder.OnlyCharts()
		},
		Role: func(namespace string) binding.Role { return r.roleIn(t, namespace) },
	}
}

// firstHead returns the newest commit. Just after the start, it waits for the first fetch. It returns "" if that fails or takes long.
func (r *running) firstHead() string {
	ctx, cancel := context.WithTimeout(r.ctx, handOver)
	defer cancel()
	_ = await(ctx, func() bool { // the caller then knows no document
		snap := r.branchState()
		return snap.TipKnown || snap.Err != nil
	})
	return r.branchState().Head()
}

// folderRoles is what the roles of an applier follow from. A new target can have hundreds of objects without a file, and renders
// its folder once for all of them.
type folderRoles struct {
	key      string // the commit, and how it was rendered
	objects  []object.Identity
	hasChart bool
}

// roleIn returns what the applier does in a namespace, by the newest commit.
func (r *running) roleIn(t *setup, namespace string) binding.Role {
	head := r.firstHead()
	key := head + " " + t.Folder + " " + t.Reading.Key()
	known := r.roles.Load()
	if known == nil || known.key != key {
		folder, err := r.commits(t).Render(head)
		if err != nil {
			return binding.Absent
		}
		known = &folderRoles{key: key, hasChart: len(folder.Releases) > 0}
		for _, o := range folder.Objects {
			if o.PassesThrough(folder.Folder) {
				known.objects = append(known.objects, o.Identity)
			}
		}
		r.roles.Store(known)
	}
	return target.RoleIn(namespace, known.objects, known.hasChart)
}
