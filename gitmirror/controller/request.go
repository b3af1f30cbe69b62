package controller

import (
	"cmp"
	"context"
	"fmt"
	"slices"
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
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/undo"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// RequestReconciler writes a request on each trigger of one kind that has a commit to apply, and the condition
// HolderAvailable. It answers the holder's requests for clearance. It reads triggers from the cache: a decision that is based on an old object fails
// at the write, which is guarded by the resourceVersion.
type RequestReconciler struct {
	client.Client
	// New returns an empty trigger of the kind.
	New    func() v1alpha1.Trigger
	Mirror Mirror
	// Sources has the CommitRequests of other clusters.
	Sources *SourceRequests
	Clock   clock.PassiveClock
	// Lease returns what is known of the holder's Lease of that name, or nil if there is none.
	Lease func(name string) *apply.Lease
	NewID func() string
	// Requests counts the requests. NewRequestCounter makes it.
	Requests *prometheus.CounterVec
	// Notices has the push webhooks to pass on. Nil: there are none.
	Notices *Notices

	mu     sync.Mutex
	memory map[types.NamespacedName]*remembered
}

// requestWorkers is how many triggers are reconciled at once. A request must be taken back quickly, also during a round.
const requestWorkers = 4

// remembered is what gitmirror remembers of a trigger.
type remembered struct {
	trigger    types.UID
	targets    []types.NamespacedName // the last that bound or overlapped it; a hand-back waits for their edits
	repairOwed bool                   // a Repair was pending at the start, and the tip is not applied yet
	proof      run.Proof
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
	Prefetch      string                 `json:"prefetch,omitempty"`
	NoticedAt     *metav1.Time           `json:"noticedAt,omitempty"`
	Clearance     *v1alpha1.Clearance    `json:"clearance,omitempty"`
	Obstacle      *v1alpha1.Obstacle     `json:"obstacle,omitempty"`
	Keep          *v1alpha1.Keep         `json:"keep,omitempty"`
}

func requestedOf(t v1alpha1.Trigger) requested {
	st := t.Reported()
	return requested{
		Request: st.Request, RepairPending: st.RepairPending, Conditions: conditions.OfMirror(t), Prefetch: st.Prefetch, Clearance: st.Clearance,
		Obstacle: st.Obstacle, NoticedAt: st.NoticedAt, Keep: st.Keep,
	}
}

// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers;argocdtriggers,verbs=get;list;watch
// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers/status;argocdtriggers/status,verbs=get;patch

// Reconcile asks for an apply if a commit is to be applied now, or returns when to check again.
func (r *RequestReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	t := r.New()
	err := r.Get(ctx, req.NamespacedName, t)
	if apierrors.IsNotFound(err) {
		r.forget(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	deleted := !t.GetDeletionTimestamp().IsZero()
	if deleted && t.Reported().ClearanceRequest == nil {
		return ctrl.Result{}, nil
	}
	// An edit that comes while the targets are read must count as newer than the request.
	now, spec, st := r.Clock.Now().UTC(), t.Common(), t.Reported()
	targets, err := r.targets(ctx, t)
	if err != nil {
		return ctrl.Result{}, err
	}
	branch := apply.Fold(targets.bound, targets.others, now.Add(-spec.MaxWait.Duration)).Follow(r.unfetched(t, targets))
	lease := r.Lease(st.Holder)
	mem := r.recall(t)
	if len(targets.bound) > 0 {
		mem.targets = targets.names
	} else {
		branch.Busy, branch.Blind = branch.Busy || slices.ContainsFunc(mem.targets, r.Mirror.HasEdits), targets.starting
	}
	same := targets.commits.Same
	mem.Memory = mem.Moved(branch, same).Saw(*st, branch.Tip, lease, now)
	if !branch.Blind && !branch.Busy && wasRun(st, branch.Tip) {
		mem.repairOwed = false
	}
	parent := parentOf(t, targets, branch.Tip)
	mem.repairOwed = mem.repairOwed || parent.Outrun
	if mem.repairOwed {
		targets.repairPending, targets.repairSince = true, cmp.Or(targets.repairSince, branch.MovedAt)
	}
	claim := mem.Holder(*st, lease, now)
	next := requested{Request: st.Request, RepairPending: targets.repairPending, Conditions: conditions.Trigger(t, claim, now)}
	plan := planEdits(t, &targets, branch.Tip, mem.proof)
	kept := plan.Keeping(st.Request)
	seen := apply.Seen{
		Now:             now,
		Branch:          branch,
		Held:            apply.TakesCommits(*st) && !deleted,
		Started:         apply.Started(t),
		Due:             st.Due,
		Missing:         status.HolderMissing(next.Conditions) != nil,
		Operation:       st.Operation,
		Recreated:       apply.Recreated(*st),
		QuietPeriod:     spec.QuietPeriod.Duration,
		PushDelay:       spec.PushDelay,
		MaxWait:         spec.MaxWait.Duration,
		Request:         st.Request,
		HasPush:         st.Request != nil && targets.commits.HasPush(st.Request.Commit, branch.Tip),
		Handled:         st.LastHandledRequest,
		Memory:          mem.Memory,
		RepairSince:     targets.repairSince,
		Hurry:           targets.hurry || bringsValues(st, targets, branch.Tip),
		Parent:          parent,
		Saving:          targets.saving,
		NewID:           r.NewID(),
		NotSpared:       notSpared(st.LastHandledRequest) && !wasNotKept(st),
		ManualNotSpared: notSpared(st.LastHandledManual),
	}
	seen.Sparing, seen.Branch.Review = r.sparing(st, targets, branch, kept, now)
	if st.AtRest != nil && same(st.AtRest.Commit, branch.Tip) {
		seen.SameAs = st.AtRest.Commit
	}
	if flux, ok := t.(*v1alpha1.FluxTrigger); ok {
		seen.RunIfTouched = flux.Spec.OnPush == v1alpha1.OnPushRunIfTouched
	}
	_, seen.ArgoCD = t.(*v1alpha1.ArgoCDTrigger)
	for _, merge := range targets.merges {
		targets.takeBacks = append(targets.takeBacks, undo.OfMerge(merge, seen.SameAs, st.Operation, targets.commits.Includes)...)
	}
	seen.Branch.TakeBack = targets.takeBacks.Due(apply.Settled(*st, branch.Tip))
	mem.proof, seen.Owed = plan.Proof, plan.Owed(!seen.Sparing.OnlyKeeps())
	if plan.Live {
		seen.LiveSince = plan.Proof.Ran
	}
	d := apply.Decide(seen)
	var clearing apply.Decision
	next.Clearance, clearing = apply.Clear(seen, st.ClearanceRequest, st.Clearance)
	if st.ClearanceRequest != nil && next.Clearance != nil && next.Clearance.Obstacle == "" {
		plan.Cleared = true
		kept = plan.Keeping(st.Request)
	}
	var explainAfter time.Duration
	next.Obstacle, explainAfter = apply.Explain(seen, d)
	if st.Source != nil && st.Source.Prefetch {
		next.Prefetch, next.NoticedAt = apply.Prefetch(seen, d), r.Notices.newest(t)
	}
	if st.Source != nil && st.Source.HandsOver && apply.WaitsBehindRun(seen, same) {
		next.Prefetch = branch.Tip
	}
	if d.Push || clearing.Push || targets.repairPending && !targets.saving {
		for _, name := range mem.targets {
			r.Mirror.Push(name)
		}
	}
	if d.Ask != nil || d.TakeBack {
		next.Request = d.Ask
	}
	runs := d.Ask != nil && !d.Ask.NoRun && st.AtRest != nil
	if runs {
		r.complete(d.Ask, seen, st, targets, plan)
		kept = plan.Keeping(d.Ask, r.releases(ctx, targets, plan.DeferredBy(d.Ask))...)
	}
	if c := next.Clearance; c != nil && c != st.Clearance && c.Obstacle == "" {
		c.HandOver = r.handOver(targets, plan.HandOver(c.Spare, false))
	}
	next.Keep = kept.Keep
	if branch.Blind || branch.Tip == "" { // gitmirror may not know all edits yet
		next.Keep = st.Keep
	}
	res, err := again(writeStatus(ctx, r.Client, v1alpha1.KindOf(t), t, requestedOf(t), next))
	if err != nil || !res.IsZero() {
		return res, err
	}
	mem.Memory = mem.Did(seen, d)
	if beginsToWaitForReview(st.Obstacle, next.Obstacle) {
		r.warn(ctx, v1alpha1.KindOf(t), t, next.Obstacle.Reason, next.Obstacle.Message)
	}
	if d.TakeBack {
		ctrl.LoggerFrom(ctx).Info("request taken back, because it could undo an edit", "request", st.Request.ID)
	}
	if runs && plan.Full {
		r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditsDeployed, fmt.Sprintf(
			"%s runs for commit %s, because more edits are not deployed than gitmirror can keep track of", t.Applier(), d.Ask.Commit))
	}
	if d.Ask != nil && !d.Ask.NoRun {
		r.Requests.WithLabelValues(string(d.Ask.Reason)).Inc()
		ctrl.LoggerFrom(ctx).Info("apply requested", "commit", d.Ask.Commit, "reason", d.Ask.Reason, "request", d.Ask.ID)
		if names := endangered(targets.unpushed, d.Ask, kept.Safe); len(names) > 0 {
			r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditsNotPushed, fmt.Sprintf(
				"an apply of commit %s is requested (%s), although edits of %s could not be pushed. The apply may undo them. The status of their GitTarget says why they are not in Git",
				d.Ask.Commit, d.Ask.Reason.Explained(), strings.Join(names, ", ")))
		}
	}
	return ctrl.Result{RequeueAfter: apply.Sooner(apply.Sooner(d.Wait, explainAfter), apply.Sooner(clearing.Wait, claim.Wait))}, nil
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
		m = &remembered{trigger: t.GetUID(), repairOwed: t.Reported().RepairPending}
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
	ofTarget := listTriggersOfTarget(kind)
	return ctrl.NewControllerManagedBy(mgr).Named("request-"+strings.ToLower(kind)).
		For(r.New()).
		WithOptions(controller.Options{MaxConcurrentReconciles: requestWorkers}).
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
