// Package lease elects the one gitmirror that writes, and stops it before another one can be elected.
//
// The election is controller-runtime's. That alone lets a leader go on after a pause: it counts its deadline from the next
// attempt to renew, and then releases the Lease of its successor. A Term counts from the last renewal.
//
// A write that has passed Term.Check can still arrive late. So each write must also name the version that it replaces.
package lease

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// ErrLost means that another gitmirror may lead. The process must end without any further write.
var ErrLost = errors.New("this gitmirror has lost its Lease")

// Term is the time during which this process leads. It is safe for concurrent use.
type Term struct {
	mu      sync.Mutex
	leads   bool
	began   time.Time
	renewed time.Time // when the last successful renewal was sent; zero while this process has no Lease
	lost    error
}

// Alone returns the Term of a process without an election. It begins now, and never ends.
func Alone() *Term { return &Term{leads: true, began: time.Now()} }

// Began returns when this process was elected, or the zero time.
func (t *Term) Began() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.began
}

// Leads reports whether this process is the leader now.
func (t *Term) Leads() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.leads && t.check() == nil
}

// Check returns ErrLost once the last renewal is too old, and from then on. It returns nil on a standby.
func (t *Term) Check() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.check()
}

func (t *Term) check() error {
	if t.lost != nil || t.renewed.IsZero() {
		return t.lost
	}
	// The monotonic clock stands still while a machine is suspended, and the wall clock can be set back.
	age := max(time.Since(t.renewed), time.Since(t.renewed.Round(0)))
	if age >= renewDeadline {
		t.lost = fmt.Errorf("%w: the last renewal was %s ago", ErrLost, age.Round(time.Second))
	}
	return t.lost
}

// Run returns the result of work. If the Lease is lost, it returns ErrLost and neither stops work nor waits for it, because a stop
// would push the last edits.
func (t *Term) Run(ctx context.Context, work func(context.Context) error) error {
	returned := make(chan error, 1)
	go func() { returned <- work(ctx) }()
	for t.Check() == nil {
		select {
		case err := <-returned:
			return err
		case <-time.After(retryPeriod):
		}
	}
	return t.Check()
}

// Guard returns a transport that sends nothing once the Lease is lost.
func (t *Term) Guard(next http.RoundTripper) http.RoundTripper { return guarded{t, next} }

type guarded struct {
	term *Term
	next http.RoundTripper
}

func (g guarded) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := g.term.Check(); err != nil {
		if request.Body != nil {
			request.Body.Close()
		}
		return nil, err
	}
	return g.next.RoundTrip(request)
}

// WrappedRoundTripper lets client-go reach the connections.
func (g guarded) WrappedRoundTripper() http.RoundTripper { return g.next }
