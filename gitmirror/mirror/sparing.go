package mirror

import (
	"errors"
	"regexp"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// fullHash matches the name of a commit.
var fullHash = regexp.MustCompile(`^[0-9a-f]{40}$`)

// sighting is a commit that the applier's own source has fetched.
type sighting struct {
	commit string
	at     time.Time // when gitmirror saw that
}

// Unfetched is what is known of a branch that gitmirror cannot fetch.
type Unfetched struct {
	Err string // why it cannot

	// Commit is what the applier's own source has, if that is newer than the last fetch; else "". At is when it came.
	Commit string
	At     time.Time
}

// sawFetch records the commit of the applier's source. Only that tells of a push while gitmirror cannot fetch.
func (r *running) sawFetch(commit string) {
	// While Argo CD cannot read the repository, it may report the name of the branch.
	if last := r.memory.sighted.Load(); !fullHash.MatchString(commit) || last != nil && last.commit == commit {
		return
	}
	r.memory.sighted.Store(&sighting{commit, time.Now().UTC()})
	if r.branchState().FetchFails {
		r.mirror.news.Add(news{target: r.name})
	}
}

// Unfetched returns nil unless the fetches of a target's branch have failed for some time.
func (m *Mirror) Unfetched(name types.NamespacedName) *Unfetched {
	r := m.running(name)
	if r == nil {
		return nil
	}
	snap := r.branchState()
	if !r.branchOf(snap).Unfetchable(time.Now()) {
		return nil
	}
	u := &Unfetched{Err: snap.Err.Error()}
	if seen := r.memory.sighted.Load(); seen != nil {
		if _, unknown := r.target.Load().repo.Parent(seen.commit); unknown != nil {
			u.Commit, u.At = seen.commit, seen.at
		}
	}
	return u
}

// Includes is branch.History.Includes for the applier of a target. It reports true if pushed is "".
func (m *Mirror) Includes(name types.NamespacedName, applied, pushed string) bool {
	v, ok := m.view(name)
	return pushed == "" || ok && m.history.Includes(v, applied, pushed)
}

// Changed returns those of the objects that pushes add, change or remove for the target's applier between two commits. The
// commits of the writers do not count.
func (m *Mirror) Changed(name types.NamespacedName, writers []types.NamespacedName, from, to string, objects []object.Identity) ([]object.Identity, error) {
	v, ok := m.view(name)
	r := m.running(name)
	if !ok || r == nil || from == "" {
		return nil, errors.New("the applied commit is not known")
	}
	settings := r.target.Load().settings()
	settings.Folder = v.Folder
	return m.history.Changed(v, branch.Comparison{
		From: from, To: to, Objects: objects, Writers: writers, Arrivals: m.arrivals(writers),
		Render: func(commit string) (*render.Snapshot, error) {
			return branch.Render(v.Repository, m.planner(name).Renderer, commit, settings)
		},
	})
}

// arrivals returns the merged edits of some targets.
func (m *Mirror) arrivals(names []types.NamespacedName) (all []proposal.Arrival) {
	for _, name := range names {
		if r := m.running(name); r != nil && r.branchState().Proposal != nil {
			all = append(all, r.branchState().Proposal.Arrivals...)
		}
	}
	return all
}
