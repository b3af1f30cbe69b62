package lease

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

const (
	// duration is how long a standby waits for a renewal.
	duration = 22 * time.Second

	// renewDeadline is how long a leader works without a renewal. It outlasts a short outage of the API server.
	renewDeadline = 20 * time.Second

	// answerWithin bounds each request, so that another one fits before renewDeadline. controller-runtime's own locks take a half too.
	answerWithin = renewDeadline / 2

	// retryPeriod is the least time between two reads of a standby. With client-go's jitter, the most is 1.1s.
	retryPeriod = 500 * time.Millisecond

	// renewEvery spaces the renewals, which client-go would send each retryPeriod.
	renewEvery = 2 * time.Second
)

// Elect sets a manager's options for an election on a Lease, and returns the Term that this process may win.
func Elect(o *manager.Options, on resourcelock.Interface) *Term {
	term := &Term{}
	o.LeaderElection = true
	o.LeaderElectionReleaseOnCancel = true
	o.LeaderElectionResourceLockInterface = lock{on, term}
	o.LeaseDuration = new(duration)
	o.RenewDeadline = new(renewDeadline)
	o.RetryPeriod = new(retryPeriod)
	return term
}

// lock records in a Term what the election reads and writes. Once the Lease is lost, it neither renews nor releases it.
type lock struct {
	resourcelock.Interface
	term *Term
}

// Get ends the Term if the Lease names another holder. Only that shows a pause during which both clocks stood still.
func (l lock) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	record, raw, err := l.Interface.Get(ctx)
	l.term.mu.Lock()
	defer l.term.mu.Unlock()
	if err == nil && l.term.leads && record.HolderIdentity != l.Identity() {
		l.term.lost = fmt.Errorf("%w: its holder is now %q", ErrLost, record.HolderIdentity)
	}
	return record, raw, err
}

func (l lock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.write(ctx, record, l.Interface.Create)
}

func (l lock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	if record.HolderIdentity != "" { // a release does not wait
		l.term.mu.Lock()
		due := l.term.renewed.Add(renewEvery)
		l.term.mu.Unlock()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Until(due)):
		}
	}
	return l.write(ctx, record, l.Interface.Update)
}

type sender func(context.Context, resourcelock.LeaderElectionRecord) error

func (l lock) write(ctx context.Context, record resourcelock.LeaderElectionRecord, send sender) error {
	t, sent := l.term, time.Now()
	if err := t.Check(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	record.RenewTime = metav1.NewTime(sent)
	if err := send(ctx, record); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.began.IsZero() {
		t.began = sent
	}
	t.leads = record.HolderIdentity != ""
	t.renewed = time.Time{}
	if t.leads {
		t.renewed = sent
	}
	return nil
}
