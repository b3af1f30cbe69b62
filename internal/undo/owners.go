package undo

import (
	"bytes"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// Returned gives the fields that the command has written to their earlier owners. A server-side apply removes no field that has a
// second owner, so a later push could not remove them otherwise. It returns nil if the managed fields stay as they are.
func (w Write) Returned(managed []metav1.ManagedFieldsEntry) []metav1.ManagedFieldsEntry {
	i := slices.IndexFunc(managed, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == v1alpha1.UndoFieldManager })
	if i < 0 {
		return nil
	}
	written, owners := managed[i], w.Owners
	rest := slices.Delete(slices.Clone(managed), i, i+1)
	if len(owners) == 0 {
		// The API server lists the entries of server-side applies first.
		j := slices.IndexFunc(rest, func(e metav1.ManagedFieldsEntry) bool {
			return writers.IsDeployController(e.Manager) && e.Subresource == ""
		})
		if j < 0 {
			return nil
		}
		heir := rest[j]
		heir.FieldsV1 = written.FieldsV1
		owners = append(owners, heir)
	}
	for _, owner := range owners {
		rest = withFields(rest, owner, setOf(owner).Intersection(setOf(written)))
	}
	return rest
}

// withFields adds fields to the entry of an owner, which managed may lack.
func withFields(managed []metav1.ManagedFieldsEntry, owner metav1.ManagedFieldsEntry, fields *fieldpath.Set) []metav1.ManagedFieldsEntry {
	if fields.Empty() {
		return managed
	}
	i := slices.IndexFunc(managed, func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == owner.Manager && e.Operation == owner.Operation && e.Subresource == owner.Subresource
	})
	if i < 0 {
		i, managed = len(managed), append(managed, owner)
	} else {
		fields = fields.Union(setOf(managed[i]))
	}
	raw, _ := fields.ToJSON() // they came as JSON
	managed[i].FieldsV1 = metav1.NewFieldsV1(string(raw))
	return managed
}

func setOf(entry metav1.ManagedFieldsEntry) *fieldpath.Set {
	set := &fieldpath.Set{}
	if entry.FieldsV1 != nil {
		_ = set.FromJSON(bytes.NewReader(entry.FieldsV1.GetRawBytes())) // the API server has written it
	}
	return set
}
