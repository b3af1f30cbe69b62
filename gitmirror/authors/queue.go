package authors

import (
	"cmp"
	"context"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
)

// Queue lets the changes of a watch wait for their authors. Changes of one object keep their order.
type Queue[P any] struct {
	joiner *audit.Joiner[queued[P]]
}

type queued[P any] struct {
	payload  P
	admitted *fact.Fact
}

// NewQueue returns a Queue for changes in the cluster of s. It accepts them while Run runs.
func NewQueue[P any](s *Source) *Queue[P] {
	return &Queue[P]{audit.NewJoiner[queued[P]](s.Audit, s.Wait)}
}

// Add adds a change. admitted counts if no audit event names the author, and may be nil. Add blocks while the queue is full.
func (q *Queue[P]) Add(ctx context.Context, key fact.Key, admitted *fact.Fact, payload P) error {
	return q.joiner.Observe(ctx, key, queued[P]{payload, admitted})
}

// AddUnnamed adds a change that needs no author. It waits only for the earlier changes of its object.
func (q *Queue[P]) AddUnnamed(ctx context.Context, key fact.Key, payload P) error {
	return q.joiner.Pass(ctx, key, queued[P]{payload: payload})
}

// Hurry ends all waits within audit.Grace, however long Source.Wait is. Call it once.
func (q *Queue[P]) Hurry() { q.joiner.Hurry() }

// Finish says that no more changes will come. Call it once.
func (q *Queue[P]) Finish() { q.joiner.Finish() }

// Run delivers each change with its author, or with nil. It returns when ctx ends, or when all are delivered after Finish.
func (q *Queue[P]) Run(ctx context.Context, deliver func(P, *fact.Fact)) {
	joined := make(chan struct{})
	go func() {
		defer close(joined)
		_ = q.joiner.Start(ctx) // it returns no error
	}()
	for {
		select {
		case a := <-q.joiner.Out():
			deliver(a.Payload.payload, cmp.Or(a.Fact, a.Payload.admitted))
		case <-joined:
			return
		}
	}
}
