package lease

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// stored is a Lease in an API server.
type stored struct {
	mu      sync.Mutex
	record  resourcelock.LeaderElectionRecord
	version int
}

func (s *stored) read() (holder string, version int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.record.HolderIdentity, s.version
}

// replica is a real manager, and its client for the Lease.
type replica struct {
	*Term
	name    string
	lease   *stored
	version int // as last seen
	cutOff  atomic.Bool
	hangs   atomic.Bool // the next request gets no answer
	stop    context.CancelFunc
	ended   chan error
	drained atomic.Bool
}

func (r *replica) Identity() string   { return r.name }
func (r *replica) Describe() string   { return r.name }
func (r *replica) RecordEvent(string) {}

func (r *replica) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	if r.hangs.Swap(false) {
		<-ctx.Done()
		return nil, nil, ctx.Err()
	}
	r.lease.mu.Lock()
	defer r.lease.mu.Unlock()
	if r.cutOff.Load() {
		return nil, nil, errors.New("no answer")
	}
	r.version = r.lease.version
	raw, err := json.Marshal(r.lease.record)
	return new(r.lease.record), raw, err
}

func (r *replica) Create(context.Context, resourcelock.LeaderElectionRecord) error {
	return errors.New("it exists")
}

func (r *replica) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	if r.hangs.Swap(false) {
		<-ctx.Done()
		return ctx.Err()
	}
	r.lease.mu.Lock()
	defer r.lease.mu.Unlock()
	if r.cutOff.Load() || r.version != r.lease.version {
		return errors.New("not written")
	}
	r.version++
	r.lease.record, r.lease.version = record, r.version
	return nil
}

// agreeing answers each request without a network.
type agreeing struct{}

func (agreeing) RoundTrip(*http.Request) (*http.Response, error) {
	return httptest.NewRecorder().Result(), nil
}

func (r *replica) send() error {
	_, err := r.Guard(agreeing{}).RoundTrip(httptest.NewRequest(http.MethodPut, "/", nil))
	return err
}

func start(t *testing.T, name string, lease *stored) *replica {
	r := &replica{name: name, lease: lease, ended: make(chan error, 1)}
	var options manager.Options
	options.Metrics.BindAddress = "0"
	r.Term = Elect(&options, r)
	mgr, err := manager.New(&rest.Config{Transport: agreeing{}}, options)
	if err != nil {
		t.Fatal(err)
	}
	err = mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		<-ctx.Done()
		r.drained.Store(r.send() == nil)
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	r.stop = stop
	go func() { r.ended <- r.Run(ctx, mgr.Start) }()
	time.Sleep(time.Minute)
	return r
}

// withPair runs a test on a fake clock.
func withPair(t *testing.T, test func(t *testing.T, leader, standby *replica)) {
	log.SetLogger(logr.Discard())
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // until the managers have ended
		lease := &stored{}
		leader, standby := start(t, "a", lease), start(t, "b", lease)
		if !leader.Leads() || standby.Leads() || standby.send() != nil {
			t.Fatal("the first must lead, and the second must be free to read")
		}
		test(t, leader, standby)
	})
}

func TestALeaderRenewsEveryTwoSeconds(t *testing.T) {
	withPair(t, func(t *testing.T, leader, _ *replica) {
		if _, writes := leader.lease.read(); writes < 60 || writes > 61 {
			t.Errorf("%d writes in two minutes", writes)
		}
	})
}

func TestAStandbyLeadsSoonAfterAPlannedStop(t *testing.T) {
	withPair(t, func(t *testing.T, leader, standby *replica) {
		stopped := time.Now()
		leader.stop()
		time.Sleep(1200 * time.Millisecond)
		if !standby.Leads() || standby.Began().Before(stopped) {
			t.Errorf("stopped at %s, elected at %s", stopped, standby.Began())
		}
		if err := <-leader.ended; err != nil || leader.Leads() || !leader.drained.Load() {
			t.Errorf("error %v, leads %t, drained %t", err, leader.Leads(), leader.drained.Load())
		}
	})
}

func TestAStandbyStopsAtOnceAndLeavesTheLease(t *testing.T) {
	withPair(t, func(t *testing.T, leader, standby *replica) {
		stopped := time.Now()
		standby.stop()
		err := <-standby.ended
		if holder, _ := leader.lease.read(); err != nil || holder != leader.name || time.Since(stopped) > time.Second {
			t.Errorf("error %v, holder %q, after %s", err, holder, time.Since(stopped))
		}
	})
}

func TestALeaderOutlastsAShortOutage(t *testing.T) {
	withPair(t, func(t *testing.T, leader, _ *replica) {
		leader.cutOff.Store(true)
		time.Sleep(17 * time.Second)
		leader.cutOff.Store(false)
		time.Sleep(time.Minute)
		if !leader.Leads() {
			t.Error(leader.Check())
		}
	})
}

func TestALeaderOutlastsAnUnansweredRenewal(t *testing.T) {
	withPair(t, func(t *testing.T, leader, _ *replica) {
		leader.hangs.Store(true)
		time.Sleep(time.Minute)
		if !leader.Leads() {
			t.Error(leader.Check())
		}
	})
}

func TestAStandbyStillLeadsAfterAnUnansweredRead(t *testing.T) {
	withPair(t, func(t *testing.T, leader, standby *replica) {
		standby.hangs.Store(true)
		leader.stop()
		time.Sleep(15 * time.Second)
		if !standby.Leads() {
			t.Error("the standby does not lead")
		}
	})
}

func TestALeaderThatIsCutOffEndsBeforeTheStandbyLeads(t *testing.T) {
	withPair(t, func(t *testing.T, leader, standby *replica) {
		cut := time.Now()
		leader.cutOff.Store(true)
		if err := <-leader.ended; !errors.Is(err, ErrLost) || standby.Leads() {
			t.Errorf("error %v, the standby leads: %t", err, standby.Leads())
		}
		time.Sleep(25*time.Second - time.Since(cut))
		if !standby.Leads() || leader.drained.Load() {
			t.Errorf("the standby leads: %t, the leader has drained: %t", standby.Leads(), leader.drained.Load())
		}
	})
}

func TestALeaderThatWakesSendsNothingEvenBeforeItsElectionRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &replica{Term: &Term{}, name: "a", lease: &stored{}}
		election, own := lock{r, r.Term}, resourcelock.LeaderElectionRecord{HolderIdentity: "a"}
		if err := election.Update(t.Context(), own); err != nil {
			t.Fatal(err)
		}
		time.Sleep(duration)
		for _, err := range []error{r.send(), election.Update(t.Context(), own)} {
			if !errors.Is(err, ErrLost) {
				t.Errorf("got %v", err)
			}
		}
	})
}

func TestALeaderWhoseClocksStoodStillLeavesTheLeaseOfItsSuccessor(t *testing.T) {
	for _, stops := range []bool{false, true} {
		withPair(t, func(t *testing.T, leader, _ *replica) {
			synctest.Wait()
			other := &replica{lease: leader.lease}
			_, other.version = leader.lease.read()
			if err := other.Update(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: "c", LeaseDurationSeconds: 600}); err != nil {
				t.Fatal(err)
			}
			if stops {
				leader.stop()
			}
			time.Sleep(3 * time.Second)
			if holder, _ := leader.lease.read(); holder != "c" || !errors.Is(leader.send(), ErrLost) {
				t.Errorf("stops %t: holder %q, a request gets %v", stops, holder, leader.send())
			}
		})
	}
}
