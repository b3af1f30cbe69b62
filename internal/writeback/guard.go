package writeback

import (
	"errors"
	"path"
	"slices"
	"strings"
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

const errLiftsGuard = refusal("Git has no manifests for the Application, so with this file alone a sync would delete all its other objects; " +
	"correct Git first, and then edit the object again")

// liftsGuard reports whether a new file would make the applier prune all other objects.
func (p *plan) liftsGuard() bool {
	return p.guard == GuardTripped || p.guard == GuardOn && !p.hasManifests()
}

// hasManifests reports whether the folder may give an object that is no hook.
func (p *plan) hasManifests() bool {
	for _, places := range p.places {
		if slices.ContainsFunc(places, func(at place) bool { return !at.Hook && !errors.Is(at.obstacle, errNotApplied) }) {
			return true
		}
	}
	for _, k := range p.kustomize.in {
		if len(k.generates) > 0 || slices.ContainsFunc(k.resources, func(r string) bool { return strings.Contains(r, "://") }) {
			return true
		}
	}
	for file := range p.files {
		if path.Ext(file) == ".jsonnet" {
			return true
		}
	}
	return false
}
