package mirror

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/helm"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger/bookmark"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/internal/git/store"
)

// running is a mirrored target. Each target has its own subscriptions and its own queue, so that targets do not wait
// for each other.
//
// One goroutine, the owner, has its state and steps the core. The owner never waits for another part or for the mirror's lock.
// An effect that may block goes back to the sender of the event. So a full branch worker stops the watches, and State still answers.
type running struct {
	name    types.NamespacedName
	mirror  *Mirror
	branch  *owned
	cluster *cluster.Cluster
	queue   *audit.Joiner[target.Change]
	sources sync.WaitGroup // the goroutines that feed the queue
	memory  *memory
	resumes bool    // the last process has left marks
	listing listing // only listFiles uses it
	scanned scanned // only scan uses it
	pins    pins    // only reportPins uses it

	carriers sync.WaitGroup // the goroutines of carry
	finished sync.Once      // a removal and a stop may both call finish

	inspection inspection
	dryRuns    dryRuns

	passing        sync.Mutex                    // keeps the order of the edits that passOnEdits sends
	contents       atomic.Pointer[knownContents] // the newest result of contentsOf; may be nil
	unownedAtStart atomic.Int32                  // how many objects from before the start have no owner

	following atomic.Bool // tick is reading
	nextSyncs helm.NextSyncs
	checking  atomic.Bool // checkRefusals is reading, or pauses
	digesting atomic.Bool // makeDigests is rendering, or pauses
	vetting   atomic.Bool // beginShortStays is checking the names of fields

	ctx      context.Context
	cancel   context.CancelFunc
	waits    context.Context // of the waits for authors of edits from before the start; a stop ends it first
	endWaits context.CancelFunc

	inbox chan func()   // nil ends the owner
	ended chan struct{} // closed when it has ended

	// Only the owner uses these.
	state    *target.State
	listed   v1alpha1.EditTrail // its changes and files
	unfollow context.CancelFunc // ends the subscription to the Fetcher; may be nil

	hasFetchedForMove func() bool // nil unless succeed waits for a fetch; only the owner uses it

	unannounced []target.PushedCommit // the commits without an Event; only the owner uses it

	// The owner publishes these for all goroutines.
	target   atomic.Pointer[setup]
	snapshot atomic.Pointer[target.Snapshot]
}

// setup is a Target with the parts that serve it. It is replaced, never changed.
type setup struct {
	Target
	repo *store.Repository
	subs map[target.Resource]*watch.Subscription

	subscribedAt map[target.Resource]time.Time // of each of the subs

	lastApplied string // the newest commit that is known to be applied, also during an operation; may be empty
}

// newRunning starts a target without subscriptions.
func (m *Mirror) newRunning(t Target, b *owned, marks bookmark.Set) *running {
	if t.Proposes == nil {
		t.Before.PullRequest, t.Before.LastPullRequest = nil, nil
	}
	r := &running{
		name: t.Name, mirror: m, branch: b, cluster: t.Cluster, memory: newMemory(),
		queue: audit.NewJoiner[target.Change](t.Cluster.Authors.Audit, t.Cluster.Authors.Wait),
		inbox: make(chan func()), ended: make(chan struct{}), state: target.New(t.Spec, t.Before, time.Now()), listed: t.Before.EditTrail,
	}
	r.queue.Name = func(c target.Change) string { return c.Intent().Object.String() }
	r.state.LoadBookmarks(marks, b.key.journal())
	r.resumes = len(marks.Watches) > 0
	r.ctx, r.cancel = context.WithCancel(m.ctx)
	r.waits, r.endWaits = context.WithCancel(r.ctx)
	r.target.Store(&setup{})
	go func() {
		defer close(r.ended)
		for f := <-r.inbox; f != nil; f = <-r.inbox {
			f()
		}
	}()
	r.carry(r.runQueue)
	m.workers.Go(r.inspect)
	return r
}

// own has the owner call f, and waits for that. It reports false if the target has ended.
func (r *running) own(f func()) bool {
	done := make(chan struct{})
	select {
	case r.inbox <- func() { f(); close(done) }:
		<-done
		return true
	case <-r.ended:
		return false
	}
}

// change has the owner call f, which reports whether it has changed the state. If so, the target has news.
func (r *running) change(f func() bool) {
	r.own(func() {
		if f() {
			r.mirror.news.Add(news{target: r.name})
		}
	})
}

// end ends the target. When it returns, the owner does nothing any more.
func (r *running) end() {
	r.cancel()
	select {
	case r.inbox <- nil:
	case <-r.ended:
	}
}

// send has the owner step an event, and performs the effects. There are none if the target has ended.
func (r *running) send(e target.Event) (out target.Effects) {
	r.own(func() { out = r.step(e) })
	r.perform(r.ctx, out)
	return out
}

// step steps the core, and starts what runs in the background. Only the owner calls it.
func (r *running) step(e target.Event) target.Effects {
	out := r.state.Step(time.Now(), e)
	r.snapshot.Store(new(r.state.Snapshot()))
	if _, isChange := e.(target.Changed); isChange {
		r.inspection.changes.Add(1)
	}
	t := r.target.Load()
	for _, edit := range out.Park { // before the ValuesSearch, which submits the same edit
		r.branch.worker.Park(edit)
	}
	if out.Unpark != "" {
		r.branch.worker.Unpark(out.Unpark)
	}
	if out.Yield != nil {
		r.branch.worker.Yield(*out.Yield)
	}
	if out.Explanation != nil {
		r.branch.worker.Explain(*out.Explanation)
	}
	if out.EditSearch != nil {
		r.carry(func() { r.compare(t, *out.EditSearch) })
	}
	if out.Check != nil {
		r.mirror.lines.Go(func() { r.checkApply(t, *out.Check) })
	}
	if out.ValuesSearch != nil {
		r.carry(func() { r.trace(t, *out.ValuesSearch) })
	}
	if out.News {
		r.mirror.news.Add(news{target: r.name})
	}
	return out
}

// perform performs the effects that may block. Edits go first, because a later edit must not overtake them while an Event is written.
func (r *running) perform(ctx context.Context, out target.Effects) {
	opts := &r.mirror.opts
	if out.Skipped != "" {
		opts.Metrics.skipped(out.Skipped)
	}
	if out.Deleted != nil {
		r.noteDeletion(*out.Deleted)
	}
	r.submit(out)
	if out.Unproven != nil {
		opts.Log.Info("change left out, because no audit event names an editor", "target", r.name, "object", out.Unproven.String())
	}
	if out.Unreported > 0 {
		opts.Log.Info("some refused edits have no Event", "target", r.name, "count", out.Unreported)
	}
	for _, refused := range out.Refused {
		opts.Metrics.countRefusal(refused.Intent.Object, refused.Refusal.Code)
		opts.Log.Info("edit refused", "target", r.name, "object", refused.Intent.Object.String(), "author", refused.Author.Name, "reason", refused.Refusal.Reason)
	}
	r.notify(ctx, out.Notices)
}

// set changes how the target is mirrored. Only the owner calls it.
func (r *running) set(t Target, repo *store.Repository) {
	t.Resources = r.step(target.Set{Spec: t.Spec}).Watch
	r.step(target.HoldObserved{WithoutRun: t.HeldWithoutRun, Listed: t.Before.Existing})
	r.connect(t, repo)
	r.followBranch()
}

// connect subscribes to the resources of t, ends other subscriptions, and gives t to the branch worker. Only the owner calls it.
func (r *running) connect(t Target, repo *store.Repository) {
	old := r.target.Load()
	subs := map[target.Resource]*watch.Subscription{}
	subscribedAt := map[target.Resource]time.Time{}
	for _, res := range t.Resources {
		res = res.Watched()
		subs[res] = cmp.Or(subs[res], old.subs[res])
		if subs[res] == nil {
			subs[res] = r.subscribe(res)
		}
		subscribedAt[res] = cmp.Or(old.subscribedAt[res], time.Now())
	}
	next := &setup{Target: t, repo: repo, subs: subs, subscribedAt: subscribedAt, lastApplied: cmp.Or(t.Settled, t.Applied, old.lastApplied)}
	r.target.Store(next) // first, because a plan asks the watches for secrets
	r.branch.worker.SetTarget(t.Name, r.settings(r.target.Load()))
	if t.Fetcher != old.Fetcher {
		r.follow(t.Fetcher)
	}
	for res, sub := range subs {
		if old.subs[res] == nil {
			r.sources.Go(func() { r.consider(sub, res) })
		}
	}
	for res, sub := range old.subs {
		if subs[res] == nil {
			sub.Close()
		}
	}
}

func scopeOf(res target.Resource) watch.Scope {
	return watch.Scope{Resource: res.GroupVersionResource, Namespace: res.Namespace}
}

// branchState returns the newest state of the target's branch.
func (r *running) branchState() branch.Snapshot { return r.branch.worker.Snapshot() }

// watches reports whether the target is in the mode Watch. Another mode gets another running.
func (r *running) watches() bool { return r.branch.key.watches }
