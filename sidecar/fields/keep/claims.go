package keep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover"
)

const (
	refreshAnnotation = "argocd.argoproj.io/refresh"
	refreshPoll       = 100 * time.Millisecond
)

// claims are the objects of one pass in another cluster.
type claims struct {
	Access
	trigger v1alpha1.Trigger
	now     time.Time

	all     []keep.Claim
	live    []*fieldclient.Object // by claim; nil if it was not read
	errs    []error               // by claim; nil unless the holder does not know its state
	changed atomic.Bool           // a claim was written
}

func newClaims(t v1alpha1.Trigger, access Access, items []keep.Item, now time.Time) *claims {
	c := &claims{Access: access, trigger: t, now: now, live: make([]*fieldclient.Object, len(items)), errs: make([]error, len(items))}
	for _, item := range items {
		c.all = append(c.all, keep.Claim{Item: item})
	}
	return c
}

// passClaims is a pass for objects in another cluster. It reads, records, claims, asks Argo CD for a refresh, and records again.
func (k *Keeper) passClaims(ctx context.Context, t v1alpha1.Trigger, access Access) error {
	if access.Application == nil { // a claim does not name its trigger, so only one that holds the Application may remove it
		access.Applier, access.Refusal = fieldclient.ArgoCD{}.For(nil), cmp.Or(access.Refusal, "the Application has left its cluster")
	}
	if last := k.last.of(t); access.IsDeleted && last != nil {
		access.Applier = last
	}
	errRollback := k.finishRollback(ctx, t, access)
	before := t.Reported().Kept
	c := newClaims(t, access, keep.Items(t), k.Now())
	each(ctx, len(c.all), c.plan)
	if err := k.record(ctx, t, keep.BeforeClaims(t, c.all)); err != nil {
		return err
	}
	each(ctx, len(c.all), c.write)
	if access.Application != nil && slices.ContainsFunc(c.live, isRead) {
		k.last.note(t, access.Applier)
	}
	if c.changed.Load() && access.Application != nil {
		if err := k.refresh(ctx, access.Application); err != nil {
			return err
		}
	}
	left := c.giveUpDenied()
	after := keep.AfterClaims(t, c.all)
	var errReplicas error
	if before.HasClaims() && access.Application != nil {
		errReplicas = forgetReplicas(ctx, access.Finder, access.Application, t.Reported().Source.Scaled())
	}
	if errReplicas != nil && !after.HasClaims() { // the next sync would lack the option
		return errReplicas
	}
	if err := k.record(ctx, t, after); err != nil {
		return err
	}
	if hasNewFailure(before, after) {
		k.warn(ctx, t, after.Message)
	}
	if len(left) > 0 {
		k.warn(ctx, t, keep.AdviseOnClaims(left))
	}
	return cmp.Or(cmp.Or(c.errs...), errRollback)
}

func isRead(found *fieldclient.Object) bool { return found != nil }

// plan reads an object, and decides what it must have claimed.
func (c *claims) plan(ctx context.Context, i int) {
	c.errs[i] = try(ctx, func() error { return c.read(ctx, i) })
}

func (c *claims) read(ctx context.Context, i int) (err error) {
	claim := &c.all[i]
	claim.Extents = nil
	if c.live[i], err = c.Applier.Get(ctx, claim.Object); err != nil {
		claim.Failure = cmp.Or(c.Refusal, err.Error())
		return err
	}
	found := c.live[i]
	facts := keep.FactsOf(schema.GroupKind{Group: claim.Object.Group, Kind: claim.Object.Kind}, found.Live)
	facts.Forced = facts.Forced || found.Forced
	claim.Failure = cmp.Or(c.Refusal, facts.WhyUnsafe())
	if found.Method == fieldclient.Replace {
		claim.Failure = cmp.Or(claim.Failure, argocd.ReplaceRemovesFields)
	}
	claim.Plan(c.trigger, found.Live.Object, c.GitmirrorAbsent, c.now)
	return nil
}

// write gives an object its claim. It requires the resourceVersion that was read, and reads again after a conflict.
func (c *claims) write(ctx context.Context, i int) {
	claim := &c.all[i]
	if c.errs[i] == nil {
		isStale := false
		c.errs[i] = try(ctx, func() error {
			if isStale {
				if err := c.read(ctx, i); err != nil {
					return err
				}
			}
			isStale = true
			return c.patch(ctx, i)
		})
	}
	if err := c.errs[i]; client.IgnoreNotFound(err) == nil || errors.Is(err, fieldclient.ErrGone) {
		claim.Known, c.errs[i] = true, nil
		return
	}
	claim.Failure = cmp.Or(claim.Failure, "the cluster does not accept the change of its managed fields") // the error may quote values
}

func (c *claims) patch(ctx context.Context, i int) error {
	claim, found := c.all[i], c.live[i]
	if !claim.IsRecorded(c.trigger) { // after a conflict, the object may have become fit for a claim; the next pass records it first
		c.all[i].Extents = nil
		return nil
	}
	wanted := &unstructured.Unstructured{Object: keep.WithClaim(found.Live.Object, claim.Extents)}
	if found.Method == fieldclient.ClientSide {
		keep.ForgetApplied(wanted.Object, claim.Extents)
	}
	if reflect.DeepEqual(wanted, found.Live) {
		return nil
	}
	c.changed.Store(true)
	return handover.Patch(ctx, found, found.Live.Object, wanted.Object, v1alpha1.KeepingFieldManager)
}

// giveUpDenied stops trying the objects that the holder may not write. It returns those of them that may have a claim left.
func (c *claims) giveUpDenied() (left []v1alpha1.EditedObject) {
	for i := range c.all {
		claim := &c.all[i]
		if !fieldclient.IsDenial(c.errs[i]) {
			continue
		}
		if claim.IsRecorded(c.trigger) && len(claim.Extents) == 0 {
			left = append(left, claim.Object)
		}
		claim.Known, claim.Extents, c.errs[i] = true, nil, nil
	}
	return left
}

// refresh asks Argo CD to compare an Application again, because a change of managed fields starts no comparison. A refresh that is
// under way may have read the objects before, and would end this request too. So refresh waits for that one first.
func (k *Keeper) refresh(ctx context.Context, app *argocd.Application) error {
	current := &argocd.Application{}
	err := wait.PollUntilContextTimeout(ctx, refreshPoll, stepWithin, true, func(ctx context.Context) (bool, error) {
		current = &argocd.Application{}
		err := k.Live.Get(ctx, client.ObjectKeyFromObject(app), current)
		return current.Annotations[refreshAnnotation] == "", err
	})
	if err == nil {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"normal"}}}`, refreshAnnotation)
		err = k.Client.Patch(ctx, current, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(v1alpha1.HolderFieldManager))
	}
	if wait.Interrupted(err) { // a controller that takes so long has not begun the comparison yet
		return nil
	}
	return client.IgnoreNotFound(err)
}

// Unclaim removes the claims of a trigger, for a hand-back without a holder. As the holder does, it signs in to the other cluster with
// the credential that Argo CD has stored, which it reads with the rights of config. It returns advice on the claims that stay, or "".
func Unclaim(ctx context.Context, hub client.Client, config *rest.Config, t v1alpha1.Trigger) string {
	app := &argocd.Application{}
	err := hub.Get(ctx, client.ObjectKey(t.Applier().NamespacedReference), app)
	way := fieldclient.ArgoCD{Config: config, Namespace: cmp.Or(app.Status.ControllerNamespace, app.Namespace), Outages: &fieldclient.Outages{}, Names: &fieldclient.ClusterNames{}}
	if err == nil {
		way, err = way.Toward(ctx, hub, app)
	}
	recorded := t.Reported().Kept.Objects
	if err != nil {
		return keep.AdviseOnClaims(recorded)
	}
	leaving := t.DeepCopyObject().(v1alpha1.Trigger)
	leaving.Reported().Keep, leaving.Reported().Operation = nil, nil
	c := newClaims(leaving, Access{Applier: way.For(app)}, keep.Items(leaving), time.Now())
	each(ctx, len(c.all), c.plan)
	each(ctx, len(c.all), c.write)
	_ = forgetReplicas(ctx, way.For(app), app, t.Reported().Source.Scaled()) // a hand-back must end
	var left []v1alpha1.EditedObject
	for _, claim := range slices.DeleteFunc(c.all, func(claim keep.Claim) bool { return claim.Known }) {
		left = append(left, claim.Object)
	}
	if len(left) == 0 {
		return ""
	}
	return keep.AdviseOnClaims(left)
}
