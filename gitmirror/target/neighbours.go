package target

import (
	"iter"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Neighbour is a target among those of its namespace and cluster.
type Neighbour struct {
	Spec
	// Has reports whether the newest commit has a document of an object in the folder.
	Has func(object.Identity) bool
	// OnlyCharts reports whether the applier reads no document in the folder. It is asked only if Spec.Charts is set.
	OnlyCharts func() bool
}

// PlaceAmong returns an intent of n with what follows from the others. It names the folders of those that write another part of what
// the same applier applies.
func (n Neighbour) PlaceAmong(neighbours iter.Seq[Neighbour], in writeback.Intent) writeback.Intent {
	if n.Applier.Name == "" {
		return in
	}
	var others []Neighbour
	for other := range neighbours {
		if other.Applier.Name != "" && other.Mirrors(in) {
			others = append(others, other)
		}
	}
	if in.Create && n.yields(others, in.Object) {
		in.Create, in.Foreign = false, true
	}
	for _, other := range others {
		if other.Applier == n.Applier {
			in.Others = append(in.Others, other.Folder)
		}
	}
	return in
}

// yields reports whether a new document of an object belongs to another target. Two appliers would apply two documents, and prune the
// object when one of them is removed. One applier would fail. A target that has a document keeps it, and else the oldest one gets it.
func (n Neighbour) yields(others []Neighbour, id object.Identity) bool {
	others = slices.DeleteFunc(slices.Clone(others), Neighbour.takesNoDocument)
	if len(others) == 0 || n.Has(id) { // its deletion may still be on the way
		return false
	}
	isOlder := func(other Neighbour) bool {
		return other.Created.Before(n.Created) || other.Created.Equal(n.Created) && other.Name.Name < n.Name.Name
	}
	return n.takesNoDocument() || slices.ContainsFunc(others, isOlder) ||
		slices.ContainsFunc(others, func(other Neighbour) bool { return other.Has(id) })
}

func (n Neighbour) takesNoDocument() bool { return n.Charts && n.OnlyCharts() }
