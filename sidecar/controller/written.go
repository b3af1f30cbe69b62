package controller

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// cacheCatchesUp is how long the holder waits for its own write to arrive in its cache. After that, it reads the API server.
const cacheCatchesUp = time.Second

// ownWrites remembers which versions of a trigger and of its applier this process has replaced. A pass that finds one of them in the
// cache would repeat its last action, and read the API server only to learn that. The zero value is ready for use.
type ownWrites struct {
	mu       sync.Mutex
	replaced map[types.NamespacedName]replaced // by trigger
}

// replaced has the resourceVersions on which the newest guarded writes were based.
type replaced struct {
	trigger, applier string
	at               time.Time // of the newer write
}

// replacedTrigger notes a successful write of the trigger's status.
func (w *ownWrites) replacedTrigger(t v1alpha1.Trigger, now time.Time) {
	w.note(t, func(r *replaced) { r.trigger, r.at = t.GetResourceVersion(), now })
}

// replacedApplier notes a successful guarded write of the applier.
func (w *ownWrites) replacedApplier(s seen, now time.Time) {
	w.note(s.trigger(), func(r *replaced) { r.applier, r.at = s.applierVersion(), now })
}

func (w *ownWrites) note(t v1alpha1.Trigger, change func(*replaced)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.replaced == nil {
		w.replaced = map[types.NamespacedName]replaced{}
	}
	name := client.ObjectKeyFromObject(t)
	versions := w.replaced[name]
	change(&versions)
	w.replaced[name] = versions
}

// awaitCache returns how long to wait for the watch event of an own write. It returns 0 or less if s has all those writes. A suspend
// never waits for the trigger, because the applier could begin a second run meanwhile.
func (w *ownWrites) awaitCache(s seen, next hold.Verb, now time.Time) time.Duration {
	t := s.trigger()
	if t == nil {
		return 0
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	old := w.replaced[client.ObjectKeyFromObject(t)]
	awaitsTrigger := next != hold.Suspend && isAtMost(t.GetResourceVersion(), old.trigger)
	if !awaitsTrigger && !isAtMost(s.applierVersion(), old.applier) {
		return 0
	}
	return old.at.Add(cacheCatchesUp).Sub(now)
}

func (w *ownWrites) forget(trigger types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.replaced, trigger)
}

// isAtMost reports whether a resourceVersion is not newer than another one. It reports false if one of them is empty.
func isAtMost(version, other string) bool {
	order, err := resourceversion.CompareResourceVersion(version, other)
	return err == nil && order <= 0
}
