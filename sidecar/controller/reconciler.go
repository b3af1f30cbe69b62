package controller

import (
	"context"
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/chat"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover/transfer"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// maxPasses is how often one call of Reconcile decides again because an object changed meanwhile.
const maxPasses = 8

// blindAfter is the try from which a suspend no longer requires that the Kustomization is unchanged. Until
// then, the holder reads each change first, and so sees which field manager resumed the Kustomization.
const blindAfter = 5

// errStillMoving is returned if an object changed in every pass. The trigger then waits as after any other error, because the
// API server may never accept the write.
var errStillMoving = errors.New("an object changed before each write; the holder tries again later")

// Reconciler drives the triggers of one kind. All fields are required.
type Reconciler struct {
	// Kind says how to drive them: Flux or ArgoCD.
	Kind Kind

	// Client writes, and reads from the cache.
	Client client.Client

	// Live reads from the API server.
	Live client.Reader

	// SendToChat gets the Events that a team's chat needs, and must not wait. Optional.
	SendToChat func(chat.Message)

	// ClusterUID is the uid of the namespace kube-system, which tells clusters apart.
	ClusterUID string

	// ApplierCluster is the uid of the appliers' cluster. It is empty if that has the triggers too.
	ApplierCluster string

	// Now returns the time.
	Now func() time.Time

	// NewToken returns a new unique token.
	NewToken func() string

	// Metrics counts operations, requests and events.
	Metrics *Metrics

	// Heartbeat is the namespace and name of this holder's own Lease.
	Heartbeat string

	// GitmirrorNamespace is the namespace of gitmirror's Lease.
	GitmirrorNamespace string

	// Surveys plan the operations of triggers that a GitOpsSource names.
	Surveys *Surveys

	memory    memory
	tips      tips
	fence     fence
	webhook   holdWebhook
	gitmirror gitmirrorLease
}

// Kind is a kind of trigger, with the applier that it holds.
type Kind interface {
	// empty returns an empty trigger, and List an empty list of them.
	empty() v1alpha1.Trigger
	List() v1alpha1.TriggerList

	// observe reads what a decision about a trigger needs. If live is true, it reads the trigger and its applier from the API
	// server, and everything else from the cache.
	observe(ctx context.Context, r *Reconciler, trigger types.NamespacedName, live bool) (seen, error)

	// watch registers the indexes and watches for the applier.
	watch(ctx context.Context, r *Reconciler, mgr ctrl.Manager, appliers cluster.Cluster, b *builder.Builder) error

	// giveUp returns how to let a trigger go whose applier could not be read for so long.
	giveUp(r *Reconciler, t v1alpha1.Trigger, after time.Duration, why string) (seen, hold.Action)
}

// seen is what was read for one decision.
type seen interface {
	// trigger returns the trigger, or nil if it is deleted. Its status has the commit that it skips, see binding.JoinSkips.
	trigger() v1alpha1.Trigger

	// WithStoredAnswer returns a status without the answer that stands for that skip.
	WithStoredAnswer(st v1alpha1.TriggerStatus) v1alpha1.TriggerStatus

	// applierVersion returns the resourceVersion of the applier, or "" if there is none.
	applierVersion() string

	// decide returns the next action.
	decide() hold.Action

	// cacheSuffices reports whether an action may be performed although this was read from the cache.
	cacheSuffices(a hold.Action) bool

	// afterRecord returns what the next decision needs after an action, or nil if that must be read.
	afterRecord(a hold.Action) seen

	// denied returns what to do if the API server did not accept the effect of an action. why is its answer, and forbidden
	// reports whether a permission is missing.
	denied(a hold.Action, why string, forbidden bool) hold.Action

	// survey returns what the next apply would do.
	survey(ctx context.Context, by *observe.Flux, limits transfer.Limits) ([]gate.Observed, error)

	// source returns what the applier applies, or nil if that is not known.
	source() *binding.Source

	// reach returns the applier's objects.
	reach() fieldclient.Applier

	// secrets returns the Secrets that the next apply can reset, and a reader with the applier's rights. It returns none if the
	// holder cannot read them.
	secrets(ctx context.Context, r *Reconciler) ([]v1alpha1.InventoryObject, client.Reader, error)

	// perform carries out the effect of an action, except Give and Sweep.
	perform(ctx context.Context, a hold.Action) error
}

// Reconcile performs the next actions of one trigger, until it has to wait or there is nothing to do.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	result, err := r.reconcile(ctx, req)
	if f, ok := r.Kind.(*Flux); ok && err != nil {
		f.failed(req.NamespacedName)
	}
	r.tellResets(ctx, req.NamespacedName)
	return result, err
}

func (r *Reconciler) reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	live, tries := false, 0
	var moved error
	var s, recorded seen
	var act hold.Action
	for range maxPasses {
		var err error
		if recorded != nil {
			s, recorded = recorded, nil
		} else if s, err = r.Kind.observe(ctx, r, req.NamespacedName, live); err != nil {
			return ctrl.Result{}, err
		}
		if s.trigger() == nil {
			r.memory.forget(req.NamespacedName)
		}
		act = r.located(s.decide())
		if act.Survey != "" && live {
			r.beginSurvey(ctx, s, act.Survey)
		}
		if !writes(s, act) && (live || act.Survey == "") {
			r.follow(s, act)
			return ctrl.Result{RequeueAfter: act.Recheck}, nil
		}
		if wait := r.memory.written.awaitCache(s, act.Verb, r.Now()); wait > 0 && !live {
			return ctrl.Result{RequeueAfter: wait}, nil
		}
		confirm := !live && !s.cacheSuffices(act)
		live = true // also after a conflict
		if confirm {
			continue
		}
		if act.Verb == hold.Resume {
			r.follow(s, act) // this process must now suspend it, even if the status cannot be written
		}
		if act.Verb == hold.Give || act.Verb == hold.Resume {
			r.noteChangedSecrets(ctx, s)
		}
		tries++
		act.Guarded = act.Guarded || act.Verb == hold.Suspend && tries < blindAfter
		err = r.perform(ctx, s, act)
		if err != nil && !isMoved(err) {
			return ctrl.Result{}, errors.Join(err, r.denied(ctx, s, act, err))
		}
		if err == nil {
			err = r.report(ctx, s, act)
		}
		switch {
		case isMoved(err):
			moved = err
		case err != nil:
			return ctrl.Result{}, err
		case !act.Again:
			return ctrl.Result{RequeueAfter: act.Recheck}, nil
		default:
			recorded = s.afterRecord(act)
		}
	}
	err := errors.Join(errStillMoving, moved)
	return ctrl.Result{}, errors.Join(err, r.denied(ctx, s, act, err)) // so that a hand-back ends even if the API server never accepts the write
}

// located adds the cluster of the applier to the status of an action.
func (r *Reconciler) located(a hold.Action) hold.Action {
	if a.Status != nil {
		a.Status.ApplierCluster = r.ApplierCluster
	}
	return a
}

// follow notes that this process follows the operation in flight. Reconcile calls it after Decide, because Decide must see
// whether the operation was followed before.
func (r *Reconciler) follow(s seen, a hold.Action) {
	if t := s.trigger(); t != nil && a.Reason != v1alpha1.ReasonStandby {
		r.memory.follow(t, t.Reported().Operation)
	}
}

// denied performs and reports what follows if the API server refused an action. The API server may refuse that as well. The
// caller tries again later.
func (r *Reconciler) denied(ctx context.Context, s seen, a hold.Action, why error) error {
	var err error
	for range 2 {
		refused := apierrors.IsForbidden(why) || apierrors.IsInvalid(why) // by the role, or by an admission policy
		a = r.located(s.denied(a, why.Error(), refused))
		if !writes(s, a) {
			return err
		}
		a.Guarded = a.Guarded || a.Verb == hold.Suspend // based on the objects that were read before
		if err = s.perform(ctx, a); err == nil {
			return r.report(ctx, s, a)
		}
		why = err
	}
	return err
}

// writes reports whether the action changes an object.
func writes(s seen, a hold.Action) bool {
	return a.Verb != hold.Wait || changes(s, a)
}

// isMoved reports whether a write failed because the object has changed since it was read. A conflict between field managers
// is not such an error, because reading the object again does not help.
func isMoved(err error) bool {
	return errors.Is(err, applier.ErrMoved) || apierrors.IsNotFound(err) ||
		apierrors.IsConflict(err) && !apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict)
}
