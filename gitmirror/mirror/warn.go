package mirror

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/authors/admission"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/warning"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Warning returns what to tell the user of a write, or "".
func (a *Adviser) Warning(in *admission.Receiver, w capture.Write) string {
	var targets []warning.Target
	for _, l := range *a.lookouts.Load() {
		if l.isIn(in) {
			targets = append(targets, l.advised())
		}
	}
	for _, r := range *a.watchers.Load() {
		if spec := r.target.Load().Spec; spec.Watches && r.isIn(in) {
			targets = append(targets, warning.Target{Spec: spec})
		}
	}
	return warning.Warning(targets, w, time.Now())
}

// Unmirrored returns the resources that the folders of a cluster's targets have, and that those targets do not watch.
func (a *Adviser) Unmirrored(in *admission.Receiver) (all []watch.Scope) {
	for _, l := range *a.lookouts.Load() {
		if o := l.outlook.Load(); o != nil && l.isIn(in) {
			for _, res := range o.Unmirrored {
				all = append(all, scopeOf(res))
			}
		}
	}
	return all
}

// isIn reports whether the target still mirrors the cluster of a Receiver.
func (r *running) isIn(in *admission.Receiver) bool {
	return r.cluster.Authors.Admission == in && r.ctx.Err() == nil
}

// advised returns the target as package warning needs it.
func (l *lookout) advised() warning.Target {
	t := l.target.Load()
	look := func() (target.Branch, *warning.Outlook) {
		b := l.branchOf(l.branchState())
		if o := l.outlook.Load(); o != nil && o.isFor(t) {
			return b, &o.Outlook
		}
		return b, nil
	}
	return warning.Target{Spec: t.Spec, Snapshot: *l.snapshot.Load(), Uneditable: l.inspection.list.Load(), Live: t.object,
		Records: l.records, HasRoomToStay: l.hasRoomToStay, Look: look, Autoscalers: l.autoscalers, ReplacedBy: l.memory.replacedBy}
}

// records returns the edits of an object. The owner waits for no other part, so it answers at once.
func (r *running) records(id object.Identity) (records []ledger.Record) {
	r.own(func() {
		r.followBranch()
		records = ledger.Copies(r.state.Ledger.Of(id))
	})
	return records
}

// hasRoomToStay asks the ledger whether an edit could stay beside the other refused edits.
func (r *running) hasRoomToStay(in writeback.Intent) (has bool) {
	r.own(func() { has = r.state.Ledger.HasRoomToStay(in) })
	return has
}

// object returns a watched object, or nil.
func (t *setup) object(resource schema.GroupVersionResource, uid types.UID) *unstructured.Unstructured {
	for res, sub := range t.subs {
		if res.GroupVersionResource != resource {
			continue
		}
		if obj := sub.Get(uid); obj != nil {
			return obj
		}
	}
	return nil
}
