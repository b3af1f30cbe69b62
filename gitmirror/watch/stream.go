package watch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
)

// stream runs client-go's reflector for one scope, and is the store that the reflector fills. The reflector uses one
// goroutine, so events keep their order.
type stream struct {
	ctx     context.Context
	cancel  context.CancelFunc
	scope   Scope
	changed func(Scope)

	mu      sync.Mutex
	states  states
	err     error
	subs    []*Subscription
	backlog backlog
}

var _ cache.ReflectorStore = (*stream)(nil)

func newStream(ctx context.Context, scope Scope, changed func(Scope)) *stream {
	ctx, cancel := context.WithCancel(ctx)
	return &stream{ctx: ctx, cancel: cancel, scope: scope, changed: changed, states: states{known: map[types.UID]*unstructured.Unstructured{}}}
}

// run follows the scope until the stream's context is done.
func (s *stream) run(client dynamic.Interface) {
	resource := client.Resource(s.scope.Resource).Namespace(s.scope.Namespace)
	lw := &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			list, err := resource.List(ctx, o)
			if err != nil {
				s.report("list", err)
				return nil, err
			}
			return list, nil
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (apiwatch.Interface, error) {
			w, err := s.watch(ctx, resource, o)
			if ctx.Err() != nil {
				return apiwatch.NewFake(), nil // do not log the end of a stream as an error
			}
			s.report("watch", err)
			return w, err
		},
	}
	cache.NewReflectorWithOptions(cache.ToListWatcherWithWatchListSemantics(lw, client), &unstructured.Unstructured{}, s, cache.ReflectorOptions{
		Name:            s.scope.String(),
		TypeDescription: s.scope.Resource.String(),
		Backoff:         &wait.Backoff{Duration: 200 * time.Millisecond, Factor: 2, Jitter: 1, Steps: 7, Cap: 10 * time.Second},
	}).RunWithContext(s.ctx)
}

// watch starts a watch. If it goes on after a failure, a list says which changes it still has to bring.
func (s *stream) watch(ctx context.Context, resource dynamic.ResourceInterface, o metav1.ListOptions) (apiwatch.Interface, error) {
	s.mu.Lock()
	resumes := s.backlog.unknown && o.SendInitialEvents == nil
	s.mu.Unlock()
	if resumes {
		list, err := resource.List(ctx, metav1.ListOptions{})
		if err != nil {
			return nil, err
		}
		if err := s.resumeAfter(list); err != nil {
			return nil, err
		}
	}
	return resource.Watch(ctx, o)
}

// resumeAfter notes which changes of a list the next watch has to bring. If the cluster has gone back to an earlier state, no watch
// would bring them. It then returns an error that makes the reflector list again.
func (s *stream) resumeAfter(list *unstructured.UnstructuredList) error {
	var objects []*unstructured.Unstructured
	for i := range list.Items {
		objects = append(objects, &list.Items[i])
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.states.isRewound(objects, list.GetResourceVersion()) {
		return apierrors.NewResourceExpired("the cluster has gone back to an earlier state")
	}
	s.backlog = backlogOf(s.states.known, list.Items)
	return nil
}

// report records the result of a request. Only a successful watch clears an error, because the account may list and not
// watch.
func (s *stream) report(verb string, err error) {
	if s.ctx.Err() != nil {
		return
	}
	if err != nil {
		err = fmt.Errorf("%s %s: %w", verb, s.scope, err)
	}
	s.mu.Lock()
	news := (s.err == nil) != (err == nil) || err != nil && s.err.Error() != err.Error()
	s.err, s.backlog.unknown = err, s.backlog.unknown || err != nil
	s.mu.Unlock()
	if news {
		s.changed(s.scope)
	}
}

func (s *stream) status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return Status{Synced: s.states.synced, Err: cmp.Or(s.err, context.Cause(s.ctx)), Behind: s.backlog.any()}
}

// Add implements cache.ReflectorStore.
func (s *stream) Add(v any) error { return s.Update(v) }

// Update implements cache.ReflectorStore. An object that cannot be watched is reported in Status. It is not returned as
// an error, because client-go would then log the object.
func (s *stream) Update(v any) error {
	obj, err := object(v)
	if err != nil {
		s.report("watch", err)
		return nil
	}
	s.fold(func() []Event { s.backlog.saw(obj); return s.states.take(obj, false) })
	return nil
}

// Delete implements cache.ReflectorStore.
func (s *stream) Delete(v any) error {
	obj, err := object(v)
	if err != nil {
		s.report("watch", err)
		return nil
	}
	s.fold(func() []Event { delete(s.backlog.awaited, obj.GetUID()); return s.states.take(obj, true) })
	return nil
}

// Replace implements cache.ReflectorStore. If the list has an object that cannot be watched, the whole list is refused.
// Otherwise the missing object would look deleted.
func (s *stream) Replace(list []any, version string) error {
	objects := make([]*unstructured.Unstructured, 0, len(list))
	for _, v := range list {
		obj, err := object(v)
		if err != nil {
			s.report("list", err)
			return err
		}
		objects = append(objects, obj)
	}
	s.fold(func() []Event {
		s.backlog = backlog{}
		return append(s.states.replace(objects, version), s.states.progress())
	})
	return nil
}

// UpdateResourceVersion implements cache.ResourceVersionUpdater. The API server sends a bookmark about once a minute.
func (s *stream) UpdateResourceVersion(version string) {
	s.fold(func() []Event {
		if !s.states.synced || version == s.states.version {
			return nil
		}
		s.states.version = version
		return []Event{s.states.progress()}
	})
}

// Resync implements cache.ReflectorStore. It does nothing.
func (s *stream) Resync() error { return nil }

// fold changes the states and sends the events to the present subscribers. Later subscribers get the result in their
// snapshot. Sending blocks the reflector, which in turn slows down the API server's watch.
func (s *stream) fold(change func() []Event) {
	s.mu.Lock()
	synced, behind := s.states.synced, s.backlog.any()
	events := change()
	news := synced != s.states.synced
	if behind && !s.backlog.any() {
		defer s.changed(s.scope) // after the events
	}
	subs := slices.Clone(s.subs)
	s.mu.Unlock()
	if news {
		s.changed(s.scope)
	}
	for _, e := range events {
		var name string
		if obj := cmp.Or(e.New, e.Old); obj != nil {
			name = obj.GetName()
		}
		for _, sub := range subs {
			if e.Type == Progress && !sub.progresses || sub.name != "" && sub.name != name {
				continue
			}
			select {
			case sub.events <- e:
			case <-sub.closed:
			case <-s.ctx.Done():
				return
			}
		}
	}
}
