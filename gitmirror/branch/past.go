package branch

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// RenamedBy looks at so many commits, and renders so many of them.
const (
	maxPastCommits = 500
	maxPastRenders = 10
)

// Says reports for each edit whether a commit has its changes, with or without the values that the applier sets.
func Says(repo Repository, r *render.Renderer, commit string, t TargetSettings, edits []writeback.Intent) ([]bool, error) {
	has := make([]bool, len(edits))
	for pass, settings := range []render.Settings{t.Reading.Settings, t.Reading.Settings.WithoutValues()} {
		t.Reading.Settings = settings
		s, err := Render(repo, r, commit, t)
		if err != nil {
			return has, err
		}
		says, err := writeback.Says(s, t.Reading.Schemas, edits)
		for i := range has {
			has[i] = has[i] || says[i] && (pass == 0 || !slices.ContainsFunc(edits[i].Changes, removesMark))
		}
		if err != nil || !slices.Contains(has, false) {
			return has, err
		}
	}
	return has, nil
}

// removesMark reports whether a change removes labels or annotations. No commit stands for the removal of those that the
// applier adds, as by kubectl replace, so the applier overrides no edit when it adds them again.
func removesMark(c object.Change) bool {
	return c.Remove && slices.ContainsFunc(c.Path, func(s object.Step) bool { return s.Key == "labels" || s.Key == "annotations" })
}

// Includes reports whether the applier got all of the commit pushed when it applied the commit applied. A commit that is not
// fetched is newer than all that are.
func (h *History) Includes(v View, applied, pushed string) bool {
	switch {
	case applied == "":
		return false
	case h.Same(v, applied, pushed):
		return true
	}
	if _, unknown := v.Repository.Parent(applied); unknown != nil {
		return true
	}
	found := false
	err := v.Repository.Walk(applied, "", func(hash, _ string) bool {
		found = hash == pushed
		return !found
	})
	return found && err == nil
}

// RenamedBy returns the newest commit up to tip whose first parent gives an object with exactly this name, or "".
func (h *History) RenamedBy(v View, tip string, id object.Identity, rendered func(commit string) (*render.Snapshot, error)) string {
	commit, renders := tip, 0
	for range maxPastCommits {
		parent, err := v.Repository.Parent(commit)
		if err != nil || parent == "" || renders == maxPastRenders {
			break
		}
		if !h.Same(v, parent, commit) {
			renders++
			s, err := rendered(parent)
			if err != nil {
				break
			}
			if o := s.Find(id); o != nil && o.Name == id.Name {
				return commit
			}
		}
		commit = parent
	}
	return ""
}
