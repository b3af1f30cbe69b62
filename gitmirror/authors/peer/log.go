package peer

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

const (
	beatEvery     = 250 * time.Millisecond
	copyWithin    = 3 * time.Second // at the start
	catchUpWithin = time.Second
	handWithin    = time.Second // for a peer to confirm the last entry
)

// Options connect a Log with its peers and its user.
type Options struct {
	Secret  Secret
	Peers   []string // the other replicas, as HOST:PORT
	Address string   // where they reach this one; unused without Peers
	Log     logr.Logger

	// Take is called once for each entry of another process, with the time when that has added it. It must not wait.
	Take func(body json.RawMessage, at time.Time)

	// Memories returns what is needed for longer than Lasts, the most needed last. Take gets these without a time, perhaps twice.
	Memories func() []json.RawMessage

	// Trust is called with the Authority in the Secret, by Open and whenever that has changed.
	Trust func(*Authority) error

	// Answer answers the Ask of a peer.
	Answer func(question []byte) []byte
}

// Log has what all replicas have heard in the last minutes. It is safe for concurrent use.
type Log struct {
	options Options
	peers   []*replica
	server  *manager.Server // nil without peers
	client  *http.Client
	tls     atomic.Pointer[tls.Config]
	shelf   shelf
	copied  chan struct{} // is closed after the first copy
	handed  chan struct{} // gets a value when a peer has all entries of a closed record

	catching sync.Mutex // for CatchUp and leads
	leads    bool
	taking   sync.Mutex // is held until Take has all entries of a batch

	mu     sync.Mutex
	record record
	urgent int64         // the number of the last entry that must not wait
	urged  chan struct{} // is closed and replaced when urgent changes
}

// Open takes the Authority from the Secret, or puts a new one there, and opens the port for peers.
func Open(ctx context.Context, o Options) (*Log, error) {
	l := &Log{
		options: o, record: record{process: rand.Text()[:12], known: progress{}}, shelf: shelf{busy: make(chan struct{}, 1)},
		copied: make(chan struct{}), handed: make(chan struct{}, 1), urged: make(chan struct{}),
	}
	if err := l.updateSecret(ctx, openWithin, func(stored []byte) []byte { return stored }); err != nil {
		return nil, err
	}
	return l, l.listen()
}

// Run exchanges entries until ctx ends, and then leaves them with a peer or in the Secret. The process must listen for evidence all
// that time. stopping is closed when the process is told to stop.
func (l *Log) Run(ctx context.Context, stopping <-chan struct{}) (err error) {
	lasting, end := context.WithCancel(context.WithoutCancel(ctx))
	var serving, working sync.WaitGroup
	if l.server != nil {
		serving.Go(func() { err = l.server.Start(lasting) })
	}
	working.Go(func() { wait.Until(func() { l.with(func(*record) {}) }, beatEvery, ctx.Done()) })
	l.pullAll(ctx, copyWithin)
	l.load(ctx)
	close(l.copied)
	for _, p := range l.peers {
		working.Go(func() { l.follow(ctx, p) })
	}
	l.keepSecret(ctx, stopping)
	working.Wait()
	if l.handOver() {
		l.load(lasting) // an upgrade may just have emptied the Secret
	} else {
		l.store(lasting)
	}
	end()
	serving.Wait()
	return err
}

// handOver closes the record, and reports whether a peer has all of it. The process must have stopped asking its peers. Of two
// that stop together, only one can then get true.
func (l *Log) handOver() bool {
	l.with(func(r *record) {
		r.closed = true
		r.known[r.process]++ // a number that no peer can have yet
		l.urge()
	})
	if !slices.ContainsFunc(l.peers, (*replica).answers) {
		return false
	}
	select {
	case <-l.handed:
		return true
	case <-time.After(handWithin):
		return false
	}
}

// with calls use under the lock, with a record that knows of each stall until now.
func (l *Log) with(use func(*record)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.record.beat(time.Now())
	use(&l.record)
}

func (l *Log) progress() (known progress) {
	l.with(func(r *record) { known = maps.Clone(r.known) })
	return known
}

// Add adds an entry. The peers get it at once if it is urgent, and else within half a second.
func (l *Log) Add(body json.RawMessage, urgent bool) {
	l.with(func(r *record) {
		r.add(entry{Process: r.process, Number: r.known[r.process] + 1, At: time.Now().UTC(), Body: body})
		if urgent {
			l.urge()
		}
	})
}

// urge answers the peers that wait. The caller must hold the lock.
func (l *Log) urge() {
	l.urgent = l.record.known[l.record.process]
	close(l.urged)
	l.urged = make(chan struct{})
}

// batchAfter returns what a process with that progress lacks.
func (l *Log) batchAfter(known progress) (b batch) {
	l.with(func(r *record) { b = r.after(known) })
	if _, met := known[b.Process]; !met {
		b.Memories = l.options.Memories()
	}
	return b
}

func (l *Log) take(b batch) {
	l.taking.Lock()
	defer l.taking.Unlock()
	var news []entry
	l.with(func(r *record) { news = r.merge(b, time.Now()) })
	for _, body := range b.Memories {
		l.options.Take(body, time.Time{})
	}
	for _, e := range news {
		l.options.Take(e.Body, e.At)
	}
}

// Ready returns an error until the process has copied the entries of the Secret, and of each peer that answers.
func (l *Log) Ready(*http.Request) error {
	select {
	case <-l.copied:
		return nil
	default:
		return errors.New("gitmirror still copies the evidence of authors")
	}
}

// CatchUp fetches what the process may have missed. Only the leader calls it, before each use of evidence. The first call, and the
// first after a stall, can take a few seconds; the others return at once. A nil Log does nothing.
func (l *Log) CatchUp() {
	if l == nil {
		return
	}
	<-l.copied
	l.catching.Lock()
	defer l.catching.Unlock()
	var behind bool
	l.with(func(r *record) { behind, r.behind = r.behind, false })
	if behind || !l.leads {
		l.pullAll(context.Background(), catchUpWithin)
	}
	if l.leads {
		return
	}
	l.leads = true
	l.load(context.Background())
	l.with(func(r *record) {
		r.resumed = r.until
		if len(l.peers) == 0 { // a single replica gets no calls before it leads, because it is not ready
			r.since = r.until
		}
	})
}

// Witnessed returns since when some replica has listened without a break, and when this one began to lead or went on after a stall.
func (l *Log) Witnessed() (since, resumed time.Time) {
	l.with(func(r *record) { since, resumed = r.since, r.resumed })
	return since, resumed
}
