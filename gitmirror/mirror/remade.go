package mirror

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/capture/fact"
)

// To change an immutable field, such as the claim template of a StatefulSet, a user deletes the object and creates it again. An object of
// a chart has no document to compare with. So the deleted object is remembered, and the creation counts as an update of it. After
// a restart or a long time, the chart's render stands in for it.

const (
	// remadeWithin is how long a deleted object is remembered.
	remadeWithin = time.Hour
	// maxDeletedOfCharts is how many deleted objects a target remembers.
	maxDeletedOfCharts = 64
)

type deletedObject struct {
	last *unstructured.Unstructured
	at   time.Time
}

// replacedBy returns the deleted object that a user has made again with a new one, or nil.
func (m *memory) replacedBy(created *unstructured.Unstructured, now time.Time) *unstructured.Unstructured {
	deleted, known := m.deletedOfCharts.Peek(capture.IdentityOf(created))
	if known && now.Sub(deleted.at) < remadeWithin && capture.Remakes(deleted.last, created) {
		return deleted.last
	}
	return nil
}

// stateBefore returns the state with which the object of an event is compared, or nil for a new object. It remembers a deleted object
// of a chart.
func (r *running) stateBefore(ev watch.Event) *unstructured.Unstructured {
	t := r.target.Load()
	switch ev.Type {
	case watch.Added:
		defer r.memory.deletedOfCharts.Remove(capture.IdentityOf(ev.New))
		if last := r.memory.replacedBy(ev.New, time.Now()); last != nil {
			return last
		}
		return r.renderedInPlaceOf(t, ev.New)
	case watch.Deleted:
		mayHaveDocument := t.MayBeOfChart(ev.Old)
		if t.WritesValuesOf(ev.Old) && (!mayHaveDocument || !r.asNeighbour(t).Has(capture.IdentityOf(ev.Old))) {
			r.memory.deletedOfCharts.Add(capture.IdentityOf(ev.Old), deletedObject{ev.Old, time.Now()})
		}
	default:
	}
	return ev.Old
}

// renderedInPlaceOf returns what a chart gives in the place of an object that a user has created with its marks, or nil.
func (r *running) renderedInPlaceOf(t *setup, created *unstructured.Unstructured) *unstructured.Unstructured {
	if !t.Helm.WritesValues() || capture.IsDeployed(created) {
		return nil
	}
	deployed := capture.AsIfDeployed(created)
	if !t.WritesValuesOf(deployed) || r.asNeighbour(t).Has(capture.IdentityOf(created)) {
		return nil
	}
	rendered, err := r.rendered(t, deployed, nil)
	if err != nil {
		r.notify(r.ctx, []target.Notice{target.CreationUnread(capture.IdentityOf(created), err)})
	}
	if rendered == nil {
		return nil
	}
	return capture.WithRendered(deployed, rendered)
}

// forgetPruned forgets an object that its applier has deleted. Git no longer gives it, so a user's creation of it is a new object.
func (r *running) forgetPruned(c target.Change, by *fact.Fact) {
	if !c.Gone() {
		return
	}
	if _, skip := r.target.Load().Decide(c.Candidate, by); skip != "" {
		r.memory.deletedOfCharts.Remove(c.Intent().Object)
	}
}
