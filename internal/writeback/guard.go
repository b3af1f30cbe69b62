package writeback

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/render"
)

// PruneGuard is the state of an applier that refuses to prune all its objects. One new file ends that refusal.
type PruneGuard int

const (
	// GuardOff: the applier does not prune, may prune all, or has no objects.
	GuardOff PruneGuard = iota

	// GuardOn: the applier would refuse a folder without manifests.
	GuardOn

	// GuardTripped: it has refused the last commit.
	GuardTripped
)

var errLiftsGuard = Unsafe.In("", "Git has no manifests for the Application, so with this file alone a sync would delete all its other objects; "+
	"correct Git first, and then edit the object again")

// liftsGuard reports whether a new file would make the applier prune all other objects.
func (p *plan) liftsGuard() bool {
	return p.Guard == GuardTripped || p.Guard == GuardOn && len(p.now.Omitted) == 0 &&
		!slices.ContainsFunc(p.now.Objects, func(o *render.Object) bool { return !o.Source.Hook })
}
