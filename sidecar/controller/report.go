package controller

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/report"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// report writes the status if it changes, tells users what was done, and counts it. A lost status write must not lose the Event or
// repeat it. What was done to an applier is told before the write, because the next pass finds it done. Two things are told after it,
// because the next pass finds them again: a verdict, and a resume that was taken back (see ResumedBy).
func (r *Reconciler) report(ctx context.Context, s seen, a hold.Action) error {
	if a.Guarded && (a.Verb == hold.Resume || a.Verb == hold.Suspend) {
		r.memory.written.appliers.Replaced(client.ObjectKeyFromObject(s.trigger()), s.applierVersion(), r.Now())
	}
	if a.Unwritten != nil {
		r.memory.keepUnwritten(s.trigger(), a.Unwritten)
		r.Metrics.time(s.trigger(), r.Now(), a.Unwritten)
	}
	first := a.Verb != hold.Wait && a.ResumedBy == ""
	if first {
		r.tell(ctx, s, a)
	}
	if err := r.write(ctx, s, a); err != nil {
		return err
	}
	r.Metrics.observe(s.trigger(), r.Now(), a)
	if !first {
		r.tell(ctx, s, a)
	}
	r.postPause(ctx, s, a)
	r.tellAbsence(ctx, s, a)
	return nil
}

// write writes the status of the action.
func (r *Reconciler) write(ctx context.Context, s seen, a hold.Action) error {
	if a.Status == nil {
		return nil
	}
	t := s.trigger()
	kind, now, next := v1alpha1.KindOf(t), hold.Own(s.WithStoredAnswer(*t.Reported())), hold.Own(s.WithStoredAnswer(*a.Status))
	err := report.Status(ctx, r.Client, v1alpha1.HolderFieldManager, kind, t, now, next)
	if apierrors.IsConflict(err) && a.Verb != hold.Wait {
		// The status must tell of what was done, also if gitmirror has written its own part in between.
		newest := t.DeepCopyObject().(v1alpha1.Trigger)
		readErr := r.Live.Get(ctx, client.ObjectKeyFromObject(t), newest)
		if readErr == nil && newest.GetUID() == t.GetUID() && equality.Semantic.DeepEqual(hold.Own(*newest.Reported()), now) {
			err = report.Status(ctx, r.Client, v1alpha1.HolderFieldManager, kind, newest, now, next)
		}
	}
	if err != nil {
		return err
	}
	if !equality.Semantic.DeepEqual(now, next) {
		r.memory.written.triggers.Replaced(client.ObjectKeyFromObject(t), t.GetResourceVersion(), r.Now())
	}
	r.memory.follow(t, next.Operation)
	return nil
}

// changes reports whether the action's status differs from what the holder wrote before.
func changes(s seen, a hold.Action) bool {
	return a.Status != nil && !equality.Semantic.DeepEqual(hold.Own(*a.Status), hold.Own(*s.trigger().Reported()))
}
