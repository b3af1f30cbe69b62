package target

import (
	"iter"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Neighbour is one of the targets that share a namespace and a cluster, and so may mirror the same objects.
type Neighbour struct {
	Spec
	// Has reports whether the newest commit has a document of an object in the folder.
	Has func(object.Identity) bool
	// OnlyCharts reports whether the applier reads no document in the folder. It is asked only if Spec.Charts is set.
	OnlyCharts func() bool
}

// PlaceAmong adjusts an intent of n to the other targets that mirror its object. The intent creates no document if another target
// gets it. Its Others are the folders of the targets that have n's applier.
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
	if in.Create && n.leavesDocumentToOthers(others, in.Object) {
		in.Create, in.Foreign = false, true
	}
	for _, other := range others {
		if other.Applier == n.Applier {
			in.Others = append(in.Others, other.Folder)
		}
	}
	return in
}

// leavesDocumentToOthers reports whether another target gets the new document of an object. A target that has a document keeps
// it, and else the oldest target gets it. Two documents would make one applier fail; two appliers would prune the object when
// either document is removed.
func (n Neighbour) leavesDocumentToOthers(others []Neighbour, id object.Identity) bool {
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
