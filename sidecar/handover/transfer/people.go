package transfer

import (
	"encoding/json"
	"regexp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/internal/object/managed"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// ChangedByPerson reports whether a person's tool owns a field that the applier does not share. A removal leaves no such trace.
func ChangedByPerson(entries []metav1.ManagedFieldsEntry, applier string) bool {
	var applied managed.Set
	var written []managed.Set
	for _, e := range entries {
		var set managed.Set
		if e.Subresource == "status" || e.FieldsV1 == nil || json.Unmarshal(e.FieldsV1.GetRawBytes(), &set) != nil {
			continue
		}
		switch {
		case e.Manager == applier:
			applied = applied.Union(set)
		case writers.IsPerson(e.Manager):
			delete(set, "f:status")
			written = append(written, set)
		}
	}
	return slices.ContainsFunc(written, func(set managed.Set) bool { return hasOwnField(set, applied) })
}

// bookkeeping matches the members that are no change of what an object does.
var bookkeeping = regexp.MustCompile(`^(\.|f:finalizers|f:ownerReferences|f:reconcile\.fluxcd\.io/\w+At)$`)

func hasOwnField(set, applied managed.Set) bool {
	for member := range set {
		below := set.Below(member)
		switch {
		case bookkeeping.MatchString(member):
		case len(below) == 0 && applied.Below(member) == nil, hasOwnField(below, applied.Below(member)):
			return true
		}
	}
	return false
}
