package trigger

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
	ctrlcontroller "sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/commitrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/notify"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/report"
)

// Mirror is what the reconciler needs of package mirror.
type Mirror interface {
	// State returns the state of a target, and false if it is not mirrored.
	State(name types.NamespacedName) (core.Report, bool)
	// Undone returns the edits of a target that applies have undone. applied is the commit that was applied last, or
	// empty during an operation.
	Undone(name types.NamespacedName, applied string, ended time.Time) []ledger.ResetField
	// Ran tells a target of the newest operation of its trigger.
	Ran(name types.NamespacedName, run ledger.Run)
	// Releases returns those of the HelmReleases that a target can read, with their uids.
	Releases(ctx context.Context, name types.NamespacedName, releases []v1alpha1.ObjectReference) []v1alpha1.EditedObject
	// HandOver completes the objects of a hand-over from the watches of a target.
	HandOver(name types.NamespacedName, objects []v1alpha1.HandedObject) []v1alpha1.HandedObject
	// Claimable returns the objects that some targets watch, for one decision about their trigger.
	Claimable(ctx context.Context, names []types.NamespacedName) run.Claimable
	// IgnoredByAnnotation returns the ignore rules in the annotations of the objects that some targets watch.
	IgnoredByAnnotation(names []types.NamespacedName) []v1alpha1.IgnoredFields
	// EndUnclaimable ends a staying edit that Argo CD cannot keep, if the target has it.
	EndUnclaimable(name types.NamespacedName, stay run.Unclaimable)
	// Commits returns the reader of the target's commits. It proves nothing if the target is not mirrored.
	Commits(name types.NamespacedName) history.Commits
	// Unfetched returns nil unless the target's branch cannot be fetched.
	Unfetched(name types.NamespacedName) *apply.Unfetched
	// HasEdits reports whether edits of a target are on their way to Git, also if the target was removed.
	HasEdits(name types.NamespacedName) bool
	// Push makes the target's branch commit and push the edits collected so far.
	Push(name types.NamespacedName)
}

// Reconciler writes a request on each trigger of one kind that has a commit to apply, and the condition
// HolderAvailable. It answers the holder's requests for clearance. It reads triggers from the cache: a decision that is based on an old object fails
// at the write, which is guarded by the resourceVersion.
type Reconciler struct {
	client.Client
	// New returns an empty trigger of the kind.
	New    func() v1alpha1.Trigger
	Mirror Mirror
	// Sources has the CommitRequests of other clusters.
	Sources *commitrequest.SourceRequests
	Clock   clock.PassiveClock
	// Lease returns what is known of the holder's Lease of that name, or nil if there is none.
	Lease func(name string) *apply.Lease
	NewID func() string
	// Requests counts the requests. NewRequestCounter makes it.
	Requests *prometheus.CounterVec
	// Skips gets the requests that only say that a commit leaves an app untouched.
	Skips *SkipWriter
	// Notices has the push webhooks to pass on. Nil: there are none.
	Notices *Notices
	// Chat gets the Events that need a person. Optional.
	Chat *notify.Chat

	mu     sync.Mutex
	memory map[types.NamespacedName]*remembered

	written report.OwnWrites
}

// requestWorkers is how many triggers are reconciled at once. A request must be taken back quickly, also during a round.
const requestWorkers = 4

// remembered is what gitmirror remembers of a trigger.
type remembered struct {
	trigger    types.UID
	targets    []types.NamespacedName // the last that bound or overlapped it; a hand-back waits for their edits
	repairOwed bool                   // a Repair was pending at the start, and the tip is not applied yet
	proof      run.Proof
	awaited    apply.AwaitedSkip
	apply.Memory

	holderMissingSince int64 // when the absence began that has its Event, in Unix time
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

	IgnoredByAnnotation []v1alpha1.IgnoredFields `json:"ignoredByAnnotation,omitempty"`
}

func requestedOf(t v1alpha1.Trigger) requested {
	st := t.Reported()
	return requested{
		Request: st.Request, RepairPending: st.RepairPending, Conditions: conditions.OfMirror(t), Prefetch: st.Prefetch, Clearance: st.Clearance,
		Obstacle: st.Obstacle, NoticedAt: st.NoticedAt, Keep: st.Keep, IgnoredByAnnotation: st.IgnoredByAnnotation,
	}
}

// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers;argocdtriggers,verbs=get;list;watch
// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers/status;argocdtriggers/status,verbs=get;patch

// Reconcile asks for an apply if a commit is to be applied now, or returns when to check again.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	// 1. Read the trigger, its GitTargets and their edits.
	t := r.New()
	err := r.Get(ctx, req.NamespacedName, t)
	if apierrors.IsNotFound(err) {
		r.forget(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	if wait := r.written.AwaitCache(req.NamespacedName, t.GetResourceVersion(), time.Now()); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	st := t.Reported()
	if !t.GetDeletionTimestamp().IsZero() && st.ClearanceRequest == nil {
		return ctrl.Result{}, nil
	}
	stored := requestedOf(t)
	seen, err := r.observe(ctx, t)
	if err != nil {
		return ctrl.Result{}, err
	}

	// 2. Decide whether the edits need a run, and whether a run can protect those that the branch lacks.
	plan := run.Decide(seen.edits())
	seen.memory.proof = plan.Proof

	// 3. Decide whether a run is due now, and whether holdfast apply or a hand-back may go on.
	timing := seen.timing(plan, r.NewID())
	decision := apply.Decide(timing)
	clearance, clearing := apply.Clear(timing, st.ClearanceRequest, st.Clearance)
	obstacle, explainAfter := apply.Explain(timing, decision)

	// 4. Push the collected edits early if a run waits for them.
	repairWaits := seen.targets.repairPending && !seen.targets.saving
	if decision.Push || clearing.Push || repairWaits {
		for _, name := range seen.memory.targets {
			r.Mirror.Push(name)
		}
	}

	// 5. Decide what that run does with each edit.
	orders := plan.Orders(decision.Ask, clearance, liveObjects{ctx, r.Mirror, seen.targets.boundNames})

	// 6. Write the status. This is the only write to the trigger. A request that only skips a commit goes to the GitProvider.
	next := requested{
		Request: stored.Request, Clearance: orders.Clearance, Keep: orders.Keep, Obstacle: obstacle, IgnoredByAnnotation: seen.annotated,
		RepairPending: seen.targets.repairPending, Conditions: conditions.Trigger(t, seen.holder, seen.now),
	}
	if orders.Request != nil && !decision.Listed || decision.TakeBack { // a request that is taken back leaves the field empty
		next.Request = orders.Request
	}
	next.Prefetch, next.NoticedAt = r.prefetch(seen, timing, decision)
	res, err := controller.Again(controller.WriteNotedStatus(ctx, r.Client, &r.written, v1alpha1.KindOf(t), t, stored, next))
	if err != nil || !res.IsZero() {
		return res, err
	}
	if decision.Listed {
		r.listSkip(ctx, seen, orders.Request)
	}
	seen.memory.Memory = seen.memory.Did(timing, decision)

	// 7. Tell the users.
	r.endUnclaimable(seen.targets.boundNames, plan.Unclaimable)
	r.announceObstacle(ctx, t, obstacle)
	announceAfter := r.announceHolder(ctx, seen, next.Conditions)
	if decision.TakeBack {
		ctrl.LoggerFrom(ctx).Info("request taken back, because it could undo an edit", "request", st.Request.ID)
	}
	if orders.Request != nil && !orders.Request.NoRun {
		r.announceRun(ctx, t, plan, orders)
	}
	wait := decision.Wait
	for _, other := range []time.Duration{explainAfter, announceAfter, clearing.Wait, seen.holder.Wait, seen.untilUnfetchable(), seen.memory.awaited.Remaining(seen.now)} {
		wait = apply.Sooner(wait, other)
	}
	return ctrl.Result{RequeueAfter: wait}, nil
}

// prefetch returns status.prefetch and status.noticedAt, which tell the holder of a push before its run is due.
func (r *Reconciler) prefetch(seen observed, timing apply.Seen, decision apply.Decision) (commit string, noticedAt *metav1.Time) {
	source := cmp.Or(seen.trigger.Reported().Source, &v1alpha1.TriggerSource{})
	switch {
	case source.Prefetch:
		commit, noticedAt = apply.Prefetch(timing, decision), r.Notices.newest(seen.trigger)
	case timing.ArgoCD: // for holdfast status: Argo CD caches the branch, so its holder cannot tell a push from an earlier edit's commit
		commit = apply.Prefetch(timing, decision)
	}
	if source.HandsOver && apply.WaitsBehindRun(timing, seen.targets.commits.Same) { // the holder may end a health check for it
		commit = seen.branch.Tip
	}
	return commit, noticedAt
}

// endUnclaimable has the GitTargets end the staying edits that Argo CD cannot keep, each with an Event.
func (r *Reconciler) endUnclaimable(targets []types.NamespacedName, stays []run.Unclaimable) {
	for _, stay := range stays {
		for _, name := range targets {
			r.Mirror.EndUnclaimable(name, stay)
		}
	}
}

// announceObstacle writes an Event if the trigger begins to wait for a pull request. The obstacle may be nil.
func (r *Reconciler) announceObstacle(ctx context.Context, t v1alpha1.Trigger, obstacle *v1alpha1.Obstacle) {
	if obstacle == nil || obstacle.Reason != v1alpha1.ReasonWaitingForReview {
		return
	}
	if before := t.Reported().Obstacle; before == nil || before.Reason != obstacle.Reason || before.ReviewBranch != obstacle.ReviewBranch {
		r.warn(ctx, v1alpha1.KindOf(t), t, obstacle.Reason, obstacle.Message)
	}
}

// announceRun counts and logs a new request for a run, and warns of what its users would not expect.
func (r *Reconciler) announceRun(ctx context.Context, t v1alpha1.Trigger, plan run.Plan, orders run.Orders) {
	request := orders.Request
	r.Requests.WithLabelValues(string(request.Reason)).Inc()
	ctrl.LoggerFrom(ctx).Info("apply requested", "commit", request.Commit, "reason", request.Reason, "request", request.ID, "verdicts", plan.Explain(orders))
	if plan.TooManyUndeployed {
		r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditsDeployed, fmt.Sprintf(
			"%s runs for commit %s, because more edits are not deployed than gitmirror can keep track of", t.Applier(), request.Commit))
	}
	if kept := plan.KeptWithoutFetch(orders); len(kept) > 0 {
		r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonFetchFailed, fmt.Sprintf(
			"an apply of commit %s is requested, although gitmirror cannot fetch it; the status of the GitProvider has the remedy. "+
				"Until then, these edited fields keep their live values, also if the commit sets them: %s", request.Commit, strings.Join(kept, ", ")))
	}
	if staying := run.StayingIn(orders); len(staying) > 0 && request.Reason == v1alpha1.ApplyForeignCommit {
		r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditsStay, fmt.Sprintf(
			"the apply of commit %s keeps these refused edits, unless it has a new value for one of their fields: %s", request.Commit, strings.Join(staying, ", ")))
	}
	if names := plan.Endangered(orders); len(names) > 0 {
		r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditsNotPushed, fmt.Sprintf(
			"edits of %s could not be pushed, and the apply of commit %s (%s) may now undo them. The status of their GitTarget says why they are not in Git",
			strings.Join(names, ", "), request.Commit, request.Reason.Explained()))
	}
}

// recall returns what is remembered of the trigger. If the name now belongs to another trigger, nothing is remembered.
// Only the reconcile of this trigger uses the result.
func (r *Reconciler) recall(t v1alpha1.Trigger) *remembered {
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

func (r *Reconciler) forget(trigger types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.memory, trigger)
	r.written.Forget(trigger)
}

// SetupWithManager registers the reconciler. moved wakes the triggers that wait for a GitTarget, when its branch has
// moved or its edits are done. turned wakes a trigger whose holder has stopped or started.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, moved, turned controller.Wakes) error {
	c, kind := mgr.GetClient(), v1alpha1.KindOf(r.New())
	ofTarget := listTriggersOfTarget(kind)
	return ctrl.NewControllerManagedBy(mgr).Named("request-"+strings.ToLower(kind)).
		For(r.New()).
		WithOptions(ctrlcontroller.Options{MaxConcurrentReconciles: requestWorkers}).
		Watches(&v1alpha1.GitTarget{}, controller.MapTo(c, ofTarget)).
		Watches(&v1alpha1.CommitRequest{}, controller.MapTo(c, func(ctx context.Context, c client.Client, obj client.Object) []types.NamespacedName {
			save := obj.(*v1alpha1.CommitRequest)
			if !conditions.Finished(save.Status) {
				return nil
			}
			return ofTarget(ctx, c, &v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{
				Namespace: cmp.Or(save.Spec.GitTargetRef.Namespace, save.Namespace), Name: save.Spec.GitTargetRef.Name,
			}})
		})).
		WatchesRawSource(source.Channel(moved, controller.MapTo(c, ofTarget))).
		WatchesRawSource(source.Channel(turned, &handler.EnqueueRequestForObject{})).
		Complete(r)
}
