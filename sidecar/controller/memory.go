package controller

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
)

// memory is the state that a holder does not write to the API. A restart may lose it, because every operation is recorded.
type memory struct {
	outages  fieldclient.Outages
	names    fieldclient.ClusterNames
	settings fieldclient.Settings

	mu       sync.Mutex
	followed map[types.NamespacedName]followed // by trigger

	written ownWrites

	waiting  stopwatches[string] // the newest token that kustomize-controller has not handled, by trigger
	behind   stopwatches[bool]   // whether a trigger is behind and its status does not say so
	gone     stopwatches[bool]   // whether its Kustomization is deleted and its status does not say so
	stripped stopwatches[bool]   // whether its Kustomization has lost all finalizers
	unread   stopwatches[string] // the last request for which the changed objects could not be read, by trigger

	secrets sync.Map // the changedSecrets of the operation in flight, by the name of the trigger

	absenceTold sync.Map // the uid of each trigger that has an Event about the present absence of gitmirror, by its name
}

// followed is an operation that this process follows.
type followed struct {
	trigger   types.UID
	token     string
	unwritten *v1alpha1.Operation // nil if the status has all its steps
}

// follows reports whether this process follows the trigger's operation.
func (m *memory) follows(t v1alpha1.Trigger) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	op, known := t.Reported().Operation, m.followed[client.ObjectKeyFromObject(t)]
	return op != nil && known.trigger == t.GetUID() && known.token == op.Token
}

// follow notes that this process follows the trigger's operation. It forgets the trigger if op is nil or final.
func (m *memory) follow(t v1alpha1.Trigger, op *v1alpha1.Operation) {
	m.mu.Lock()
	defer m.mu.Unlock()
	name := client.ObjectKeyFromObject(t)
	switch known := m.followed[name]; {
	case !op.InFlight():
		delete(m.followed, name)
	case known.trigger != t.GetUID(), known.token != op.Token, op.Phase != v1alpha1.OperationRequested:
		m.set(t, followed{trigger: t.GetUID(), token: op.Token})
	}
}

// keepUnwritten follows an operation whose newest step is not in the status.
func (m *memory) keepUnwritten(t v1alpha1.Trigger, op *v1alpha1.Operation) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.set(t, followed{t.GetUID(), op.Token, op})
}

// set needs the lock.
func (m *memory) set(t v1alpha1.Trigger, op followed) {
	if m.followed == nil {
		m.followed = map[types.NamespacedName]followed{}
	}
	m.followed[client.ObjectKeyFromObject(t)] = op
}

// unwritten returns the operation of keepUnwritten, or nil.
func (m *memory) unwritten(trigger types.NamespacedName) *v1alpha1.Operation {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.followed[trigger].unwritten
}

// forget removes all that is known about a deleted trigger.
func (m *memory) forget(trigger types.NamespacedName) {
	m.written.forget(trigger)
	m.waiting.elapsed(trigger, "", time.Time{})
	m.unread.elapsed(trigger, "", time.Time{})
	m.behind.elapsed(trigger, false, time.Time{})
	m.absenceTold.Delete(trigger)
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.followed, trigger)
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
