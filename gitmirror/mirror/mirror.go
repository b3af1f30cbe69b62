package mirror

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/helm"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger/bookmark"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/internal/git/forge"
	"github.com/holdfast-gitops/holdfast/internal/git/store"
	"github.com/holdfast-gitops/holdfast/internal/git/store/bases"
	"github.com/holdfast-gitops/holdfast/internal/recent"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	// indexedFiles limits how many files of all repositories have their documents in memory.
	indexedFiles = 50_000
	// handOver limits how long a stop or a removal waits until the last changes have reached their branch workers.
	// They wait for their authors for audit.Grace at most.
	handOver = audit.Grace + 2*time.Second
)

// Options configure a Mirror. All fields are required.
type Options struct {
	Build   func(team string) render.Build // a team gets one build at a time
	Charts  *helm.Charts
	Bases   *bases.Fetcher // may be nil; then no remote base is read
	DataDir string         // for repositories; created if missing
	Poll    time.Duration  // how often to check the tip of each branch

	Pace          time.Duration // the least time between two pushes of a branch; may be 0
	MaxFetchBytes int64         // 0: the default of the package store

	// Hosts are the only Git hosts to contact. Empty: all.
	Hosts store.Hosts
	// Providers returns all GitProviders. The stores of others are removed.
	Providers func(ctx context.Context) ([]types.NamespacedName, error)
	// Credentials returns the credentials of a GitProvider. It is called each time they are needed.
	Credentials func(ctx context.Context, provider types.NamespacedName) (store.Credentials, error)
	// Signer returns a signer with the key in a Secret.
	Signer func(ctx context.Context, secret types.NamespacedName) (store.Signer, error)
	// ProofKey returns the key that proves the commits of review branches.
	ProofKey func(context.Context) (branch.ProofKey, error)
	// Backup may be nil. Then no watch resumes.
	Backup Backup
	// Changed is called for each target whose State may have changed. It may block. Calls for different targets may overlap.
	Changed func(ctx context.Context, target types.NamespacedName)
	// Refused is called once for each edit that cannot be written to Git. It may block.
	Refused func(ctx context.Context, name types.NamespacedName, n target.Notice)
	// Committed is called once for each commit of edits. It may block, and may be nil.
	Committed func(ctx context.Context, name types.NamespacedName, a Announcement)
	// EndApplies is called at a stop, when no apply is asked for any more and edits are still seen. It returns when no apply runs.
	EndApplies func(ctx context.Context)
	// EndWatches is called after EndApplies. It returns when the watches of all clusters have ended.
	EndWatches func()
	// Ended is called after the last push, for each target whose status lacks records.
	Ended   func(ctx context.Context, name types.NamespacedName, last target.Report) error
	Metrics *Metrics
	Log     logr.Logger
}

// Mirror mirrors targets. Make it with New and call Start once. Set, Remove and State are safe for concurrent use.
type Mirror struct {
	opts    Options
	index   *render.Renderer // it cannot build; use planner
	history *history.Cache
	forges  *forge.Pool
	credits credits
	leftOut *recent.Cache[appKey, []v1alpha1.LeftOutAccount] // of the targets that have ended
	news    *workqueue.Typed[news]
	// A stop ends the parts in the order of the data: the streams, then the lines, then the branch workers.
	ctx     context.Context // of the lines and the workers
	cancel  context.CancelFunc
	lines   sync.WaitGroup // one for each target, from its streams to its branch worker
	workers sync.WaitGroup // of the branches, and of the inspections

	inspecting *semaphore.Weighted // the targets that inspect releases
	reading    *semaphore.Weighted // the targets whose folders readFolder renders

	// A change of a target shares changing, so that none follows the stop. It does not hold mu while it waits for a busy target.
	changing sync.RWMutex

	mu       sync.RWMutex // of the lists of parts; the state of a part is its own
	stopping bool         // written with both locks
	targets  map[types.NamespacedName]*running
	branches map[branchKey]*owned
	repos    map[repoKey]*store.Repository

	workersIn map[string]int // by store; a reaped worker counts until it has ended
}

// errStopping is the error of Set while the program ends.
var errStopping = fmt.Errorf("gitmirror is stopping: %w", context.Canceled)

// New returns a Mirror without targets.
func New(o Options) *Mirror {
	ctx, cancel := context.WithCancel(context.Background())
	return &Mirror{
		opts: o, index: render.New(indexedFiles, nil), news: workqueue.NewTyped[news](), ctx: ctx, cancel: cancel,
		history:  history.NewCache(),
		forges:   forge.NewPool(),
		leftOut:  recent.NewCounted[appKey, []v1alpha1.LeftOutAccount](maxEndedApps),
		targets:  map[types.NamespacedName]*running{},
		branches: map[branchKey]*owned{},
		repos:    map[repoKey]*store.Repository{},

		workersIn:  map[string]int{},
		inspecting: semaphore.NewWeighted(inspectAtOnce),
		reading:    semaphore.NewWeighted(rendersAtOnce),
	}
}

// planner returns a Planner whose builds count against a GitTarget. Its namespace is no team: holdfast adopt puts all
// GitTargets into one.
func (m *Mirror) planner(t Target) writeback.Planner {
	return writeback.Planner{Renderer: m.indexOf(t).With(m.opts.Build(t.Name.String()))}
}

// Start calls Changed and Refused until ctx is done. Then it lets applies end, ends the streams, lets the last changes get their
// authors, pushes them, and returns when all parts have ended.
func (m *Mirror) Start(ctx context.Context) error {
	var teller sync.WaitGroup
	teller.Go(func() { serve(m.news, func(n news) { m.tell(ctx, n) }) })
	teller.Go(func() { repeat(ctx, sampleEvery, m.all, (*running).listFiles) })
	teller.Go(func() { repeat(ctx, sampleEvery, m.all, func(r *running) { r.scan(ctx) }) }) // a scan may take many builds, so nothing waits for it
	teller.Go(func() { repeat(ctx, sampleEvery, m.all, func(r *running) { r.tick(ctx) }) })
	teller.Go(func() { repeat(ctx, sampleEvery, m.all, (*running).reportPins) })
	teller.Go(func() { repeat(ctx, sampleEvery, m.all, (*running).registerSecrets) })
	teller.Go(func() {
		_ = wait.PollUntilContextCancel(ctx, sweepEvery, false, func(ctx context.Context) (bool, error) { // only ctx ends it
			m.age()
			if err := m.sweep(ctx); err != nil {
				m.opts.Log.Error(err, "stores of deleted GitProviders stay on disk")
			}
			return false, nil
		})
	})
	<-ctx.Done()
	m.changing.Lock()
	m.mu.Lock()
	m.stopping = true
	for _, r := range m.targets {
		r.send(target.Stopping{})
	}
	m.mu.Unlock()
	m.changing.Unlock()
	m.opts.EndApplies(context.WithoutCancel(ctx))
	m.stop()
	m.news.ShutDown()
	teller.Wait()
	for _, r := range m.all() {
		r.look(context.WithoutCancel(ctx)) // for the refusals of the last push
		last, _ := m.State(r.name)
		stored := r.target.Load().Before
		var err error
		if !equality.Semantic.DeepEqual(last.Trail.Committed, stored.Committed) || len(last.Refused)+len(last.Temporary)+len(last.Undeployed)+len(last.Trail.Watched) > 0 {
			err = m.opts.Ended(context.WithoutCancel(ctx), r.name, last)
		}
		if err != nil {
			m.opts.Log.Error(err, "the status lacks the last edits", "target", r.name)
		} else {
			m.Reported(r.name, last.Bookmarks)
		}
		r.end()
	}
	return nil
}

func (m *Mirror) stop() {
	for _, r := range m.all() {
		m.lines.Go(r.finish)
	}
	m.opts.EndWatches()
	awaitHandOver(m.lines.Wait)
	m.cancel()
	m.lines.Wait()
	m.workers.Wait()
}

// Set starts mirroring a target, or changes how it is mirrored.
func (m *Mirror) Set(t Target) error {
	marks := m.takeMarks(t.Name)
	m.changing.RLock()
	defer m.changing.RUnlock()
	if m.stopping {
		return errStopping
	}
	t.complete()
	unchanged, repo, err := m.startOrReplace(t, marks)
	if unchanged != nil {
		unchanged.own(func() { unchanged.set(t, repo) })
	}
	return err
}

// startOrReplace starts a target that is new, or that has got another branch or cluster. Otherwise it returns the target as it runs,
// and its repository.
func (m *Mirror) startOrReplace(t Target, marks bookmark.Set) (unchanged *running, _ *store.Repository, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	b, err := m.branch(t)
	if err != nil {
		return nil, nil, err
	}
	r := m.targets[t.Name]
	var moved []branch.Edit
	switch {
	case r == nil:
	case r.branch != b:
		old := r.target.Load()
		if old.Provider == t.Provider && old.Branch == t.Branch && old.Folder == t.Folder && !old.Watches { // a watched edit is never pushed
			moved = r.branch.worker.MoveTarget(t.Name) // as when a rejected push makes the user turn pull requests on
		}
		m.remove(t.Name, r)
		r = nil
	case r.cluster != t.Cluster: // the branch worker keeps the edits of the old one
		r.end()
		r = nil
	}
	b.targets[t.Name] = struct{}{}
	if r != nil {
		return r, b.repo, nil
	}
	r = m.newRunning(t, b, marks)
	m.inheritLeftOut(r, t)
	m.targets[t.Name] = r
	m.news.Add(news{target: t.Name})
	r.own(func() { r.set(t, b.repo) })
	b.worker.Adopt(t.Name, moved)
	return nil, nil, nil
}

// Pause keeps the edits of a target out of Git until the next Set. It does nothing if the target is not mirrored.
func (m *Mirror) Pause(name types.NamespacedName) {
	m.changing.RLock()
	defer m.changing.RUnlock()
	if r := m.running(name); r != nil && !m.stopping {
		r.own(func() {
			t := *r.target.Load()
			t.Suspended = true
			r.set(t.Target, t.repo)
		})
	}
}

// Remove stops mirroring a target. Edits that were captured before are still pushed. It blocks while they wait for their
// authors, so do not call Set for the same target meanwhile.
func (m *Mirror) Remove(name types.NamespacedName) {
	if r := m.running(name); r != nil {
		r.drain()
		r.unregisterSecrets()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if r := m.targets[name]; r != nil {
		m.remove(name, r)
		m.Reported(name, bookmark.Set{})
	}
}

// remove ends a target. Its branch worker continues until it has pushed everything. The caller must hold the lock.
func (m *Mirror) remove(name types.NamespacedName, r *running) {
	r.end()
	m.rememberLeftOut(r)
	delete(m.targets, name)
	b := r.branch
	b.worker.RemoveTarget(name)
	delete(b.targets, name)
	b.left = time.Now()
}

// Save asks for a commit of a user's edits of a target. It returns false if the target is not mirrored or only watches, or if its undo
// is out of date.
func (m *Mirror) Save(s branch.Save) bool {
	r := m.running(s.Target)
	if r == nil || r.watches() {
		return false
	}
	if s.Undo != nil && !r.beginUndo(s.ID, s.Undo) {
		return false
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	isCurrent := m.targets[s.Target] == r
	if isCurrent && !m.stopping {
		r.branch.worker.Save(s)
	}
	return isCurrent
}

// Saved returns what became of a Save; false if it is not known.
func (m *Mirror) Saved(name types.NamespacedName, id string) (branch.Saved, bool) {
	r := m.running(name)
	if r == nil {
		return branch.Saved{}, false
	}
	s, ok := r.branchState().Saves[id]
	return s, ok
}

// ForgetSave ends the interest in a Save.
func (m *Mirror) ForgetSave(name types.NamespacedName, id string) {
	if r := m.running(name); r != nil {
		r.branch.worker.ForgetSave(id)
	}
}

// Push makes the target's branch worker commit and push the edits collected so far.
func (m *Mirror) Push(name types.NamespacedName) {
	if r := m.running(name); r != nil {
		r.branch.worker.Push()
	}
}

// Watched returns what the targets watch in the cluster with that uid.
func (m *Mirror) Watched(cluster string) (all []watch.Scope) {
	for _, r := range m.all() {
		if r.cluster.UID != cluster {
			continue
		}
		for res := range r.target.Load().subs {
			all = append(all, scopeOf(res))
		}
		all = append(all, r.registeredSecrets()...)
	}
	return all
}

// running returns a target, or nil if it is not mirrored.
func (m *Mirror) running(name types.NamespacedName) *running {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.targets[name]
}

// all returns all targets.
func (m *Mirror) all() []*running {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return slices.Collect(maps.Values(m.targets))
}
