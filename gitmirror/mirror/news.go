package mirror

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// news says what may have changed. At most one field is set. The zero news is about the branches.
type news struct {
	target types.NamespacedName
	watch  watch.Scope // its status has changed
	all    bool
}

// Recheck says that the access to a cluster has changed. It does not block.
func (m *Mirror) Recheck() { m.news.Add(news{all: true}) }

// WatchTurned says that the status of a watch has changed. It does not block.
func (m *Mirror) WatchTurned(scope watch.Scope) { m.news.Add(news{watch: scope}) }

// tell handles one item of the news. It may wait for the Events and builds of a target, so the news of other targets need other
// goroutines. It does not call Changed after ctx is done.
func (m *Mirror) tell(ctx context.Context, n news) {
	switch {
	case n == news{}:
		m.reap(time.Now())
	case n.target.Name == "":
		for _, name := range m.concerned(n) {
			m.news.Add(news{target: name})
		}
	default:
		if r := m.running(n.target); r != nil {
			r.look(context.WithoutCancel(ctx))
		}
		if ctx.Err() == nil {
			m.opts.Changed(ctx, n.target)
		}
	}
}

// concerned returns all targets, or those that use the watch of n in any cluster.
func (m *Mirror) concerned(n news) (names []types.NamespacedName) {
	for _, r := range m.all() {
		uses := n.all
		for res := range r.target.Load().subs {
			uses = uses || scopeOf(res) == n.watch
		}
		if uses {
			names = append(names, r.name)
		}
	}
	return names
}

// look shows the core the target's folder, its branch and its watches.
func (r *running) look(ctx context.Context) {
	r.followMove() // first, so that no comparison finds these edits again, without their authors
	r.readFolder()
	checkable := r.checkable()
	var out target.Effects
	var commits []Announcement
	r.own(func() {
		snap := r.followBranch()
		w, notices := r.world(snap), r.showProposal(snap)
		w.Checkable = checkable
		out = r.step(target.WorldObserved{World: w})
		out.Notices = append(out.Notices, notices...)
		commits = r.takeAnnouncements(snap)
	})
	r.perform(ctx, out)
	r.announce(ctx, commits)
	r.markApplied()
}

// fetchPoll is how often a folder is read again while its remote bases are being fetched.
const fetchPoll = 500 * time.Millisecond

// readFolder lists the files of the target's folder when the branch has a new commit.
func (r *running) readFolder() {
	t, snap, due := r.target.Load(), r.branchState(), false
	r.own(func() { due = snap.TipKnown && r.state.FolderDue(snap.Tip) })
	if !due {
		return
	}
	read := target.FolderRead{Tip: snap.Tip, Listed: t.Versioned()}
	_, read.Unfit = r.commits(t).Hashes(snap.Tip)
	if read.Unfit == nil && read.Listed {
		_ = r.mirror.reading.Acquire(context.Background(), 1) // only the end of a context fails it
		read.Objects, read.Unfit = r.commits(t).Objects(snap.Tip)
		r.mirror.reading.Release(1)
	}
	if errors.Is(read.Unfit, render.ErrFetching) {
		time.AfterFunc(fetchPoll, func() { r.mirror.news.Add(news{target: r.name}) })
		return
	}
	r.own(func() {
		if resources := r.step(read).Watch; resources != nil {
			next := *r.target.Load()
			next.Resources = resources
			r.connect(next.Target, next.repo)
		}
	})
}
