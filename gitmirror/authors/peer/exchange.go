package peer

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

const (
	// holdFor is how long a peer's request waits for an urgent entry. The API server waits twice as long for a webhook, so a leader
	// that misses a call has the standby's entry before the write happens.
	holdFor = 500 * time.Millisecond

	askWithin  = 300 * time.Millisecond
	pullWithin = 10 * time.Second
	retryAfter = 250 * time.Millisecond
	maxMessage = 4 * maxBytes
)

// replica is another gitmirror.
type replica struct {
	address  string
	answered atomic.Pointer[time.Time] // nil if the last request has failed
}

func (p *replica) answers() bool {
	last := p.answered.Load()
	return last != nil && time.Since(*last) < 3*holdFor
}

// pull is the request for a batch.
type pull struct {
	Known progress `json:"known"`
	Hold  bool     `json:"hold"` // see holdFor
}

func (l *Log) listen() error {
	if len(l.options.Peers) == 0 {
		return nil
	}
	for _, address := range l.options.Peers {
		l.peers = append(l.peers, &replica{address: address})
	}
	listener, err := net.Listen("tcp", l.options.Address)
	if err != nil {
		return fmt.Errorf("listen for peers: %w", err)
	}
	routes := http.NewServeMux()
	routes.HandleFunc("POST /v1/pull", l.servePull)
	routes.HandleFunc("POST /v1/ask", func(w http.ResponseWriter, call *http.Request) {
		if question, err := io.ReadAll(call.Body); err == nil {
			_, _ = w.Write(l.options.Answer(question)) // the peer goes on without an answer
		}
	})
	current := func(*tls.ClientHelloInfo) (*tls.Config, error) { return l.tls.Load(), nil }
	l.server = &manager.Server{
		Name: "peers", ShutdownTimeout: new(time.Second), Listener: tls.NewListener(listener, &tls.Config{GetConfigForClient: current}),
		Server: &http.Server{
			Handler: http.MaxBytesHandler(routes, maxMessage), ReadTimeout: pullWithin, WriteTimeout: pullWithin, IdleTimeout: 2 * time.Minute,
			ErrorLog: slog.NewLogLogger(logr.ToSlogHandler(l.options.Log), slog.LevelDebug),
		},
	}
	// With HTTP/1, a request that times out closes its connection. So the next one reaches the pod that has the address now.
	l.client = &http.Client{Transport: &http.Transport{
		ResponseHeaderTimeout: copyWithin, IdleConnTimeout: time.Minute, MaxIdleConnsPerHost: 16,
		DialTLSContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: copyWithin}, Config: l.tls.Load()}
			return dialer.DialContext(ctx, network, address)
		},
	}}
	return nil
}

func (l *Log) servePull(w http.ResponseWriter, call *http.Request) {
	var asked pull
	if err := json.NewDecoder(call.Body).Decode(&asked); err != nil {
		http.Error(w, "this is no pull", http.StatusBadRequest)
		return
	}
	var urged <-chan struct{}
	l.with(func(r *record) {
		if asked.Known[r.process] < l.urgent {
			return
		}
		urged = l.urged
		if r.closed && len(l.handed) == 0 {
			l.handed <- struct{}{}
		}
	})
	if asked.Hold && urged != nil {
		select {
		case <-urged:
		case <-time.After(holdFor):
		}
	}
	_ = json.NewEncoder(w).Encode(l.batchAfter(asked.Known)) // the peer asks again
}

// follow takes the entries of a peer until ctx ends.
func (l *Log) follow(ctx context.Context, p *replica) {
	failed := false
	for {
		err := l.pull(ctx, p, pullWithin, true)
		if ctx.Err() != nil {
			return
		}
		if failed != (err != nil) {
			failed = err != nil
			l.options.Log.Info("the state of a peer has changed", "address", p.address, "answers", !failed, "problem", err)
		}
		if failed {
			time.Sleep(retryAfter)
		}
	}
}

func (l *Log) pullAll(ctx context.Context, within time.Duration) {
	var all sync.WaitGroup
	for _, p := range l.peers {
		all.Go(func() { _ = l.pull(ctx, p, within, false) }) // follow tries again, and reports
	}
	all.Wait()
}

func (l *Log) pull(ctx context.Context, p *replica, within time.Duration, hold bool) error {
	question, _ := json.Marshal(pull{Known: l.progress(), Hold: hold}) // these types cannot fail
	answer, err := l.post(ctx, p, "/v1/pull", question, within)
	if err != nil {
		return err
	}
	var b batch
	if err := json.Unmarshal(answer, &b); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	l.take(b)
	p.answered.Store(new(time.Now()))
	return nil
}

// Ask returns the first Answer of a peer that is not empty, or nil. A peer has 300 ms. If it misses that, it is left out until it
// has answered a pull.
func (l *Log) Ask(ctx context.Context, question []byte) []byte {
	for _, p := range l.peers {
		if !p.answers() {
			continue
		}
		answer, err := l.post(ctx, p, "/v1/ask", question, askWithin)
		if err == nil && len(answer) > 0 {
			return answer
		}
	}
	return nil
}

func (l *Log) post(ctx context.Context, p *replica, path string, body []byte, within time.Duration) ([]byte, error) {
	bounded, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	call, err := http.NewRequestWithContext(bounded, http.MethodPost, "https://"+p.address+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	answer, err := l.client.Do(call)
	if err != nil {
		if ctx.Err() == nil {
			p.answered.Store(nil)
		}
		return nil, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the peer answers %s", answer.Status)
	}
	return io.ReadAll(io.LimitReader(answer.Body, maxMessage))
}
