// Package handover makes a run remove what was taken back. Give comes before the run, and Finish after it. Package transfer
// decides what they write.
//
// Both are safe to repeat, and go on after a failure. A denial is no error: it becomes a message for a Warning Event with the
// reason FieldLeft. No message has a value of an object.
package handover

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover/transfer"
)

// fieldManager owns the annotations that must not look like the applier's.
const fieldManager = "holdfast-handover"

// atOnce is how many objects are in hand at a time.
const atOnce = 8

// Run is one run of an applier.
type Run struct {
	Applier fieldclient.Applier // for Finish, from the Kustomization or Application as it is after the run
	Limits  transfer.Limits
}

// Give hands the edited fields to the applier, with at most one write for each object. Record releases in the HandOver.
//
// After an error, call it again or let the run go on: releases and messages are valid, and also name the objects that failed.
func (r Run) Give(ctx context.Context, objects []v1alpha1.HandedObject) (releases []v1alpha1.ReleaseDigest, messages []string, _ error) {
	messages, failure := each(objects, func(o v1alpha1.HandedObject) (string, error) { return r.give(ctx, o) })
	for _, name := range upgraded(objects) {
		release, err := r.Applier.Release(ctx, name)
		if err == nil { // without a digest, Finish forces the upgrade
			releases = append(releases, v1alpha1.ReleaseDigest{NamespacedReference: name, Digest: transfer.ReleaseDigest(release.Live)})
		}
	}
	return releases, messages, failure
}

func (r Run) give(ctx context.Context, o v1alpha1.HandedObject) (string, error) {
	if len(o.Fields) == 0 && !o.Restarted {
		return "", nil
	}
	var live map[string]any
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		found, err := r.Applier.Get(ctx, o.EditedObject)
		switch {
		case err != nil:
			return err
		case found.Unclaimed && o.Delete:
			return nil
		case found.Unclaimed && !r.Limits.Grants(o.Namespace):
			return fmt.Errorf("%w: the app does not have it, and it is in no granted namespace", fieldclient.ErrRefused)
		}
		edited := editedOf(o, found)
		live = edited.Live
		if err := r.checkRestorable(ctx, found, edited); err != nil {
			return err
		}
		return writeOrRemove(ctx, found, edited)
	})
	if succeeded(err) {
		return "", nil
	}
	return fieldsStay(o, live, cause(err)), unlessDenied("hand over "+gate.Name(o.ObjectReference), err)
}

// checkRestorable returns an error if the holder would remove fields while the HelmRelease is suspended. No upgrade would bring back
// what they have replaced, such as a probe or a variable's value.
func (r Run) checkRestorable(ctx context.Context, found *fieldclient.Object, edited transfer.Edited) error {
	if found.Method != fieldclient.HelmClientSide || edited.HelmRelease == nil || sameContent(edited.Live, edited.WithoutAdditions()) {
		return nil
	}
	release, err := r.Applier.Release(ctx, *edited.HelmRelease)
	if err == nil && isSuspended(release) {
		return fmt.Errorf("%w: its HelmRelease is suspended", fieldclient.ErrRefused)
	}
	return err
}

func isSuspended(release *fieldclient.Object) bool {
	suspended, _, _ := unstructured.NestedBool(release.Live.Object, "spec", "suspend")
	return suspended
}

func sameContent(a, b map[string]any) bool {
	return reflect.DeepEqual(object.Sanitize(a), object.Sanitize(b))
}

// Planned returns what Give will do to the objects that kustomize-controller applies, for the gate.
func Planned(objects []v1alpha1.HandedObject) (planned []observe.Handed) {
	for _, o := range objects {
		if o.HelmRelease != nil || len(o.Fields) == 0 {
			continue
		}
		planned = append(planned, observe.Handed{UID: o.UID, Give: func(live map[string]any) map[string]any {
			return transfer.Edited{HandedObject: o, Live: live, Applier: writers.KustomizeController}.ForServerSide()
		}})
	}
	return planned
}

func editedOf(o v1alpha1.HandedObject, found *fieldclient.Object) transfer.Edited {
	edited := transfer.Edited{HandedObject: o, Live: found.Live.Object, Applier: found.Manager}
	if o.IsSecret() {
		edited.Live = transfer.WithSecretKeys(edited.Live)
	}
	return edited
}

// writeOrRemove removes the additions that are taken back if the API server denies the hand-over. Example: a new policy bans a field
// that alice has added. It denies each write that leaves the field, so no run could remove it.
func writeOrRemove(ctx context.Context, found *fieldclient.Object, edited transfer.Edited) error {
	err := write(ctx, found, edited)
	if !fieldclient.IsDenial(err) || removesAdditions(found, edited) {
		return err
	}
	rest := edited.WithoutAdditions()
	if sameContent(edited.Live, rest) {
		return err
	}
	return WriteAsApplier(ctx, found, edited.Live, rest)
}

// removesAdditions reports whether the hand-over removes added fields itself, because no change of ownership makes the run do that.
func removesAdditions(found *fieldclient.Object, edited transfer.Edited) bool {
	isClientSideSecret := found.Method == fieldclient.ClientSide && edited.IsSecret()
	return found.Method == fieldclient.HelmClientSide || isClientSideSecret
}

// WriteAsApplier changes an object from before to after, so that gitmirror sees no edit. It requires the resourceVersion of before.
func WriteAsApplier(ctx context.Context, found *fieldclient.Object, before, after map[string]any) error {
	sign(after, found.Manager, time.Now())
	return Patch(ctx, found, before, after, found.Manager)
}

// write uses the applier's field manager, so that gitmirror sees no edit. But gitmirror takes a last-applied annotation of that
// manager for the whole document of Git, so one that a user has written or dropped gets another owner. So does one in another
// cluster: if the sync fails and the edit goes on staying, keep.ForgetApplied must take the fields out of the annotation again.
func write(ctx context.Context, found *fieldclient.Object, edited transfer.Edited) (err error) {
	var wanted map[string]any
	manager := found.Manager
	switch {
	case found.Method == fieldclient.Replace:
		return nil
	case found.Method == fieldclient.ServerSide:
		wanted = edited.ForServerSide()
	case removesAdditions(found, edited):
		wanted = edited.WithoutAdditions()
	default:
		if wanted, err = edited.ForClientSide(); err != nil {
			return err
		}
		if found.Afar || !edited.OwnsLastApplied() {
			manager = fieldManager
		}
	}
	keep.RenameClaimants(wanted)
	if !sameContent(edited.Live, wanted) {
		sign(wanted, found.Manager, time.Now())
	}
	return Patch(ctx, found, edited.Live, wanted, manager)
}

// sign renews the time of a manager's entries. The API server does not do that for a removal, so gitmirror would see no writer.
// Times are whole seconds, so an entry that the manager has written in this second gets the next one.
func sign(obj map[string]any, manager string, now time.Time) {
	for _, e := range managed.Of(obj) {
		if e.Manager != manager || e.Subresource != "" {
			continue
		}
		at := now.UTC().Format(time.RFC3339)
		if at == e.Time {
			at = now.Add(time.Second).UTC().Format(time.RFC3339)
		}
		e.Raw["time"] = at
	}
}

// Patch sends the difference, if there is one. It requires the resourceVersion that was read.
func Patch(ctx context.Context, found *fieldclient.Object, before, after map[string]any, manager string) error {
	if reflect.DeepEqual(before, after) {
		return nil
	}
	difference := client.MergeFromWithOptions(&unstructured.Unstructured{Object: before}, client.MergeFromWithOptimisticLock{})
	data, err := difference.Data(&unstructured.Unstructured{Object: after})
	if err != nil {
		return err
	}
	return found.Client.Patch(ctx, found.Metadata(), client.RawPatch(types.MergePatchType, data), client.FieldOwner(manager))
}

// succeeded reports whether nothing is left to do for an object.
func succeeded(err error) bool {
	return client.IgnoreNotFound(err) == nil || errors.Is(err, fieldclient.ErrGone)
}

func unlessDenied(step string, err error) error {
	if fieldclient.IsDenial(err) {
		return nil
	}
	return fmt.Errorf("%s: %w", step, err)
}

// each calls do for all items side by side. It returns the messages that are not empty, in the order of the items.
func each[T any](items []T, do func(T) (string, error)) ([]string, error) {
	messages := make([]string, len(items))
	var group errgroup.Group
	group.SetLimit(atOnce)
	for i, item := range items {
		group.Go(func() (err error) {
			messages[i], err = do(item)
			return err
		})
	}
	err := group.Wait()
	return slices.DeleteFunc(messages, func(message string) bool { return message == "" }), err
}
