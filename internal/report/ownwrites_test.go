package report

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

func TestAReconcileWaitsOnlyWhileTheCacheLacksItsOwnWrite(t *testing.T) {
	web, wroteAt := types.NamespacedName{Namespace: "team", Name: "web"}, time.Unix(100, 0)
	for _, row := range []struct {
		name, object, cached string
		after, want          time.Duration
	}{
		{"the cache has the replaced version", "web", "9", 0, time.Second},
		{"the cache has an older version", "web", "8", 400 * time.Millisecond, 600 * time.Millisecond},
		{"the cache has the write", "web", "10", 0, 0},
		{"the write has changed nothing, and never arrives", "web", "9", 2 * time.Second, 0},
		{"the object is gone", "web", "", 0, 0},
		{"another object was never written", "shop", "9", 0, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			var writes OwnWrites
			writes.Replaced(web, "9", wroteAt)
			name := types.NamespacedName{Namespace: "team", Name: row.object}
			if got := writes.AwaitCache(name, row.cached, wroteAt.Add(row.after)); got != row.want {
				t.Errorf("it waits for %s, want %s", got, row.want)
			}
		})
	}
}
