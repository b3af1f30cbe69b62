package writeback

import (
	"fmt"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// fitsVersion returns an error if a change that was seen in one version of an API may mean something else in a document
// of another. Metadata is the same in all versions, and so is a field that the document has with the same value.
func fitsVersion(doc map[string]any, written, watched string, c object.Change) error {
	said, present := object.Lookup(doc, c.Path)
	if watched == "" || written == watched || c.Path[0].Key == "metadata" || c.In(doc) && present || present && object.SameMeaning(c.Path, said, c.Old) {
		return nil
	}
	return fmt.Errorf("%s is a field of API version %s, and the document has %s; give all documents of this kind one version that the cluster serves",
		c.Path, watched, written)
}
