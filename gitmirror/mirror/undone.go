package mirror

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// fetchedWithin is how long after its apply a commit may still be missing from the store.
const fetchedWithin = 30 * time.Second

// Undone returns the edits of a target that applies have undone. applied is the commit that was applied last, or empty
// during an operation. ended is when that was.
func (m *Mirror) Undone(name types.NamespacedName, applied string, ended time.Time) []capture.Undone {
	state, ok := m.State(name)
	m.mu.Lock()
	r := m.targets[name]
	if !ok || r == nil {
		m.mu.Unlock()
		return nil
	}
	t := r.target.Load()
	repo := m.repos[repoKey{t.Provider, t.URL}]
	m.mu.Unlock()

	if applied != "" && applied != state.Tip && time.Since(ended) < fetchedWithin && repo.Walk(applied, "", func(string, string) bool { return false }) != nil {
		applied = "" // it is newer than the last fetch, so the tip is out of date too
	}
	r.editsLock.Lock()
	undone := r.edits.Judge(capture.Branch{Applied: applied, Ended: ended.Unix(), Tip: state.Tip, InHand: state.Busy}, func(commit string, edits []writeback.Intent) []bool {
		says, err := m.says(repo, commit, t.settings(), edits)
		if err != nil {
			m.opts.Log.Error(err, "cannot find out whether a commit has the edits that were undone", "target", name, "commit", commit)
		}
		return says
	})
	r.editsLock.Unlock()
	var overridden []string
	for _, u := range undone {
		if u.Fate == capture.Overridden {
			overridden = append(overridden, u.Object.String()+" ("+u.Field+")")
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.Equal(overridden, r.overridden) {
		r.overridden = overridden
		m.news.add(&name)
	}
	return undone
}
