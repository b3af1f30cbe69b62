package target

import "github.com/holdfast-gitops/holdfast/internal/object"

// EditedFields returns the fields of all edits of a live object that the ledger has.
func (s *State) EditedFields(id object.Identity) (names []string) {
	for _, r := range s.Ledger.Of(id) {
		names = append(names, fieldsOf(*r)...)
	}
	return names
}
