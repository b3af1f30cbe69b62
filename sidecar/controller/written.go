package controller

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/report"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// ownWrites has the status writes of each trigger and the guarded writes of its applier, both by the name of the trigger. A pass that
// lacks one of them in the cache would repeat its last action, and read the API server only to learn that.
type ownWrites struct {
	triggers, appliers report.OwnWrites
}

// awaitCache returns how long to wait for the watch event of an own write. It returns 0 if s has all those writes. A suspend
// never waits for the trigger, because the applier could begin a second run meanwhile.
func (w *ownWrites) awaitCache(s seen, next hold.Verb, now time.Time) time.Duration {
	t := s.trigger()
	if t == nil {
		return 0
	}
	name := client.ObjectKeyFromObject(t)
	wait := w.appliers.AwaitCache(name, s.applierVersion(), now)
	if next == hold.Suspend {
		return wait
	}
	return max(wait, w.triggers.AwaitCache(name, t.GetResourceVersion(), now))
}

func (w *ownWrites) forget(trigger types.NamespacedName) {
	w.triggers.Forget(trigger)
	w.appliers.Forget(trigger)
}
