package backup

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

const (
	// dataKey is the key in the Secret; see docs/develop/formats.md. A format that this release cannot read needs another key.
	dataKey = "edits.jsonl.gz"
	// maxBytes bounds the value of that key. The API server allows a Secret 1,048,576 bytes.
	maxBytes = 1_000_000
	// framing is more than what the head of an entry and gzip add to a line that cannot be compressed.
	framing = 4096
)

// journals are the records of each journal, by the name of its file.
type journals map[string][]branch.BackupRecord

// targets returns the targets that have records, each once.
func (all journals) targets() []types.NamespacedName {
	targets := map[types.NamespacedName]bool{}
	for _, records := range all {
		for _, r := range records {
			targets[r.Target] = true
		}
	}
	return slices.Collect(maps.Keys(targets))
}

// entry is a record with the name of its journal.
type entry struct {
	journal string
	branch.BackupRecord
}

// storedEntry is a line in the Secret. Its keys are stored in users' clusters, so they never change.
type storedEntry struct {
	Journal string          `json:"Journal"`
	Number  uint64          `json:"Number"`
	Target  storedTarget    `json:"Target"`
	Object  storedObject    `json:"Object"`
	Author  string          `json:"Author"`
	Line    json.RawMessage `json:"Line"`
}

type storedTarget struct {
	Namespace string `json:"Namespace"`
	Name      string `json:"Name"`
}

type storedObject struct {
	Group     string `json:"Group"`
	Version   string `json:"Version"`
	Kind      string `json:"Kind"`
	Namespace string `json:"Namespace"`
	Name      string `json:"Name"`
}

// queue has the entries of one target that are not packed yet, oldest first.
type queue struct {
	entries []entry
	used    int                      // bytes of the target's packed entries
	lacking map[object.Identity]bool // objects with an edit that is left out
}

// need returns how many bytes the target would use with its next entry, at most.
func (q *queue) need() int { return q.used + len(q.entries[0].Line) }

// pack returns the value for the Secret, which is nil without records, and the entries that do not fit. The target that needs the
// least room is always next, so that a burst of one team does not displace the edits of another. If an edit is left out, so are
// the later edits of its object.
func pack(all journals) (data []byte, leftOut []entry, err error) {
	queues := queuesOf(all)
	if len(queues) == 0 {
		return nil, nil, nil
	}
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	lines := json.NewEncoder(zip)
	for len(queues) > 0 {
		q := slices.MinFunc(queues, func(a, b *queue) int { return cmp.Compare(a.need(), b.need()) })
		e := q.entries[0]
		q.entries = q.entries[1:]
		queues = slices.DeleteFunc(queues, func(q *queue) bool { return len(q.entries) == 0 })
		before := packed.Len()
		if q.lacking[e.Object] || before+len(e.Line)+framing > maxBytes {
			q.lacking[e.Object] = true
			leftOut = append(leftOut, e)
			continue
		}
		stored := storedEntry{
			Journal: e.journal, Number: e.Number, Target: storedTarget(e.Target), Object: storedObject(e.Object), Author: e.Author, Line: e.Line,
		}
		if err := errors.Join(lines.Encode(stored), zip.Flush()); err != nil {
			return nil, nil, err
		}
		q.used += packed.Len() - before
	}
	if err := zip.Close(); err != nil {
		return nil, nil, err
	}
	return packed.Bytes(), leftOut, nil
}

// queuesOf returns a queue for each target. The same records give the same order.
func queuesOf(all journals) (queues []*queue) {
	byTarget := map[types.NamespacedName]*queue{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		for _, r := range all[name] {
			q := byTarget[r.Target]
			if q == nil {
				q = &queue{lacking: map[object.Identity]bool{}}
				byTarget[r.Target] = q
				queues = append(queues, q)
			}
			q.entries = append(q.entries, entry{name, r})
		}
	}
	return queues
}

// unpack reads what pack has returned. With an error, it returns the records before the damage.
func unpack(data []byte) (journals, error) {
	all := journals{}
	if len(data) == 0 {
		return all, nil
	}
	zip, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return all, err
	}
	lines := json.NewDecoder(zip)
	for {
		var e storedEntry
		err := lines.Decode(&e)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return all, err
		}
		all[e.Journal] = append(all[e.Journal], branch.BackupRecord{
			Number: e.Number, Target: types.NamespacedName(e.Target), Object: object.Identity(e.Object), Author: e.Author, Line: e.Line,
		})
	}
}
