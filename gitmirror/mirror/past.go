package mirror

import (
	"slices"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/capture/secrets"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	// maxDeleted and keepDeleted bound the deletions that a target remembers.
	maxDeleted  = 256
	keepDeleted = time.Hour
)

// deletion is the state of an object and of its branch when the object was deleted. It is in memory only.
type deletion struct {
	live map[string]any
	tip  string
	at   time.Time
}

// memory is what the goroutines of a target note for the plans of the branch worker, for Unfetched, and for stateBefore.
type memory struct {
	substitutes *secrets.Known
	sawFlux     atomic.Bool // an object had Flux's labels before it changed
	deleted     *lru.Cache[object.Identity, deletion]
	sighted     atomic.Pointer[sighting] // the newest commit of the Fetcher

	deletedOfCharts *lru.Cache[object.Identity, deletedObject] // that have not come back; see remade.go
}

func newMemory() *memory {
	deleted, _ := lru.New[object.Identity, deletion](maxDeleted) // it fails only for a size below 1
	deletedOfCharts, _ := lru.New[object.Identity, deletedObject](maxDeletedOfCharts)
	return &memory{substitutes: secrets.New(), deleted: deleted, deletedOfCharts: deletedOfCharts}
}

// saw notes the state before a change. old may be nil. secret reports whether the change may take a secret out of the cluster.
func (m *memory) saw(old *unstructured.Unstructured, c capture.Candidate, secret bool) {
	if old != nil && capture.PlacedByFlux(old) {
		m.sawFlux.Store(true)
	}
	if secret {
		m.substitutes.Saw(old, c)
	}
}

// noteDeletion remembers a deletion before the branch worker gets it.
func (r *running) noteDeletion(in writeback.Intent) {
	r.memory.deleted.Add(in.Object.Unversioned(), deletion{live: in.Whole, tip: r.branchState().Head(), at: time.Now()})
}

// LastDeletion returns the deletion of an object within keepDeleted.
func (r *running) LastDeletion(id object.Identity) writeback.Deletion {
	d, known := r.memory.deleted.Get(id.Unversioned())
	if !known || time.Since(d.at) > keepDeleted {
		return writeback.Deletion{}
	}
	t := r.target.Load()
	folder, _ := r.commits(t).Render(d.tip) // a force push may have dropped the commit
	pushed, err := r.commits(t).Pushed(run.Range{From: d.tip, To: r.branchState().Tip, Writers: []types.NamespacedName{r.name}, WithEffects: true}, id)
	isRemovedByPush := slices.ContainsFunc(pushed, func(c object.Change) bool { return len(c.Path) == 0 })
	hadDocument := folder != nil && folder.Find(id) != nil
	return writeback.Deletion{Live: d.live, Folder: folder, IsOnlyLive: hadDocument && err == nil && !isRemovedByPush}
}

// RenamedBy is history.Reader.RenamedBy at the tip.
func (r *running) RenamedBy(id object.Identity) string {
	return r.commits(r.target.Load()).RenamedBy(r.branchState().Tip, id)
}
