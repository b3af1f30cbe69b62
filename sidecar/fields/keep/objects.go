package keep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
)

const (
	// stepWithin limits the reads, the probes and the writes of a pass, each. Operations wait for the pass.
	stepWithin = 10 * time.Second
	atOnce     = 16 // objects
)

// objects are the objects of one pass.
type objects struct {
	Access
	trigger v1alpha1.Trigger
	items   []keep.Item
	live    []*fieldclient.Object // by item; nil if it was not read

	probeErrs []error // by item; nil unless its probe has failed with an error that may pass
}

// observe reads the objects of a trigger, and probes the webhook with those that need it.
func observe(ctx context.Context, t v1alpha1.Trigger, access Access) *objects {
	o := &objects{Access: access, trigger: t, items: keep.Items(t)}
	o.live = make([]*fieldclient.Object, len(o.items))
	o.probeErrs = make([]error, len(o.items))
	each(ctx, len(o.items), o.read)
	each(ctx, len(o.items), o.probe)
	return o
}

// each makes one step of a pass for so many objects, some at a time.
func each(ctx context.Context, count int, step func(ctx context.Context, i int)) {
	ctx, cancel := context.WithTimeout(ctx, stepWithin)
	defer cancel()
	var running sync.WaitGroup
	slots := make(chan struct{}, atOnce)
	for i := range count {
		slots <- struct{}{}
		running.Go(func() {
			step(ctx, i)
			<-slots
		})
	}
	running.Wait()
}

// tryEach tries a change for each object. It returns the first error that a later pass may not have.
func tryEach[T any](ctx context.Context, objects []T, change func(context.Context, T) error) error {
	errs := make([]error, len(objects))
	each(ctx, len(objects), func(ctx context.Context, i int) {
		err := try(ctx, func() error { return change(ctx, objects[i]) })
		if !errors.Is(err, fieldclient.ErrGone) && !fieldclient.IsDenial(err) {
			errs[i] = client.IgnoreNotFound(err)
		}
	})
	return cmp.Or(errs...)
}

// try repeats a request after an error that may pass.
func try(ctx context.Context, request func() error) error {
	var err error // retry.OnError returns nil if the first error is that of a context
	_ = retry.OnError(wait.Backoff{Steps: tries, Duration: 10 * time.Millisecond, Factor: 2}, func(err error) bool {
		return ctx.Err() == nil && !fieldclient.IsDenial(err) && !errors.Is(err, fieldclient.ErrGone)
	}, func() error {
		err = request()
		return err
	})
	return err
}

func (o *objects) read(ctx context.Context, i int) {
	item := &o.items[i]
	err := try(ctx, func() (err error) {
		o.live[i], err = o.Applier.Get(ctx, item.Object)
		return err
	})
	if errors.Is(err, fieldclient.ErrGone) {
		item.Label = new("")
	}
	if err != nil {
		item.Failure = cmp.Or(o.Refusal, err.Error())
		return
	}
	live := o.live[i].Live
	item.Label = new(live.GetLabels()[v1alpha1.KeptLabel])
	facts := keep.FactsOf(schema.GroupKind{Group: item.Object.Group, Kind: item.Object.Kind}, live)
	facts.Forced = facts.Forced || o.live[i].Forced
	facts.Ambiguous = keep.AmbiguousFields(live.Object, item.Object.Fields)
	item.Failure = cmp.Or(o.Refusal, facts.WhyUnsafe())
}

// probe sets the label in a dry run. Nothing else shows that the API server calls the webhook for an object.
func (o *objects) probe(ctx context.Context, i int) {
	item, found := &o.items[i], o.live[i]
	if !item.NeedsProbe(o.trigger) {
		return
	}
	manager := keep.ProbeManager
	if found.Method == fieldclient.Replace {
		manager = keep.ReplaceProbeManager
	}
	answer := found.Metadata()
	patch := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%q}}}`, v1alpha1.KeptLabel, keep.Label(o.trigger.GetUID(), item.Object))
	err := try(ctx, func() error {
		return found.Client.Patch(ctx, answer, client.RawPatch(types.MergePatchType, patch), client.DryRunAll, client.FieldOwner(manager))
	})
	if err != nil && !fieldclient.IsDenial(err) && !apierrors.IsNotFound(err) {
		o.probeErrs[i] = fmt.Errorf("probe the webhook %s: %w", keep.Webhook, err)
	}
	switch {
	case err != nil:
		item.Failure = "the test of holdfast-injector has failed: " + reasonOf(err)
	case answer.Labels[v1alpha1.KeptLabel] != keep.ProbeAnswer:
		item.Failure = "the webhook " + keep.Webhook + " of holdfast-injector does not serve it. " +
			"It serves only kinds that are known to be safe to label; if this is one, run holdfast doctor"
	}
}

// reasonOf returns the text of a failed write, unless that may quote values of the object.
func reasonOf(err error) string {
	if apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) {
		return "the cluster refuses the label " + v1alpha1.KeptLabel
	}
	return err.Error()
}

// relabel changes the labels. After an error, the label of an object is unknown.
func (o *objects) relabel(ctx context.Context) {
	each(ctx, len(o.items), func(ctx context.Context, i int) {
		item, found := &o.items[i], o.live[i]
		label, changes := item.Relabel(o.trigger)
		if !changes {
			return
		}
		err := try(ctx, func() (err error) {
			if found == nil {
				if found, err = o.Applier.Get(ctx, item.Object); err != nil {
					return err
				}
			}
			read, c := found.Metadata(), found.Client
			read.ResourceVersion, read.Labels, read.Annotations = found.Live.GetResourceVersion(), found.Live.GetLabels(), found.Live.GetAnnotations()
			found = nil
			return setLabel(ctx, c, read, label)
		})
		if err != nil {
			item.Label, item.Failure = nil, cmp.Or(item.Failure, reasonOf(err))
			return
		}
		item.Label = &label
	})
}

// setLabel sets the label. If label is empty, it removes the label and the annotations of the injector. It requires the
// resourceVersion that was read, so a write that arrives late cannot undo a newer one.
func setLabel(ctx context.Context, c client.Client, read *metav1.PartialObjectMetadata, label string) error {
	changed := read.DeepCopy()
	metav1.SetMetaDataLabel(&changed.ObjectMeta, v1alpha1.KeptLabel, label)
	if label == "" {
		delete(changed.Labels, v1alpha1.KeptLabel)
		delete(changed.Annotations, v1alpha1.SetAsideAnnotation)
		delete(changed.Annotations, v1alpha1.RejectedAnnotation)
	}
	patch := client.MergeFromWithOptions(read, client.MergeFromWithOptimisticLock{})
	return c.Patch(ctx, changed, patch, client.FieldOwner(v1alpha1.KeepingFieldManager))
}

// leftovers tells of the labels that the pass has given up, or returns "". With a Refusal, that would tell which objects exist.
func (o *objects) leftovers() string {
	if o.trigger.Reported().Operation.InFlight() || o.Refusal == notGranted {
		return ""
	}
	var left []v1alpha1.EditedObject
	for _, item := range o.items {
		if !item.Wanted && item.Label == nil {
			left = append(left, item.Object)
		}
	}
	return adviseOn(left)
}

// adviseOn returns how to remove the labels of the objects, or "" if there are none.
func adviseOn(left []v1alpha1.EditedObject) string {
	if len(left) == 0 {
		return ""
	}
	var commands []string
	for _, o := range left {
		commands = append(commands, keep.KubectlCommand("label", o, v1alpha1.KeptLabel+"-"))
	}
	return "A label could not be removed, and holdfast-injector ignores it. To remove it, run: " + strings.Join(commands, "; ")
}

// Unlabel removes the labels of a trigger with the rights of c, for a hand-back without a holder. It returns advice on the
// labels that stay, or "".
func Unlabel(ctx context.Context, c client.Client, t v1alpha1.Trigger) string {
	ctx, cancel := context.WithTimeout(ctx, stepWithin)
	defer cancel()
	var left []v1alpha1.EditedObject
	for _, item := range keep.Items(t) {
		o := item.Object
		err := try(ctx, func() error {
			live := &metav1.PartialObjectMetadata{}
			live.SetGroupVersionKind(schema.GroupVersionKind{Group: o.Group, Version: o.Version, Kind: o.Kind})
			err := c.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: o.Name}, live)
			if err != nil || keep.TriggerOf(live.Labels[v1alpha1.KeptLabel]) != t.GetUID() {
				return client.IgnoreNotFound(err)
			}
			return setLabel(ctx, c, live, "")
		})
		if err != nil {
			left = append(left, o)
		}
	}
	return adviseOn(left)
}
