package mirror

import (
	"regexp"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
)

// fullHash matches the name of a commit.
var fullHash = regexp.MustCompile(`^[0-9a-f]{40}$`)

// sighting is a commit that the applier's own source has fetched.
type sighting struct {
	commit string
	at     time.Time // when gitmirror saw that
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
func (m *Mirror) Unfetched(name types.NamespacedName) *apply.Unfetched {
	r := m.running(name)
	if r == nil {
		return nil
	}
	snap := r.branchState()
	if snap.FetchFails && snap.TipKnown && snap.Targets[name].Busy { // no plan does that for the edits whose fields a run keeps
		r.logUnlessEnded(r.ctx, r.learnSecrets(), "cannot find the secrets that the paths of waiting edits may have")
	}
	if !r.branchOf(snap).Unfetchable(time.Now()) {
		return nil
	}
	u := &apply.Unfetched{Err: snap.Err.Error()}
	if seen := r.memory.sighted.Load(); seen != nil && !r.commits(r.target.Load()).Has(seen.commit) {
		u.Commit, u.At = seen.commit, seen.at
	}
	return u
}
