package controller

import (
	"cmp"
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/admission"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Saver commits the edits of users on request; a mirror.Mirror does.
type Saver interface {
	Save(s branch.Save) bool
	Saved(target types.NamespacedName, id string) (branch.Saved, bool)
	ForgetSave(target types.NamespacedName, id string)
}

// Facts says who created a CommitRequest; an audit.Index does.
type Facts interface {
	Lookup(key fact.Key) (fact.Fact, bool)
	Expected() bool
}

// CommitRequestReconciler has the edits of a user committed, and deletes the request some time after that.
type CommitRequestReconciler struct {
	client.Client
	Mirror Saver
	Facts  Facts
	// Admission names authors that Facts does not. It may be nil.
	Admission *admission.Receiver
	Clock     clock.PassiveClock
	Start     time.Time     // of this process
	Keep      time.Duration // how long a finished request stays

	mu    sync.Mutex
	taken map[types.NamespacedName]branch.Save // those that the mirror knows
}

// +kubebuilder:rbac:groups=holdfast.dev,resources=commitrequests,verbs=get;list;watch;delete
// +kubebuilder:rbac:groups=holdfast.dev,resources=commitrequests/status,verbs=get;patch

// Reconcile takes a request to its next state.
func (r *CommitRequestReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	var c v1alpha1.CommitRequest
	if err := r.Get(ctx, req.NamespacedName, &c); err != nil {
		if client.IgnoreNotFound(err) == nil {
			r.forget(req.NamespacedName)
		}
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	seen, err := r.observe(ctx, &c)
	if err != nil {
		return ctrl.Result{}, err
	}
	if conditions.Claimed(c.Status) && seen.Target != nil {
		r.save(&c, &seen)
	}
	next, wait := conditions.Request(seen)
	if res, err := again(writeStatus(ctx, r.Client, "CommitRequest", &c, c.Status, next)); err != nil || !res.IsZero() {
		return res, err
	}
	if !conditions.Finished(next) {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	r.forget(req.NamespacedName)
	if c.Status = next; conditions.AwaitsApply(&c) {
		return ctrl.Result{RequeueAfter: recheck}, nil
	}
	ended := status.Get(next.Conditions, v1alpha1.ConditionReady).LastTransitionTime
	if left := ended.Add(r.Keep).Sub(r.Clock.Now()); left > 0 {
		return ctrl.Result{RequeueAfter: left}, nil
	}
	return again(r.Delete(ctx, &c, client.Preconditions{UID: &c.UID, ResourceVersion: &c.ResourceVersion}))
}

// observe reads what decides about the request.
func (r *CommitRequestReconciler) observe(ctx context.Context, c *v1alpha1.CommitRequest) (conditions.RequestSeen, error) {
	seen := conditions.RequestSeen{Now: r.Clock.Now().UTC(), Start: r.Start, Request: c}
	ref := c.Spec.GitTargetRef
	var err error
	if seen.Target, err = get(ctx, r, cmp.Or(ref.Namespace, c.Namespace), ref.Name, &v1alpha1.GitTarget{}); err != nil || seen.Target == nil {
		return seen, err
	}
	namespace, err := get(ctx, r, "", c.Namespace, namespaceMetadata())
	if err != nil {
		return seen, err
	}
	if namespace != nil {
		seen.Labels = namespace.Labels
	}
	if trigger := seen.Target.Spec.ApplyTriggerRef; trigger != nil {
		if seen.Trigger, err = triggerOf(ctx, r, seen.Target.Namespace, *trigger); err != nil {
			return seen, err
		}
	}
	by, known := r.Facts.Lookup(fact.CreationOf(c.UID))
	seen.Author, seen.As, seen.Audited = by.Username, by.Impersonator, r.Facts.Expected()
	until := c.CreationTimestamp.Add(time.Second + audit.Grace) // the creation time has whole seconds
	if c.CreationTimestamp.Time.Before(r.Start) {
		until = audit.Awaited(c.CreationTimestamp.Time, r.Start)
	}
	seen.Awaited = !known && seen.Audited && seen.Now.Before(until)
	if admitted := r.Admission.Creator(c.UID); admitted != nil && !known {
		seen.Author = admitted.Username
	}
	seen.Audited = seen.Audited || r.Admission.Covers(c.Namespace)
	return seen, nil
}

// save passes the request to the mirror, and adds to seen what has become of it there.
func (r *CommitRequestReconciler) save(c *v1alpha1.CommitRequest, seen *conditions.RequestSeen) {
	window, target := c.Spec.Window, client.ObjectKeyFromObject(seen.Target)
	s := branch.Save{
		ID: string(c.UID), Target: target, Author: branch.AuthorOf(c.Status.Author), Impersonator: c.Status.Impersonator, Message: c.Spec.Message,
		Next: window.Attach == v1alpha1.AttachNext, Attach: window.AttachTimeout.Duration, Idle: window.IdleTimeout.Duration, Max: window.MaxDuration.Duration,
		Empty: c.Spec.WhenNothingToCommit == v1alpha1.CommitEmpty,
		Again: status.Get(c.Status.Conditions, v1alpha1.ConditionReady).LastTransitionTime.Time.Before(r.Start.Truncate(time.Second)),
	}
	r.mu.Lock()
	if r.taken == nil {
		r.taken = map[types.NamespacedName]branch.Save{}
	}
	r.taken[client.ObjectKeyFromObject(c)] = s
	r.mu.Unlock()
	seen.Mirrored = r.Mirror.Save(s)
	if saved, known := r.Mirror.Saved(target, s.ID); known {
		seen.Phase, seen.Result, seen.Commit, seen.Text = v1alpha1.Reason(saved.Phase), v1alpha1.Reason(saved.Result), saved.Commit, saved.Text
	}
}

// forget tells the mirror that a request is over, or deleted.
func (r *CommitRequestReconciler) forget(name types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s, ok := r.taken[name]; ok {
		r.Mirror.ForgetSave(s.Target, s.ID)
		delete(r.taken, name)
	}
}

// SetupWithManager registers the reconciler. moved wakes the requests of a GitTarget whose branch has moved or whose edits are done.
func (r *CommitRequestReconciler) SetupWithManager(mgr ctrl.Manager, moved Wakes) error {
	c := mgr.GetClient()
	where := func(keep func(r *v1alpha1.CommitRequest, obj client.Object) bool) lister {
		return func(ctx context.Context, c client.Client, obj client.Object) []types.NamespacedName {
			var all v1alpha1.CommitRequestList
			if err := c.List(ctx, &all); err != nil {
				return nil // the cache is stopping
			}
			return namesOf(all.Items, func(r *v1alpha1.CommitRequest) bool { return keep(r, obj) })
		}
	}
	ofTarget := where(func(r *v1alpha1.CommitRequest, obj client.Object) bool {
		return !conditions.Finished(r.Status) && r.Spec.GitTargetRef.Name == obj.GetName()
	})
	waiting := where(func(r *v1alpha1.CommitRequest, _ client.Object) bool { return conditions.AwaitsApply(r) })
	return ctrl.NewControllerManagedBy(mgr).Named("commitrequest").
		For(&v1alpha1.CommitRequest{}).
		WatchesRawSource(source.Channel(moved, mapTo(c, ofTarget))).
		Watches(&v1alpha1.FluxTrigger{}, mapTo(c, waiting)).
		Watches(&v1alpha1.ArgoCDTrigger{}, mapTo(c, waiting)).
		Complete(r)
}
