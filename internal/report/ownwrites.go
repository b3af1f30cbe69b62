package report

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
)

// CacheCatchesUp is how long a program waits for its own write to arrive in its cache. A write that has changed nothing never arrives.
const CacheCatchesUp = time.Second

// OwnWrites remembers which version of each object this process has replaced. A reconcile that finds that version in the cache would
// repeat the write, and get a conflict. That costs the API server as much as a write that succeeds. The zero value is ready for use.
type OwnWrites struct {
	mu       sync.Mutex
	replaced map[types.NamespacedName]replacedVersion
}

// replacedVersion is the resourceVersion on which the newest write of an object was based.
type replacedVersion struct {
	version string
	at      time.Time
}

// Replaced notes a successful write that was based on that resourceVersion.
func (w *OwnWrites) Replaced(name types.NamespacedName, version string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.replaced == nil {
		w.replaced = map[types.NamespacedName]replacedVersion{}
	}
	w.replaced[name] = replacedVersion{version, now}
}

// AwaitCache returns how long to wait for the watch event of the newest write. It returns 0 if the cached resourceVersion has that
// write, or is empty.
func (w *OwnWrites) AwaitCache(name types.NamespacedName, cached string, now time.Time) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	old := w.replaced[name]
	order, err := resourceversion.CompareResourceVersion(cached, old.version)
	if err != nil || order > 0 {
		return 0
	}
	return max(old.at.Add(CacheCatchesUp).Sub(now), 0)
}

// Forget is for an object that is deleted.
func (w *OwnWrites) Forget(name types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.replaced, name)
}
