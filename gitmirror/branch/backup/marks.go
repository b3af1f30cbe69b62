package backup

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger/bookmark"
)

const (
	// marksKey is the key in the Secret; see docs/develop/formats.md.
	marksKey = "marks.json.gz"
	// maxTogether bounds the edits, the marks and the credits. The Secret also has the key for review branches.
	maxTogether = 1_040_000
	// refreshEvery is how often marks are written that have passed no edit.
	refreshEvery = time.Minute
	// claimWithin is how long the marks of the last process wait for their GitTargets.
	claimWithin = 15 * time.Minute
)

// storedMarks is the value of marksKey. Its keys are stored in users' clusters, so they never change.
type storedMarks struct {
	Folder  string                  `json:"Folder"`  // the id of the writer's data folder
	Targets map[string]bookmark.Set `json:"Targets"` // by namespace/name
}

// marks is what a Secret knows of them.
type marks struct {
	storedMarks
	unclaimed map[string]bookmark.Set // of the last process
	since     time.Time               // when those were read
}

// TakeMarks returns, once, the marks that the last process has stored for a target. It waits until the Secret is read, or ctx ends.
func (s *Secret) TakeMarks(ctx context.Context, target types.NamespacedName) bookmark.Set {
	select {
	case <-s.loaded:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	set := s.marks.unclaimed[target.String()]
	delete(s.marks.unclaimed, target.String())
	return set
}

// StoreMarks replaces the marks of a target. The zero Set removes them. It does not block.
func (s *Secret) StoreMarks(target types.NamespacedName, set bookmark.Set) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.journals == nil {
		return // the Secret is not read yet, so no target runs
	}
	was := s.marks.Targets[target.String()]
	s.marks.Targets[target.String()] = set
	if len(set.Watches) == 0 {
		delete(s.marks.Targets, target.String())
		set = bookmark.Set{}
	}
	if was.Steps != set.Steps || was.Compared != set.Compared || was.Owner != set.Owner {
		s.changed()
	}
}

// refresh causes a write of the newest marks.
func (s *Secret) refresh() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.marks.Targets) > 0 {
		s.changed()
	}
	if time.Since(s.marks.since) > claimWithin {
		for name := range s.marks.unclaimed {
			delete(s.marks.Targets, name)
		}
		s.marks.unclaimed = nil
	}
}

// loadMarks reads the value of marksKey, and makes the data folder that of the leader.
func (s *Secret) loadMarks(data []byte) marks {
	stored := storedMarks{}
	if err := unzip(data, &stored); err != nil {
		s.opts.Log.Error(err, "the marks are damaged; edits from before the start are looked for in the cluster", "secret", s.opts.Name)
		stored = storedMarks{}
	}
	folder, err := claimFolder(s.opts.DataDir, stored.Folder)
	if err != nil {
		s.opts.Log.Error(err, "the data folder may have edits that another pod has dealt with")
	}
	loaded := marks{storedMarks: storedMarks{Folder: folder, Targets: map[string]bookmark.Set{}}, unclaimed: stored.Targets, since: time.Now()}
	maps.Copy(loaded.Targets, stored.Targets)
	return loaded
}

// packMarks returns the value for the Secret, which is nil without marks. They pass the edits that the same write stores.
// If they need more than room, it leaves them out, so that the next process compares.
func packMarks(m storedMarks, all journals, leftOut []entry, room int) ([]byte, error) {
	if len(m.Targets) == 0 {
		return nil, nil
	}
	edits := map[ledger.ID]bool{}
	for _, records := range all {
		for _, r := range records {
			edits[r.ID] = true
		}
	}
	for _, e := range leftOut {
		delete(edits, e.ID)
	}
	for name, set := range m.Targets {
		m.Targets[name] = set.Beside(edits)
	}
	data, err := zipped(m)
	if len(data) > room {
		return zipped(storedMarks{Folder: m.Folder})
	}
	return data, err
}

// zipped returns a value as compressed JSON.
func zipped(value any) ([]byte, error) {
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	err := errors.Join(json.NewEncoder(zip).Encode(value), zip.Close())
	return packed.Bytes(), err
}

// unzip reads what zipped has returned. Without data, it leaves into as it is.
func unzip(data []byte, into any) error {
	if len(data) == 0 {
		return nil
	}
	zip, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return err
	}
	return json.NewDecoder(zip).Decode(into)
}
