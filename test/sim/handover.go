package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
	"github.com/holdfast-gitops/holdfast/test/sim/apiserver"
	"github.com/holdfast-gitops/holdfast/test/sim/flux"
)

// The holder works on the objects of a step side by side, and the simulator needs one thing at a time. So each step has one object.
const (
	extended = "cm-2"    // each commit has it, and an edit has added a key
	created  = "scratch" // an edit has created it
)

// takenBack makes gitmirror hand both objects over in each later request.
var takenBack = deed{what: "edits are taken back", do: func(w *World) error {
	for _, name := range []string{extended, created} {
		live := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: name}, Data: map[string]string{"debug": "on"}}
		if err := w.make(live); err != nil {
			return err
		}
		o := v1alpha1.HandedObject{Managers: []string{"kubectl-create"}, Delete: name == created}
		o.ObjectReference = v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "team", Name: name}
		o.Version, o.UID = "v1", string(live.UID)
		if name == extended {
			o.Fields = []v1alpha1.UndoneField{{Path: []v1alpha1.FieldStep{{Key: "data"}, {Key: "debug"}}, Remove: true}}
		}
		w.mirror.handOver = append(w.mirror.handOver, o)
	}
	return nil
}}

func (w *World) configMap(name string) *apiserver.Object {
	return w.object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), types.NamespacedName{Namespace: "team", Name: name})
}

// isGiven reports whether only Flux owns the added key.
func isGiven(w *World) bool {
	owners := managed.Owners(w.configMap(extended), "data", "debug")
	return len(owners) == 1 && owners[0].Manager == "kustomize-controller"
}

// handingOperation returns the newest operation if it has a hand-over; else nil. In a disorderly world, its steps may be denied.
func (p *promises) handingOperation() *v1alpha1.Operation {
	f := p.w.trigger()
	if !p.w.orderly || f == nil || f.Status.Operation == nil || f.Status.Operation.HandOver == nil {
		return nil
	}
	return f.Status.Operation
}

// handedRunBegins checks a run of the operation with that token.
func (p *promises) handedRunBegins(r *flux.Run, token string) {
	if op := p.handingOperation(); op != nil && op.Token == token && !isGiven(p.w) {
		p.breaks("what is taken back is gone: run %d of operation %s begins, and Flux does not own the edited field", r.Number, token)
	}
}

// handedObjectChanged checks that the created object outlasts the run.
func (p *promises) handedObjectChanged(c apiserver.Change) {
	op := p.handingOperation()
	if c.Key.Name != created || c.New != nil || op == nil {
		return
	}
	if !slices.ContainsFunc(p.w.Truth.Runs, func(r *flux.Run) bool { return r.Ended && p.cover[r].op == op.Token }) {
		p.breaks("a created object is deleted only after the run: operation %s has had none", op.Token)
	}
}

// handOverSettled checks that an operation has succeeded only with its hand-over.
func (p *promises) handOverSettled() {
	op := p.handingOperation()
	if op == nil || op.Phase != v1alpha1.OperationSucceeded {
		return
	}
	if op.HandOver.State != v1alpha1.HandOverDone || p.w.configMap(created) != nil {
		p.breaks("what is taken back is gone: operation %s has succeeded, and its hand-over is %s or has left an object", op.Token, op.HandOver.State)
	}
}
