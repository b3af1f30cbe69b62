package sim

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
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

// deadlineSettled checks that a trigger with a deadline has applied the newest commit, unless a user or that commit prevents it.
func (p *promises) deadlineSettled() {
	head := p.w.Repo.Head()
	for _, m := range p.w.mirrors {
		f := p.w.triggerNamed(m.trigger)
		if f == nil || f.Spec.Deadline == nil || !status.IsTrue(f.Status.Conditions, v1alpha1.ConditionHeld) || p.frozen() || head.Broken {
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
