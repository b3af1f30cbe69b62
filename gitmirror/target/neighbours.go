package target

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Neighbour is one of the targets of a cluster, which may mirror the same objects.
type Neighbour struct {
	Spec
	// Has reports whether the newest commit has a document of an object in the folder.
	Has func(object.Identity) bool
	// OnlyCharts reports whether the applier reads no document in the folder. It is asked only if Spec.Charts is set.
	OnlyCharts func() bool
	// Role returns what the applier does in a namespace.
	Role func(namespace string) binding.Role
}

// Owner says which target gets the document of a new object.
type Owner int

// Values of Owner.
const (
	ThisOwner Owner = iota
	OtherOwner
	NoOwner
)

// PlaceAmong adjusts an intent of n to the other targets that mirror its object. The intent creates no document unless n owns the
// object. Its Others are the folders of the targets that have n's applier. The Notice is nil unless a new object has no owner.
func (n Neighbour) PlaceAmong(neighbours []Neighbour, in writeback.Intent) (writeback.Intent, *Notice) {
	for _, other := range n.rivals(neighbours, in) {
		if other.Applier == n.Applier && other.Name.Namespace == n.Name.Namespace {
			in.Others = append(in.Others, other.Folder)
		}
	}
	owner := n.OwnerAmong(neighbours, in)
	if owner != ThisOwner {
		in.Create, in.Foreign = false, true
	}
	if owner != NoOwner || !in.Made {
		return in, nil
	}
	return in, new(notice(in.Object, v1alpha1.ReasonEditRefused,
		"%s gets no file, because no single held applier runs the workloads of its namespace; add it in Git, to the folder that should have it", in.Object))
}

// rivals returns the neighbours that mirror the object of an intent for an applier. It leaves out those that their applier has left.
func (n Neighbour) rivals(neighbours []Neighbour, in writeback.Intent) (rivals []Neighbour) {
	for _, other := range neighbours {
		if n.Applier.Name != "" && other.Applier.Name != "" && other.Name != n.Name && !other.Left && other.Mirrors(in) {
			rivals = append(rivals, other)
		}
	}
	return rivals
}

// OwnerAmong returns which target gets the document that an intent would create. Two documents would make one applier fail, and two
// appliers would prune the object when either document is removed.
//
// A target that has a document keeps it. Otherwise the applier with the greatest role in the object's namespace gets it, unless
// that only sets the namespace up. Of equal targets, the oldest gets it if they belong to one team, and otherwise none does.
func (n Neighbour) OwnerAmong(neighbours []Neighbour, in writeback.Intent) Owner {
	if !in.Create || n.Applier.Name == "" || n.Left { // a successor decides for itself
		return ThisOwner
	}
	var others []Neighbour
	for _, other := range n.rivals(neighbours, in) {
		if !other.takesNoDocument() {
			others = append(others, other)
		}
	}
	namespace := in.Object.Namespace
	if len(others) == 0 && (namespace == n.Name.Namespace || n.roleIn(namespace) != binding.SetsUp) {
		return ThisOwner
	}
	if n.Has(in.Object) { // its deletion may still be on the way
		return ThisOwner
	}
	for _, other := range others {
		if other.Has(in.Object) {
			return OtherOwner
		}
	}
	if !n.takesNoDocument() {
		others = append(others, n)
	}
	switch owner := ownerOf(namespace, others); {
	case owner == nil:
		return NoOwner
	case owner.Name == n.Name:
		return ThisOwner
	}
	return OtherOwner
}

// ownerOf returns the candidate that gets the new objects of a namespace, or nil.
func ownerOf(namespace string, candidates []Neighbour) *Neighbour {
	byRole, greatest := map[binding.Role][]Neighbour{}, binding.SetsUp
	for _, c := range candidates {
		role := c.roleIn(namespace)
		byRole[role] = append(byRole[role], c)
		greatest = max(greatest, role)
	}
	if greatest == binding.SetsUp {
		return nil
	}
	oldest := byRole[greatest][0]
	for _, c := range byRole[greatest] {
		if c.Name.Namespace != oldest.Name.Namespace || c.Repository != oldest.Repository {
			return nil
		}
		if c.Created.Before(oldest.Created) || c.Created.Equal(oldest.Created) && c.Name.Name < oldest.Name.Name {
			oldest = c
		}
	}
	return &oldest
}

// roleIn returns the role of the applier. A GitTarget in the namespace itself belongs to that team, whatever its folder has yet.
func (n Neighbour) roleIn(namespace string) binding.Role {
	switch namespace {
	case "":
		return binding.Absent
	case n.Name.Namespace:
		return max(n.Role(namespace), binding.Configures)
	}
	return n.Role(namespace)
}

func (n Neighbour) takesNoDocument() bool { return n.Charts && n.OnlyCharts() }

// RoleIn returns the role in a namespace of an applier whose folder has these objects. A chart of an Application counts as a workload.
func RoleIn(namespace string, objects []object.Identity, hasChart bool) binding.Role {
	if hasChart {
		return binding.Runs
	}
	var kinds []schema.GroupKind
	for _, id := range objects {
		if id.Namespace == namespace {
			kinds = append(kinds, schema.GroupKind{Group: id.Group, Kind: id.Kind})
		}
	}
	return binding.RoleOf(kinds)
}
