package history

import (
	"errors"

	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Origin implements target.Origins.
func (r Reader) Origin(commit string, id object.Identity) (target.Origin, error) {
	logged, errLog := r.Repository.Log(commit)
	parent, errParent := r.Repository.Parent(commit)
	snapshot, errRender := r.Render(commit)
	if err := errors.Join(errLog, errParent, errRender); err != nil {
		return target.Origin{}, err
	}
	ids := []object.Identity{id}
	before, errBefore := r.Documents(parent, ids)
	after, errAfter := snapshot.Contents(ids)
	err := errors.Join(errBefore, errAfter)
	origin := target.Origin{Made: logged.Author.When, Before: before[id], After: after[id]}
	created := snapshot.Find(id)
	if err == nil && origin.Before == nil && created != nil {
		origin.After, err = snapshot.Source(created)
	}
	return origin, err
}
