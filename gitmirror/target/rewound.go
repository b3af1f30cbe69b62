package target

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// The last process has dealt with each change before its bookmarks. If the comparison finds such a change, it has come back, as by a
// restore of etcd while gitmirror did not run. Example: alice has set the image v2, bob has pushed v3, and the restore brings v2 with
// her field manager.

// clocksDifferBy is how far the clock of an API server may be behind that of gitmirror.
const clocksDifferBy = 5 * time.Minute

// settled is the bookmark of a watch that could not resume. The zero value settles nothing.
type settled struct {
	version string
	at      time.Time
}

// withoutRewound leaves out the found changes that are older than the bookmark of their watch, and names their object in an Event.
func (s *State) withoutRewound(f Found, changes []object.Change) []object.Change {
	id := f.Intent.Object
	res, _ := s.spec.resourceOf(id)
	mark := s.positionOf(res).settled
	if mark.version == "" || f.Existing || slices.ContainsFunc(s.Ledger.Of(id), mayDifferFromGit) {
		return changes
	}
	rest := slices.DeleteFunc(slices.Clone(changes), func(c object.Change) bool { return mark.covers(f, c) })
	if len(rest) < len(changes) {
		s.tell(notice(id, v1alpha1.ReasonClusterRewound, "%s differs from Git by changes that are older than gitmirror's last watch, as after a "+
			"restore of etcd, so they are not committed. Run holdfast apply, and make each edit again that Git lacks", id))
	}
	return rest
}

// mayDifferFromGit reports whether an edit is settled although the branch lacks it, so that the comparison finds it again.
func mayDifferFromGit(r *ledger.Record) bool {
	return r.Unpushed() || slices.Contains([]v1alpha1.EditState{v1alpha1.EditRefused, v1alpha1.EditInReview, v1alpha1.EditTemporary}, r.State)
}

// covers reports whether a change is known to be older than the bookmark. A restore can raise all versions, so the times count too.
func (m settled) covers(f Found, c object.Change) bool {
	if order, err := resourceversion.CompareResourceVersion(f.Object.GetResourceVersion(), m.version); err == nil && order <= 0 {
		return true
	}
	return capture.SetBefore(f.Object, c, m.at.Add(-clocksDifferBy))
}

// mayBeRestored reports whether one of the found changes has no time that proves it newer than the bookmark of its watch. A scale and a
// removal never have one. The doubt is only for other clusters, because a restore of gitmirror's own takes its records back too.
func (s *State) mayBeRestored(f Found, changes []object.Change) bool {
	res, _ := s.spec.resourceOf(f.Intent.Object)
	mark := s.positionOf(res).settled
	if !s.spec.IsRemote || mark.version == "" || f.Existing {
		return false
	}
	var known object.Paths
	for _, r := range s.Ledger.Of(f.Intent.Object) {
		if edit, _ := r.OwedToRun(); mayDifferFromGit(r) {
			known = slices.Concat(known, object.PathsOf(edit.Fields), object.ChangedPaths(edit.Changes))
		}
	}
	return slices.ContainsFunc(changes, func(c object.Change) bool {
		return !known.Overlaps(c.Path) && !capture.SetAfter(f.Object, c.Path, mark.at.Add(-clocksDifferBy))
	})
}
