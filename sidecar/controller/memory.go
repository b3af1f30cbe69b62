package controller

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// memory is the state that a holder does not write to the API. A restart may lose it, because every operation is recorded.
type memory struct {
	mu       sync.Mutex
	followed map[types.UID]string // token of the operation this process follows, by trigger

	waiting stopwatches[string] // the newest token that kustomize-controller has not handled, by trigger
	behind  stopwatches[bool]   // whether a trigger is behind and its status does not say so
	unread  stopwatches[string] // the last request for which the changed objects could not be read, by trigger

	secrets sync.Map // the changedSecrets of the operation in flight, by the name of the trigger

	absenceTold sync.Map // the uids of the triggers that have an Event about the present absence of gitmirror
}

// follows reports whether this process follows the trigger's operation.
func (m *memory) follows(t v1alpha1.Trigger) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	op := t.Reported().Operation
	return op != nil && m.followed[t.GetUID()] == op.Token
}

// follow notes that this process follows the trigger's operation. It forgets the trigger if op is nil or final.
func (m *memory) follow(trigger types.UID, op *v1alpha1.Operation) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.followed == nil {
		m.followed = map[types.UID]string{}
	}
	if !op.InFlight() {
		delete(m.followed, trigger)
		return
	}
	m.followed[trigger] = op.Token
}

// stopwatches measure for each trigger how long a value has stayed the same.
type stopwatches[V comparable] struct {
	mu      sync.Mutex
	running map[types.NamespacedName]stopwatch[V]
}

type stopwatch[V comparable] struct {
	value V
	since time.Time
}

// elapsed returns how long the trigger has had the value. The zero value forgets the trigger.
func (s *stopwatches[V]) elapsed(trigger types.NamespacedName, value V, now time.Time) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	var none V
	if value == none {
		delete(s.running, trigger)
		return 0
	}
	if s.running == nil {
		s.running = map[types.NamespacedName]stopwatch[V]{}
	}
	if s.running[trigger].value != value {
		s.running[trigger] = stopwatch[V]{value, now}
	}
	return now.Sub(s.running[trigger].since)
}
