package sim

import (
	"cmp"
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/test/sim/apiserver"
)

// retry is after how long gitmirror asks again.
const retry = 30 * time.Second

// mirror is gitmirror as the holder sees it: it requests an apply of the branch's tip, and repeats the request after a
// failure. It has no edits in hand, so it gives each clearance at once.
type mirror struct {
	w       *World
	trigger types.NamespacedName
	ofChain bool // it accepts newer commits, and asks for what the holder says is due
	follows bool // it asks for each push
	silent  bool // it does nothing at all
	asked   int
	wants   bool      // there was a push or an edit since its last request
	again   time.Time // when it asks again for what did not come off; zero: it does not
	retries int       // left for the request that failed last

	skips []v1alpha1.Skip // the list that it has decided on

	spare    []v1alpha1.ObjectReference // objects with edits that cannot be pushed
	handOver []v1alpha1.HandedObject    // objects with edits that no run has dealt with
}

// step returns what gitmirror can do now, or nil.
func (m *mirror) step() func() {
	if m.silent {
		return nil
	}
	f := m.w.triggerNamed(m.trigger)
	if f != nil {
		seen := apply.Seen{Now: m.w.now, NewID: f.ResourceVersion}
		if answer, _ := apply.Clear(seen, f.Status.ClearanceRequest, f.Status.Clearance); answer != f.Status.Clearance {
			return func() { m.write(f, "answers", v1alpha1.TriggerStatus{Request: f.Status.Request, Clearance: answer}) }
		}
	}
	if f == nil || !f.DeletionTimestamp.IsZero() {
		return nil
	}
	if m.wants || !m.again.IsZero() && !m.again.After(m.w.now) {
		return func() { m.ask(f) }
	}
	req, h := f.Status.Request, f.Status.LastHandledRequest
	answered := req != nil && h != nil && h.ID == req.ID
	applied := answered && (h.Outcome == v1alpha1.OutcomeSucceeded || h.Outcome == v1alpha1.OutcomeCurrent)
	behind := req == nil || answered && req.Commit != m.w.Repo.Head().Hash
	if m.ofChain && (f.Status.Due != "" && (behind || applied) || m.follows && behind) {
		return func() { m.wants = true }
	}
	if !answered || !m.again.IsZero() || m.retries == 0 || applied {
		return nil
	}
	return func() {
		m.retries--
		m.again = m.w.now.Add(retry)
	}
}

// ask writes a request for what the branch has now.
func (m *mirror) ask(f *v1alpha1.FluxTrigger) {
	head := m.w.Repo.Head()
	if m.wants {
		m.retries = 2
	}
	m.asked++
	// The holder reads and writes less for a request that accepts a newer commit, and least for drift.
	reason, orNewer := v1alpha1.ApplyForeignCommit, m.ofChain || len(m.spare) == 0 && m.asked%3 != 0
	if orNewer && !m.ofChain && m.asked%3 == 1 {
		reason = v1alpha1.ApplyDrift
	}
	request := &v1alpha1.ApplyRequest{
		ID: fmt.Sprintf("%s-%d", f.Name, m.asked), Reason: cmp.Or(f.Status.Due, reason), Commit: head.Hash, Revision: head.Revision(),
		OrNewer: orNewer, Spare: m.spare, HandOver: m.handOver, RequestedAt: metav1.NewTime(m.w.now),
	}
	if m.write(f, "asks", v1alpha1.TriggerStatus{Request: request, Clearance: f.Status.Clearance}) {
		m.wants, m.again = false, time.Time{}
	}
}

// write applies all of gitmirror's fields, and reports whether that succeeded.
func (m *mirror) write(f *v1alpha1.FluxTrigger, what string, st v1alpha1.TriggerStatus) bool {
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&st) // this type cannot fail
	u := &apiserver.Object{Object: map[string]any{"status": fields}}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("FluxTrigger"))
	u.SetNamespace(f.Namespace)
	u.SetName(f.Name)
	u.SetUID(f.UID)
	u.SetResourceVersion(f.ResourceVersion)
	err := m.w.Client.Status().Apply(context.Background(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(v1alpha1.MirrorFieldManager))
	m.w.told.write(m.w, "gitmirror", what, err)
	return err == nil
}
