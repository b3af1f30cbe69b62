package mirror

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/gitmirror/authors/credit"
)

// credits has the authors of watched edits. It belongs to no target, because holdfast adopt replaces the one that has watched.
type credits struct {
	mu   sync.Mutex
	book *credit.Book // nil before the first use
}

// withCredits calls use, and stores the book if use reports a change.
func (m *Mirror) withCredits(use func(*credit.Book) (changed bool)) {
	m.credits.mu.Lock()
	defer m.credits.mu.Unlock()
	backup := m.opts.Backup
	if m.credits.book == nil {
		var stored []credit.Object
		if backup != nil {
			stored = backup.Credits(m.ctx)
		}
		m.credits.book = credit.Open(stored)
	}
	if use(m.credits.book) && backup != nil {
		backup.StoreCredits(m.credits.book.List())
	}
}

// creditsOf returns the authors of the watched edits of a live object.
func (r *running) creditsOf(live *unstructured.Unstructured) (known credit.Object) {
	r.mirror.withCredits(func(book *credit.Book) bool {
		known = book.Of(r.cluster.UID, live)
		return false
	})
	return known
}
