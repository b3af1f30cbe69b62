package watch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
)

// ErrClosed is the error of Next after the subscription is closed or the streams have ended.
var ErrClosed = errors.New("the watch subscription is closed")

// ahead is how many unread events a subscriber may have before its stream stops.
const ahead = 64

// Streams are the running streams of one cluster. They are safe for concurrent use.
type Streams struct {
	ctx     context.Context
	client  dynamic.Interface
	changed func(Scope)
	wg      sync.WaitGroup

	mu      sync.Mutex
	running map[Scope]*stream
}

// NewStreams returns the streams of the client's cluster. They end with ctx. changed is called when the Status of a
// stream has changed. It must return quickly.
func NewStreams(ctx context.Context, client dynamic.Interface, changed func(Scope)) *Streams {
	return &Streams{ctx: ctx, client: client, changed: changed, running: map[Scope]*stream{}}
}

// Subscription delivers the events of one stream in order. It begins with an Initial event for each existing object.
// Only one goroutine may use it, except for Status and Close.
type Subscription struct {
	streams *Streams
	stream  *stream
	backlog []Event
	events  chan Event
	closed  chan struct{}
	once    sync.Once

	name string // of the only object whose events it gets; "": all

	progresses bool  // it gets Progress
	start      Start // zero after the replay
}

// Subscribe returns a new subscription to the stream of a scope, and starts the stream if necessary. Close ends the
// subscription.
func (s *Streams) Subscribe(scope Scope) *Subscription { return s.subscribe(scope, &Subscription{}) }

// SubscribeTo returns a subscription that gets only the events of the object with that name. All subscriptions of a scope share one
// watch, so hundreds of Applications in a namespace cost one.
func (s *Streams) SubscribeTo(scope Scope, name string) *Subscription {
	return s.subscribe(scope, &Subscription{name: name})
}

// Find returns the last known state of the object with that name. It returns nil unless a stream of the scope runs and has the
// object. The result is shared and must not be written to.
func (s *Streams) Find(scope Scope, name string) *unstructured.Unstructured {
	s.mu.Lock()
	shared := s.running[scope]
	s.mu.Unlock()
	if shared == nil || !shared.status().Running() {
		return nil
	}
	shared.mu.Lock()
	defer shared.mu.Unlock()
	for _, obj := range shared.states.known {
		if obj.GetName() == name {
			return obj
		}
	}
	return nil
}

// Resume is Subscribe with Progress events. It begins with the changes since start, which may be zero. Only the objects
// without such a change get an Initial event. The first Progress follows those.
func (s *Streams) Resume(scope Scope, start Start) *Subscription {
	return s.subscribe(scope, &Subscription{progresses: true, start: start})
}

func (s *Streams) subscribe(scope Scope, sub *Subscription) *Subscription {
	s.mu.Lock()
	defer s.mu.Unlock()
	shared := s.running[scope]
	if shared == nil {
		shared = newStream(s.ctx, scope, s.changed)
		s.running[scope] = shared
		// The stream starts only after the subscriber is added below, so that this subscriber gets each of its events.
		defer s.wg.Go(func() { shared.run(s.client) })
	}
	sub.streams, sub.stream = s, shared
	sub.events, sub.closed = make(chan Event, ahead), make(chan struct{})
	shared.mu.Lock()
	defer shared.mu.Unlock()
	sub.backlog = shared.states.snapshot(sub.name)
	if sub.progresses && shared.states.synced {
		sub.backlog = append(sub.backlog, shared.states.progress())
	}
	shared.subs = append(shared.subs, sub)
	return sub
}

// Wait returns when every stream has ended. This happens after the context of NewStreams is done or all subscriptions
// are closed.
func (s *Streams) Wait() { s.wg.Wait() }

// Next returns the next event, and waits for it if necessary. It returns the error of ctx if ctx ends, and ErrClosed if
// the subscription is closed or its stream has ended. Events from before the end of the stream are still delivered.
func (s *Subscription) Next(ctx context.Context) (Event, error) {
	if s.start.Version != "" {
		if err := s.catchUp(ctx); err != nil {
			return Event{}, err
		}
	}
	return s.next(ctx)
}

func (s *Subscription) next(ctx context.Context) (Event, error) {
	select {
	case <-s.closed:
		return Event{}, ErrClosed
	default:
	}
	if len(s.backlog) > 0 {
		e := s.backlog[0]
		s.backlog[0] = Event{}
		s.backlog = s.backlog[1:]
		return e, nil
	}
	select {
	case e := <-s.events:
		return e, nil
	case <-s.closed:
		return Event{}, ErrClosed
	case <-s.stream.ctx.Done():
		select {
		case e := <-s.events:
			return e, nil
		default:
			return Event{}, ErrClosed
		}
	case <-ctx.Done():
		return Event{}, ctx.Err()
	}
}

// Objects returns the last known states of the stream's objects. They are shared and must not be written to.
func (s *Subscription) Objects() []*unstructured.Unstructured {
	s.stream.mu.Lock()
	defer s.stream.mu.Unlock()
	return slices.Collect(maps.Values(s.stream.states.known))
}

// Has reports whether the object exists, as far as the stream knows.
func (s *Subscription) Has(uid types.UID) bool { return s.Get(uid) != nil }

// Get returns the last known state of an object, or nil. It is shared and must not be written to.
func (s *Subscription) Get(uid types.UID) *unstructured.Unstructured {
	s.stream.mu.Lock()
	defer s.stream.mu.Unlock()
	return s.stream.states.known[uid]
}

// Status returns the present state of the stream.
func (s *Subscription) Status() Status { return s.stream.status() }

// Close ends the subscription, and the stream if there is no other subscription. It does not wait. It may be called
// again.
func (s *Subscription) Close() {
	s.once.Do(func() {
		close(s.closed)
		s.streams.mu.Lock()
		defer s.streams.mu.Unlock()
		s.stream.mu.Lock()
		defer s.stream.mu.Unlock()
		s.stream.subs = slices.DeleteFunc(s.stream.subs, func(other *Subscription) bool { return other == s })
		if len(s.stream.subs) == 0 {
			s.stream.cancel()
			delete(s.streams.running, s.stream.scope)
		}
	})
}
