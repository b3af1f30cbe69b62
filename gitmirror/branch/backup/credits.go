package backup

import (
	"context"

	"github.com/holdfast-gitops/holdfast/gitmirror/authors/credit"
)

// creditsKey is the key in the Secret; see docs/develop/formats.md.
const creditsKey = "credits.json.gz"

// Credits returns the authors of watched edits. It waits until the Secret is read, or ctx ends.
func (s *Secret) Credits(ctx context.Context) []credit.Object {
	select {
	case <-s.loaded:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.credits
}

// StoreCredits replaces the authors of watched edits. It does not block.
func (s *Secret) StoreCredits(newestFirst []credit.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.journals != nil { // else the Secret was never read, and keeps what it has
		s.credits = newestFirst
		s.changed()
	}
}

// loadCredits reads the value of creditsKey.
func (s *Secret) loadCredits(data []byte) (stored []credit.Object) {
	if err := unzip(data, &stored); err != nil {
		s.opts.Log.Error(err, "the authors of watched edits are damaged; those edits are committed without a name", "secret", s.opts.Name)
		return nil
	}
	return stored
}

// packCredits returns the value for the Secret, which is nil without objects. It leaves out the oldest if they need more than room.
func packCredits(newestFirst []credit.Object, room int) ([]byte, error) {
	for ; len(newestFirst) > 0; newestFirst = newestFirst[:len(newestFirst)/2] {
		data, err := zipped(newestFirst)
		if err != nil || len(data) <= room {
			return data, err
		}
	}
	return nil, nil
}
