package mirror

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// An edit must be written in the API version of its document, and only the API server can convert. So each resource is
// watched in the version that most of its documents have.

// documentVersions counts the documents of a folder.
type documentVersions map[schema.GroupVersionKind]int

func versionsOf(objects []object.Identity) documentVersions {
	counts := documentVersions{}
	for _, id := range objects {
		counts[schema.GroupVersionKind{Group: id.Group, Version: id.Version, Kind: id.Kind}]++
	}
	return counts
}

// choose returns the resources in the versions to watch. Without documents, that is the one that the API server prefers.
func (counts documentVersions) choose(resources []Resource) []Resource {
	chosen := slices.Clone(resources)
	for i, res := range chosen {
		most := -1
		for version := range strings.FieldsSeq(res.Served) {
			if n := counts[schema.GroupVersionKind{Group: res.Group, Version: version, Kind: res.Kind}]; n > most {
				chosen[i].Version, most = version, n
			}
		}
	}
	return chosen
}

// replaces reports whether res is the same resource as old, perhaps in another version.
func (res Resource) replaces(old Resource) bool {
	return res.GroupResource() == old.GroupResource() && res.Namespace == old.Namespace
}

// watched returns the key of the subscription to res. A watch goes on while other versions come and go.
func (res Resource) watched() Resource {
	res.Served = ""
	return res
}

// versioned reports whether the cluster serves a resource of the target in several versions.
func (t *Target) versioned() bool {
	return slices.ContainsFunc(t.Resources, func(res Resource) bool { return res.Served != "" })
}
