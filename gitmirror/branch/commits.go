package branch

import (
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Commits reads the commits of one target. It implements target.Git, which explains the methods.
type Commits struct {
	View     View
	Target   types.NamespacedName
	Settings TargetSettings
	Renderer *render.Renderer
	History  *History
}

// Render returns the target's folder at a commit.
func (c Commits) Render(commit string) (*render.Snapshot, error) {
	return Render(c.View.Repository, c.Renderer, commit, c.Settings)
}

// Has implements target.Git.
func (c Commits) Has(commit string) bool {
	_, err := c.View.Repository.Parent(commit)
	return err == nil
}

// Objects implements target.Git.
func (c Commits) Objects(commit string) ([]object.Identity, error) {
	s, err := c.Render(commit)
	if err != nil {
		return nil, err
	}
	return s.Identities(), nil
}

// Documents implements target.Git.
func (c Commits) Documents(commit string, ids []object.Identity) (docs core.Documents, err error) {
	s, err := c.Render(commit)
	if err == nil {
		docs, err = s.Contents(ids)
	}
	if errors.Is(err, gitstore.ErrPath) || errors.Is(err, gitstore.ErrTooLarge) {
		return nil, fmt.Errorf("%w: %w", core.ErrUnfit, err)
	}
	return docs, err
}

// Newest implements target.Git.
func (c Commits) Newest(tip, since string) (string, error) {
	return Newest(c.View.Repository, tip, since)
}

// OnlyEdits implements target.Git.
func (c Commits) OnlyEdits(from, to string) bool {
	_, only := c.History.Edited(c.View, []types.NamespacedName{c.Target}, from, to)
	return only
}

// Same implements target.Git.
func (c Commits) Same(a, b string) bool { return c.History.Same(c.View, a, b) }

// Hidden returns the changes between two commits that have no effect, because the patch of a live edit overrides their line.
// now is the folder at tip. Hidden also compares tip with the newest edit, whose patch may be newer than before.
func (c Commits) Hidden(before, tip string, now *render.Snapshot) ([]writeback.Note, error) {
	patched := slices.ContainsFunc(now.Objects, func(o *render.Object) bool { return !now.Plain(o) })
	if before == "" || !patched || c.OnlyEdits(before, tip) {
		return nil, nil
	}
	edit, err := c.Newest(tip, before)
	if err != nil {
		return nil, err
	}
	var all []writeback.Note
	for _, commit := range slices.Compact([]string{before, edit}) {
		then, err := c.Render(commit)
		if err != nil {
			return nil, err
		}
		notes, err := writeback.HiddenChanges(then, now)
		if err != nil {
			return nil, err
		}
		for _, n := range notes {
			if !slices.ContainsFunc(all, func(known writeback.Note) bool { return known.Object == n.Object && known.Field == n.Field }) {
				all = append(all, n)
			}
		}
	}
	return OfLiveEdits(c.View.Repository, tip, all)
}
