package target

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// An edit must be written in the API version of its document, and only the API server can convert. So each resource is
// watched in the version that most of its documents have.

// folder is what is known of the target's folder.
type folder struct {
	editableAt string                          // newest commit at which edits could be written there
	versions   map[schema.GroupVersionKind]int // counts its documents at that commit; nil unless a resource has several versions
	unfit      error                           // why no edit can be written there
}

// FolderDue reports whether the folder must be read at a tip. So the Report says before the first edit whether edits can be written there.
func (s *State) FolderDue(tip string) bool {
	return tip != s.folder.editableAt || s.spec.Versioned() && s.folder.versions == nil
}

// FolderRead says what the folder has at a tip.
type FolderRead struct {
	Tip     string
	Unfit   error
	Listed  bool // the Spec was Versioned, so Objects are those of the folder
	Objects []object.Identity
}

func (e FolderRead) fold(s *State) {
	s.folder.unfit = e.Unfit
	if e.Unfit == nil {
		s.folder.editableAt = e.Tip
	}
	switch {
	case !e.Listed:
		s.folder.versions = nil // they are counted again if a resource gains a version
	case e.Unfit == nil && !s.stopping:
		s.folder.versions = map[schema.GroupVersionKind]int{}
		for _, id := range e.Objects {
			s.folder.versions[schema.GroupVersionKind{Group: id.Group, Version: id.Version, Kind: id.Kind}]++
		}
		s.chooseVersions(s.spec.Resources)
	}
}

// choosingVersions reports whether the watches may still have the wrong versions.
func (s *State) choosingVersions() bool {
	return s.spec.Versioned() && s.folder.versions == nil && s.folder.unfit == nil
}

// chooseVersions asks for the watches. Without documents, a resource has the version that the API server prefers. before are the
// resources that were watched so far.
func (s *State) chooseVersions(before []Resource) {
	chosen := append([]Resource{}, s.spec.Resources...)
	for i, res := range chosen {
		most := -1
		for version := range strings.FieldsSeq(res.Served) {
			if n := s.folder.versions[schema.GroupVersionKind{Group: res.Group, Version: version, Kind: res.Kind}]; n > most {
				chosen[i].Version, most = version, n
			}
			if s.folder.versions == nil && s.hasBookmark(res, version) {
				chosen[i].Version = version
			}
		}
	}
	s.spec.Resources, s.out.Watch = chosen, chosen
	for _, old := range before {
		goesOn := slices.ContainsFunc(chosen, func(res Resource) bool { return res.Watched() == old.Watched() })
		if !goesOn && slices.ContainsFunc(chosen, old.isSameResource) && s.comparison.phase == compared {
			s.comparison = comparison{since: s.now, existing: s.comparison.existing} // neither watch has the edits between the two
		}
	}
}

// isSameResource reports whether res is the same resource as old, perhaps in another version.
func (res Resource) isSameResource(old Resource) bool {
	return res.GroupResource() == old.GroupResource() && res.Namespace == old.Namespace
}

// Watched returns the key of the subscription to res. A watch goes on while other versions come and go.
func (res Resource) Watched() Resource {
	res.Served = ""
	return res
}

// Versioned reports whether the cluster serves a resource of the target in several versions.
func (t Spec) Versioned() bool {
	return slices.ContainsFunc(t.Resources, func(res Resource) bool { return res.Served != "" })
}
