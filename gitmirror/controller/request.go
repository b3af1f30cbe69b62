package controller

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/repourl"
)

// RequestReconciler writes a request on each trigger of one kind that has a commit to apply, and the condition
// HolderAvailable. It writes nothing else there. It reads triggers from the cache: a decision that is based on an old object fails
// at the write, which is guarded by the resourceVersion.
type RequestReconciler struct {
	client.Client
	// New returns an empty trigger of the kind.
	New    func() v1alpha1.Trigger
	Mirror Mirror
	Clock  clock.PassiveClock
	// Lease returns what is known of the holder's Lease of that name, or nil if there is none.
	Lease func(name string) *apply.Lease
	NewID func() string
	// Requests counts the requests. NewRequestCounter makes it.
	Requests *prometheus.CounterVec

	mu     sync.Mutex
	memory map[types.NamespacedName]*remembered
}

// remembered is what gitmirror remembers of a trigger.
type remembered struct {
	trigger types.UID
	apply.Memory
}

// NewRequestCounter returns a counter of requests by the reason for them.
func NewRequestCounter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "holdfast_gitmirror_requests_total",
		Help: "Requests for an apply, by the reason for them; one made again after a failure counts again.",
	}, []string{"reason"})
}

// requested is all that gitmirror writes in a trigger's status.
type requested struct {
	Request       *v1alpha1.ApplyRequest `json:"request,omitempty"`
	RepairPending bool                   `json:"repairPending,omitempty"`
	Conditions    []metav1.Condition     `json:"conditions,omitempty"`
}

// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers;argocdtriggers,verbs=get;list;watch
// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers/status;argocdtriggers/status,verbs=get;patch

// Reconcile asks for an apply if a commit is to be applied now, or returns when to check again.
func (r *RequestReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	t := r.New()
	err := r.Get(ctx, req.NamespacedName, t)
	if apierrors.IsNotFound(err) || err == nil && !t.GetDeletionTimestamp().IsZero() {
		r.forget(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	targets, err := r.targets(ctx, t)
	if err != nil {
		return ctrl.Result{}, err
	}
	now, spec, st := r.Clock.Now().UTC(), t.Common(), t.Reported()
	branch := apply.Fold(targets.bound, targets.others, now.Add(-spec.MaxWait.Duration))
	lease := r.Lease(st.Holder)
	mem := r.recall(t)
	mem.Memory = mem.Saw(*st, branch.Tip, lease, now)
	claim := mem.Holder(*st, lease, now)
	next := requested{Request: st.Request, RepairPending: targets.repairPending, Conditions: conditions.Trigger(t, claim, now)}
	d := apply.Decide(apply.Seen{
		Now:         now,
		Branch:      branch,
		Held:        apply.TakesCommits(*st),
		Missing:     conditions.HolderMissing(next.Conditions) != nil,
		Operation:   st.Operation,
		Recreated:   apply.Recreated(*st),
		QuietPeriod: spec.QuietPeriod.Duration,
		MaxWait:     spec.MaxWait.Duration,
		Request:     st.Request,
		Handled:     st.LastHandledRequest,
		Memory:      mem.Memory,
		RepairSince: targets.repairSince,
		Hurry:       targets.hurry,
		Saving:      targets.saving,
		NewID:       r.NewID(),
	})
	if d.Push || targets.repairPending && !targets.saving {
		for _, name := range targets.names {
			r.Mirror.Push(name)
		}
	}
	if d.Ask != nil {
		next.Request = d.Ask
		if a, ok := t.(*v1alpha1.ArgoCDTrigger); ok {
			next.Request.SameAs = r.sameAs(ctx, a, targets.names, d.Ask.Commit)
		}
	}
	res, err := again(writeStatus(ctx, r.Client, v1alpha1.KindOf(t), t, requested{Request: st.Request, RepairPending: st.RepairPending, Conditions: conditions.OfMirror(t)}, next))
	if err != nil || !res.IsZero() {
		return res, err
	}
	if d.Ask != nil {
		mem.Memory = mem.Asked(branch)
		r.Requests.WithLabelValues(string(d.Ask.Reason)).Inc()
		ctrl.LoggerFrom(ctx).Info("apply requested", "commit", d.Ask.Commit, "reason", d.Ask.Reason, "request", d.Ask.ID)
		if len(targets.unpushed) > 0 {
			r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditsNotPushed, fmt.Sprintf(
				"commit %s is applied now (%s), although edits of %s could not be pushed. The apply may undo them. The status of their GitTarget says why they are not in Git",
				d.Ask.Commit, d.Ask.Reason.Explained(), strings.Join(targets.unpushed, ", ")))
		}
	}
	return ctrl.Result{RequeueAfter: apply.Sooner(d.Wait, claim.Wait)}, nil
}

// sameAs returns the commit that the trigger's Application has synced, if the applied folder is the same at the given commit; else "".
func (r *RequestReconciler) sameAs(ctx context.Context, t *v1alpha1.ArgoCDTrigger, targets []types.NamespacedName, commit string) string {
	last, _ := applied(t.Status.Operation)
	if last == "" || last == commit || t.Status.Source == nil || len(targets) == 0 {
		return ""
	}
	same, err := r.Mirror.Same(targets[0], t.Status.Source.Path, last, commit)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot find out whether the folder has changed; it is synced", "commit", commit)
	}
	if !same {
		return ""
	}
	return last
}

// targets are the GitTargets whose edits an apply could undo, with the state of their branches.
type targets struct {
	bound    []apply.Target // those that bind the trigger
	others   []apply.Target
	names    []types.NamespacedName // of all these GitTargets
	unpushed []string               // objects with edits that are not in Git yet

	hurry         bool      // a CommitRequest waits for the apply of its commit
	saving        bool      // a CommitRequest is not finished
	repairPending bool      // an apply has undone an edit that is in Git, or will be soon
	repairSince   time.Time // since when an edit is undone that the newest commit has; zero if there is none
}

// targets returns the GitTargets whose edits an apply of the trigger could undo.
func (r *RequestReconciler) targets(ctx context.Context, t v1alpha1.Trigger) (targets, error) {
	var found targets
	var all v1alpha1.GitTargetList
	if err := r.List(ctx, &all); err != nil {
		return found, fmt.Errorf("list GitTargets: %w", err)
	}
	var saves v1alpha1.CommitRequestList
	if err := r.List(ctx, &saves); err != nil {
		return found, fmt.Errorf("list CommitRequests: %w", err)
	}
	for i := range all.Items {
		target := &all.Items[i]
		provider, err := get(ctx, r, target.Namespace, target.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{})
		if err != nil {
			return found, err
		}
		into := &found.others
		if conditions.Binds(t, target, provider).Bound {
			into = &found.bound
		} else if !overlaps(t, target, provider) {
			continue
		}
		name := client.ObjectKeyFromObject(target)
		state, ok := r.Mirror.State(name)
		if !ok {
			continue
		}
		one := apply.Target{
			Branch: target.Spec.Branch, Tip: state.Tip, Busy: state.Busy, StuckSince: state.StuckSince, Blind: state.Blind,
			Suspended: state.Suspended, QuietSince: state.QuietSince, ForeignMoves: state.ForeignMoves,
		}
		if target.Spec.OnRefusal == v1alpha1.RefusalReapply && len(state.Refused) > 0 {
			one.RefusedAt = state.Refused[0].At.Time
		}
		*into = append(*into, one)
		for _, c := range saves.Items {
			if into == &found.bound && c.Spec.GitTargetRef.Name == target.Name && cmp.Or(c.Spec.GitTargetRef.Namespace, c.Namespace) == target.Namespace {
				found.hurry = found.hurry || conditions.AwaitsApply(&c)
				found.saving = found.saving || !conditions.Finished(c.Status)
			}
		}
		found.names = append(found.names, name)
		if into == &found.bound || target.Spec.ApplyTriggerRef == nil {
			r.repair(ctx, t, target, state.Tip, &found)
		}
		for _, object := range state.Unpushed {
			found.unpushed = append(found.unpushed, object.String())
		}
	}
	return found, nil
}

// repair adds to found what must be done for the edits of a target that applies have undone. It writes an Event for
// each new one. tip is the newest commit of the target's branch.
func (r *RequestReconciler) repair(ctx context.Context, t v1alpha1.Trigger, target *v1alpha1.GitTarget, tip string, found *targets) {
	commit, ended := applied(t.Reported().Operation)
	for _, u := range r.Mirror.Undone(client.ObjectKeyFromObject(target), commit, ended) {
		switch u.Fate {
		case capture.Overtaken:
			found.repairPending = true
			if found.repairSince.IsZero() || u.Since.Before(found.repairSince) {
				found.repairSince = u.Since
			}
			if u.New {
				when := "at once"
				switch {
				case apply.Settled(*t.Reported(), tip): // a user went back to an older commit
					when = "with the next commit. To stay at the older one, set spec.suspend of this trigger"
				case !apply.TakesCommits(*t.Reported()):
					when = "when this trigger holds its applier, and neither the trigger nor its source is suspended or in a sync window"
				}
				r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditOvertaken, fmt.Sprintf(
					"an apply has undone an edit of %s (%s), because the applied commit did not have the edit. The edit is in Git now and is applied again %s", u.Object, u.Field, when))
			}
		case capture.Overridden:
			note := fmt.Sprintf("an edit of %s (%s) is in Git, but %s sets another value; see %s", u.Object, u.Field, t.Applier(), overrides(t))
			if u.Field == capture.Deleted {
				note = fmt.Sprintf("an apply created %s again before its deletion was in Git, and %s does not prune. To delete it for good, run: kubectl delete %s %s -n %s",
					u.Object, t.Applier(), strings.ToLower(u.Object.Kind), u.Object.Name, u.Object.Namespace)
			}
			if u.New {
				r.warn(ctx, "GitTarget", target, v1alpha1.ReasonEditOverridden, note)
			}
		default:
			found.repairPending = true
		}
	}
}

// overrides returns the fields of the applier that can replace values of Git.
func overrides(t v1alpha1.Trigger) string {
	if _, argocd := t.(*v1alpha1.ArgoCDTrigger); argocd {
		return "its spec.source.kustomize and spec.source.helm"
	}
	return "its spec.images and spec.patches"
}

// applied returns the commit that the last operation applied, and when it ended. The commit is empty during an operation.
func applied(op *v1alpha1.Operation) (commit string, ended time.Time) {
	if op == nil || apply.InFlight(op) {
		return "", time.Time{}
	}
	if op.FinishedAt != nil {
		ended = op.FinishedAt.Time
	}
	return cmp.Or(op.AppliedRevision[strings.LastIndex(op.AppliedRevision, ":")+1:], op.Commit), ended
}

// warn writes a Warning about obj, an object of Holdfast of that kind.
func (r *RequestReconciler) warn(ctx context.Context, kind string, obj client.Object, reason v1alpha1.Reason, note string) {
	ctx, cancel := context.WithTimeout(ctx, eventBound)
	defer cancel()
	if err := warn(ctx, r.Client, r.NewID(), kind, obj, reason, note, nil); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "an Event could not be written", "reason", reason, "note", note)
	}
}

// overlaps reports whether the target writes files that the trigger's applier applies, so that an apply could
// undo its edits. provider is the target's GitProvider, or nil if it does not exist. A target whose credentials were
// never accepted does not count, because otherwise any team could delay the applies of all others.
func overlaps(trigger v1alpha1.Trigger, target *v1alpha1.GitTarget, provider *v1alpha1.GitProvider) bool {
	source, folder := trigger.Reported().Source, target.Spec.Path
	return source != nil && provider != nil && binding.Accepted(provider) &&
		target.Spec.Branch == source.Branch && repourl.Same(provider.Spec.URL, source.URL) &&
		(binding.Within(folder, source.Path) || binding.Within(source.Path, folder))
}

// recall returns what is remembered of the trigger. If the name now belongs to another trigger, nothing is remembered.
// Only the reconcile of this trigger uses the result.
func (r *RequestReconciler) recall(t v1alpha1.Trigger) *remembered {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.memory == nil {
		r.memory = map[types.NamespacedName]*remembered{}
	}
	name := client.ObjectKeyFromObject(t)
	m := r.memory[name]
	if m == nil || m.trigger != t.GetUID() {
		m = &remembered{trigger: t.GetUID()}
		r.memory[name] = m
	}
	return m
}

func (r *RequestReconciler) forget(trigger types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.memory, trigger)
}

// SetupWithManager registers the reconciler. moved wakes the triggers that wait for a GitTarget, when its branch has
// moved or its edits are done. turned wakes a trigger whose holder has stopped or started.
func (r *RequestReconciler) SetupWithManager(mgr ctrl.Manager, moved, turned Wakes) error {
	c, kind := mgr.GetClient(), v1alpha1.KindOf(r.New())
	ofTarget := func(ctx context.Context, c client.Client, obj client.Object) []types.NamespacedName {
		var t v1alpha1.GitTarget
		all, err := triggers(ctx, c)
		if err != nil || c.Get(ctx, client.ObjectKeyFromObject(obj), &t) != nil {
			return nil // the GitTarget is deleted, or the cache is stopping
		}
		provider, err := get(ctx, c, t.Namespace, t.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{})
		if err != nil {
			return nil // the cache is stopping
		}
		var found []types.NamespacedName
		for _, trigger := range all {
			if v1alpha1.KindOf(trigger) == kind && (names(&t, trigger) || overlaps(trigger, &t, provider)) {
				found = append(found, client.ObjectKeyFromObject(trigger))
			}
		}
		return found
	}
	return ctrl.NewControllerManagedBy(mgr).Named("request-"+strings.ToLower(kind)).
		For(r.New()).
		Watches(&v1alpha1.GitTarget{}, mapTo(c, ofTarget)).
		Watches(&v1alpha1.CommitRequest{}, mapTo(c, func(ctx context.Context, c client.Client, obj client.Object) []types.NamespacedName {
			save := obj.(*v1alpha1.CommitRequest)
			if !conditions.Finished(save.Status) {
				return nil
			}
			return ofTarget(ctx, c, &v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{
				Namespace: cmp.Or(save.Spec.GitTargetRef.Namespace, save.Namespace), Name: save.Spec.GitTargetRef.Name,
			}})
		})).
		WatchesRawSource(source.Channel(moved, mapTo(c, ofTarget))).
		WatchesRawSource(source.Channel(turned, &handler.EnqueueRequestForObject{})).
		Complete(r)
}
