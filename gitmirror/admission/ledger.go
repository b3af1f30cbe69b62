package admission

import (
	"crypto/sha256"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
)

const (
	// keep is how long a request counts. A denied request that is kept longer could be taken for a later one that was missed.
	keep = 15 * time.Second

	// Bounds of a ledger, which then needs about 30 MB.
	maxStates   = 50_000
	maxRequests = 100_000
	maxOfState  = 100
	maxDeleting = 10_000
	maxManagers = 1000
)

// state is what a request starts from: a version of an object, its absence before a creation, or any version for a deletion.
type state = fact.Key

type content [sha256.Size]byte

// request is one call of the API server.
type request struct {
	user     string
	at       time.Time
	scales   bool // it went to /scale, and has only replicas
	replicas int64
	content  content // zero for a creation or deletion, whose uid says all
}

// ledger has the requests of the last seconds. It reads no clock.
type ledger struct {
	requests *simplelru.LRU[state, []request] // in the order of their newest request
	count    int
	deleting *simplelru.LRU[types.UID, request] // objects that wait for finalizers
	applying *simplelru.LRU[string, string]     // the applier's field manager that a user has sent

	// doubtUntil is when the last request that did not fit would have expired. Before that, a true author may be missing.
	doubtUntil time.Time
}

func newLedger() *ledger {
	l := &ledger{}
	l.requests, _ = simplelru.NewLRU(maxStates, func(_ state, gone []request) { l.count -= len(gone) }) // only a size below 1 fails
	l.deleting, _ = simplelru.NewLRU[types.UID, request](maxDeleting, nil)
	l.applying, _ = simplelru.NewLRU[string, string](maxManagers, nil)
	return l
}

// record keeps a request, and reports whether there was room for it.
func (l *ledger) record(from state, r request) bool {
	expired := func(old request) bool { return r.at.Sub(old.at) > keep }
	for _, oldest, ok := l.requests.GetOldest(); ok && expired(oldest[len(oldest)-1]); _, oldest, ok = l.requests.GetOldest() {
		l.requests.RemoveOldest()
	}
	known, _ := l.requests.Peek(from)
	if l.count >= maxRequests || len(known) >= maxOfState && !expired(known[0]) || known == nil && l.requests.Len() == maxStates {
		l.doubtUntil = r.at.Add(keep)
		return false
	}
	next := append(slices.DeleteFunc(slices.Clone(known), func(old request) bool {
		same := old
		same.at = r.at
		return expired(old) || same == r // the API server calls again for each of its retries
	}), r)
	l.count += len(next) - len(known)
	l.requests.Add(from, next)
	return true
}

// only returns a request from a state that fits, if all that fit are of one user.
func (l *ledger) only(from state, now time.Time, fits func(request) bool) (found request, ok bool) {
	all, _ := l.requests.Peek(from)
	if len(all) == 0 || now.Sub(all[len(all)-1].at) > keep || now.Before(l.doubtUntil) {
		return request{}, false
	}
	for _, r := range all {
		switch {
		case !fits(r):
		case ok && r.user != found.user:
			return request{}, false
		default:
			found, ok = r, true
		}
	}
	return found, ok
}

func anyRequest(request) bool { return true }

// saw returns the request that made the change from old to next. old is nil for a new object, and next for a deleted one.
// It must see each change, because a deletion may belong to an earlier one, which set the deletionTimestamp.
func (l *ledger) saw(old, next *unstructured.Unstructured, now time.Time) (request, bool) {
	switch {
	case old == nil:
		return l.only(fact.CreationOf(next.GetUID()), now, anyRequest)
	case next == nil && old.GetDeletionTimestamp() != nil:
		return l.deleting.Peek(old.GetUID())
	case next == nil:
		return l.only(fact.DeletionOf(old.GetUID()), now, anyRequest)
	case next.GetDeletionTimestamp() != nil:
		if r, known := l.only(fact.DeletionOf(old.GetUID()), now, anyRequest); known && old.GetDeletionTimestamp() == nil {
			l.deleting.Add(old.GetUID(), r)
		}
		return request{}, false
	}
	from := state{UID: old.GetUID(), ResourceVersion: old.GetResourceVersion()}
	if !l.requests.Contains(from) {
		return request{}, false
	}
	made := contentOf(next.Object)
	before, _, _ := unstructured.NestedInt64(old.Object, "spec", "replicas")
	after, scaled, _ := unstructured.NestedInt64(next.Object, "spec", "replicas")
	return l.only(from, now, func(r request) bool {
		return !r.scales && r.content == made || r.scales && scaled && before != after && r.replicas == after
	})
}

// contentOf returns a hash of an object without what the API server sets after admission.
func contentOf(object map[string]any) content {
	fields := maps.Clone(object)
	metadata, _ := fields["metadata"].(map[string]any)
	metadata = maps.Clone(metadata)
	for _, key := range []string{"managedFields", "resourceVersion", "generation", "creationTimestamp"} {
		delete(metadata, key)
	}
	delete(fields, "status")
	fields["metadata"] = metadata
	text, _ := json.Marshal(fields) // it came from JSON
	return sha256.Sum256(text)
}
