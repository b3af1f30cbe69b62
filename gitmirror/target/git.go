package target

import (
	"errors"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// ErrUnfit means that no edit can be written to the target's folder at a commit.
var ErrUnfit = errors.New("the folder cannot be edited")

// Documents are the rendered objects of one commit.
type Documents = map[object.Identity]map[string]any

// Git answers questions about the commits of a target. Its calls may wait for a fetch, so a step never makes them.
type Git interface {
	// Has reports whether a commit is fetched.
	Has(commit string) bool
	// Objects returns the objects that the applier gives at a commit.
	Objects(commit string) ([]object.Identity, error)
	// Documents returns how those of ids are rendered that the target's folder applies at a commit. The error may wrap ErrUnfit.
	Documents(commit string, ids []object.Identity) (Documents, error)
	// Newest returns gitmirror's newest commit after since and up to tip, or else since.
	Newest(tip, since string) (string, error)
	// OnlyEdits reports whether the target's edits are all that has changed for its applier between two commits.
	OnlyEdits(from, to string) bool
	// Same reports whether the applier provably applies the same at two commits.
	Same(a, b string) bool
}
