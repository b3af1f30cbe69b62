package mirror

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"

	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

var slowTeam = types.NamespacedName{Namespace: "shop", Name: "slow"}

// stall blocks its callers until the test ends.
type stall struct {
	test    *testing.T
	callers atomic.Int32
}

func (s *stall) wait() {
	s.callers.Add(1)
	<-s.test.Context().Done()
}

// noteChangeOfApps sets changed when the reconcilers of the target apps are woken.
func noteChangeOfApps(changed *atomic.Bool) func(*Options) {
	return func(o *Options) {
		o.Changed = func(_ context.Context, name types.NamespacedName) {
			if name == apps {
				changed.Store(true)
			}
		}
	}
}

func TestATargetDoesNotWaitForTheEventsOfAnother(t *testing.T) {
	events := stall{test: t}
	var changed atomic.Bool
	s := begin(t, noteChangeOfApps(&changed), func(o *Options) {
		o.Refused = func(context.Context, types.NamespacedName, core.Notice) { events.wait() }
	})
	s.server.Push("main", "bob", "twice", map[string]string{"slow/a.yaml": manifestOf("web", "1"), "slow/b.yaml": manifestOf("web", "1")})
	s.put("web", "1", "1")
	slow := s.target()
	slow.Name, slow.Folder = slowTeam, "slow"
	s.set(slow)
	s.eventually("the watch", func() bool {
		state, _ := s.mirror.State(slowTeam)
		return !state.Blind
	})
	s.put("web", "2", "2")
	s.eventually("the Event of the refusal", func() bool { return events.callers.Load() > 0 })

	other := s.target()
	other.Resources[0].Namespace = "elsewhere"
	s.set(other)
	s.eventually("news of the other target", changed.Load)
}

func TestATargetDoesNotWaitForTheBuildsOfAnother(t *testing.T) {
	builds := stall{test: t}
	var changed atomic.Bool
	s := begin(t, noteChangeOfApps(&changed), func(o *Options) {
		o.Build = func(team string) render.Build {
			return func(folder string, files map[string][]byte) ([]json.RawMessage, error) {
				if team != apps.String() {
					builds.wait()
				}
				return kustomize.Build(folder, files)
			}
		}
	})
	s.server.Push("main", "bob", "overlay", map[string]string{
		"slow/web.yaml": manifestOf("web", "1"), "slow/kustomization.yaml": "resources: [web.yaml]\nnamePrefix: slow-\n",
	})
	slow := s.target()
	slow.Name, slow.Folder = slowTeam, "slow"
	slow.Resources[0].Served = "v1 v2" // only a build shows which version the folder has
	s.set(slow)
	const readers = 4 // readFolder, listFiles, scan and inspect
	s.eventually("the builds", func() bool { return builds.callers.Load() >= readers })

	s.set(s.target())
	s.eventually("news of the other target", changed.Load)
	s.until("the files of the other target", func(state core.Report) bool { return state.Trail.FileCount == 1 })
}

func TestCallsForOneItemNeverOverlapAndAStopWaitsForThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queue := workqueue.NewTyped[string]()
		endCall := make(chan struct{})
		var calls atomic.Int32
		var ended atomic.Bool
		go func() {
			serve(queue, func(string) {
				calls.Add(1)
				<-endCall
			})
			ended.Store(true)
		}()
		for range 3 {
			queue.Add("apps")
			synctest.Wait()
		}
		if calls.Load() != 1 {
			t.Errorf("%d calls run at the same time", calls.Load())
		}
		endCall <- struct{}{}
		synctest.Wait()
		queue.ShutDown()
		synctest.Wait()
		if calls.Load() != 2 || ended.Load() {
			t.Errorf("%d calls, want 2; serve has returned during the last: %t", calls.Load(), ended.Load())
		}
		close(endCall)
	})
}

func TestASlowJobIsNotRepeatedAndStopsNoOtherTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer stop()
		var slow, quick atomic.Int32
		repeat(ctx, time.Second, func() []*atomic.Int32 { return []*atomic.Int32{&slow, &quick} }, func(jobs *atomic.Int32) {
			if jobs.Add(1); jobs == &slow {
				<-ctx.Done()
			}
		})
		if slow.Load() != 1 || quick.Load() != 3 {
			t.Errorf("the slow target has had %d jobs, want 1; the other %d, want 3", slow.Load(), quick.Load())
		}
	})
}
