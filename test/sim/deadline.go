package sim

import (
	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/sim/apiserver"
)

// mirrorFallsSilent gives each trigger the shortest deadline, and makes gitmirror ask for nothing from then on. The simulated gitmirror
// has no Lease, so the holder waits until a minute after maxWait.
var mirrorFallsSilent = deed{what: "gitmirror asks for nothing any more", do: func(w *World) error {
	for _, m := range w.mirrors {
		m.silent = true
		trigger := &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: m.trigger.Namespace, Name: m.trigger.Name}}
		if err := w.patch(trigger, "kubectl-edit", `{"spec":{"deadline":"1s","maxWait":"0s","quietPeriod":"0s"}}`); err != nil {
			return err
		}
	}
	return nil
}}

// longDeadline lets the deadline of app outlast the simulation, so that its last operation is one that gitmirror has asked for.
var longDeadline = deed{what: "the trigger gets a deadline of a day", do: func(w *World) error {
	trigger := &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: app.Namespace, Name: app.Name}}
	return w.patch(trigger, "kubectl-edit", `{"spec":{"deadline":"24h"}}`)
}}

// deadlineSettled checks that each trigger has applied the newest commit, unless it may skip that, or a user, a long deadline or that commit prevents it.
func (p *promises) deadlineSettled() {
	head := p.w.Repo.Head()
	for _, m := range p.w.mirrors {
		f := p.w.triggerNamed(m.trigger)
		if f == nil || !status.IsTrue(f.Status.Conditions, v1alpha1.ConditionHeld) || p.frozen() || head.Broken {
			continue
		}
		if f.Spec.Deadline.Duration > peace || p.w.isPaused(f) || p.w.skipsTip(f) {
			continue
		}
		applied := ""
		for _, r := range p.w.Truth.Runs {
			if r.Key == m.trigger && r.Full {
				applied = r.Revision
			}
		}
		if applied != head.Revision() {
			p.breaks("a deploy never waits for a broken Holdfast: %s has applied %q, and the branch is at %s", m.trigger.Name, short(applied), short(head.Revision()))
		}
	}
}

// isPaused reports whether a user has suspended the Kustomization of a trigger. Under a stored hold, only the injector could tell that.
func (w *World) isPaused(f *v1alpha1.FluxTrigger) bool {
	k := w.object(kustomizev1.GroupVersion.WithKind(kustomizev1.KustomizationKind), types.NamespacedName(f.Spec.KustomizationRef))
	return k != nil && f.Status.Hold.IsLocal() && apiserver.Suspended(k)
}
