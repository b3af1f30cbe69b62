package audit

import (
	"slices"
	"sync"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
)

// maxArgoCDRequests bounds an ArgoCDLog, which then needs about 3 MB.
const maxArgoCDRequests = 10_000

// ArgoCDLog keeps the newest requests of argocd-server that one source of evidence has seen. The zero ArgoCDLog is empty. It is safe for
// concurrent use.
type ArgoCDLog struct {
	mu       sync.Mutex
	requests []fact.ArgoCDRequest // in the order of their arrival
	dropped  time.Time            // of the newest request that is gone
}

// Add keeps a request. Requests may come twice, and in any order.
func (l *ArgoCDLog) Add(r fact.ArgoCDRequest) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.requests) == maxArgoCDRequests {
		if oldest := l.requests[0]; oldest.At.After(l.dropped) {
			l.dropped = oldest.At
		}
		l.requests = l.requests[1:]
	}
	l.requests = append(l.requests, r)
}

// UserOf returns the user of Argo CD who has asked for a write. It returns "" in doubt, or if a request of that time is gone.
func (l *ArgoCDLog) UserOf(w fact.ArgoCDWrite) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.At.Sub(l.dropped) <= fact.ArgoCDWindow {
		return ""
	}
	var near []fact.ArgoCDRequest
	for _, r := range l.requests {
		if w.IsNear(r) {
			near = append(near, r)
		}
	}
	slices.SortStableFunc(near, func(a, b fact.ArgoCDRequest) int { return a.At.Compare(b.At) })
	return w.User(near)
}
