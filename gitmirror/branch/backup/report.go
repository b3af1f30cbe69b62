package backup

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// consequence ends each warning.
const consequence = "If gitmirror's pod is replaced before the push, a deletion may be lost, and another edit may lose its author"

// outcome is how a write has ended.
type outcome struct {
	targets []types.NamespacedName // that have records
	leftOut []entry
	err     error
}

type editKey struct {
	journal string
	number  uint64
}

// told is what users know of the last outcome.
type told struct {
	failed  map[types.NamespacedName]bool
	leftOut map[editKey]bool
}

// report warns once of each edit that the newest write has left out, and warns each target once of a series of failed writes.
func (s *Secret) report(ctx context.Context) {
	s.mu.Lock()
	newest := s.outcome
	s.mu.Unlock()
	if newest.err != nil {
		s.reportFailure(ctx, newest)
		return
	}
	s.told.failed = nil
	s.reportLeftOut(ctx, newest.leftOut)
}

func (s *Secret) reportFailure(ctx context.Context, newest outcome) {
	if s.told.failed == nil {
		s.opts.Log.Error(newest.err, "the Secret cannot be written", "secret", s.opts.Name)
		s.told.failed = map[types.NamespacedName]bool{}
	}
	for _, target := range newest.targets {
		if s.told.failed[target] {
			continue
		}
		s.told.failed[target] = true
		s.opts.Warn(ctx, target, object.Identity{}, fmt.Sprintf(
			"gitmirror cannot keep the edits that wait for Git in the Secret %s: %v. %s", s.opts.Name, newest.err, consequence))
	}
}

// reportLeftOut logs each edit that is newly left out. A warning names the first of each target, and counts the others.
func (s *Secret) reportLeftOut(ctx context.Context, leftOut []entry) {
	all, news := map[editKey]bool{}, map[types.NamespacedName][]entry{}
	for _, e := range leftOut {
		key := editKey{e.journal, e.Number}
		all[key] = true
		if !s.told.leftOut[key] {
			news[e.Target] = append(news[e.Target], e)
			s.opts.Log.Info("an edit does not fit into the Secret", "secret", s.opts.Name, "target", e.Target, "object", e.Object.String(), "author", e.Author)
		}
	}
	s.told.leftOut = all
	for target, entries := range news {
		first, others := entries[0], ""
		if len(entries) > 1 {
			others = fmt.Sprintf(", nor for %d more", len(entries)-1)
		}
		s.opts.Warn(ctx, target, first.Object, fmt.Sprintf(
			"the Secret %s has no room for an edit of %s by %s that waits for Git%s. %s; to keep all edits, set gitmirror.data.persistent=true in the chart",
			s.opts.Name, first.Object, first.Author, others, consequence))
	}
}
