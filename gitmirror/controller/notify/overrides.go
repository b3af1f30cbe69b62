package notify

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/cache"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/holdback/secretlike"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/report"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

const (
	// overrideSettles is how long an ApplicationSet or a parent gets to undo an override, before the Event says whether it has.
	overrideSettles = 5 * time.Second
	// overrideRepeats is how often the chat hears of one field. A pipeline may set a parameter at each deploy.
	overrideRepeats = 24 * time.Hour
	// shownOverrides is how many fields an Event names.
	shownOverrides = 3
)

// Overrides reports each change that a user makes to the parameters of a held Application. Holdfast neither commits nor protects
// such a change. argocd-server passes no warning of a webhook on, but its page shows the Events of the Application.
type Overrides struct {
	client client.Client
	chat   *Chat
	told   *cache.Expiring // the fields of which the chat has heard
}

// NewOverrides returns an Overrides. chat may be nil.
func NewOverrides(c client.Client, chat *Chat) *Overrides {
	return &Overrides{client: c, chat: chat, told: cache.NewExpiring()}
}

// Handler returns the handler for a watch of Applications, whose cache is applications. A reconciler could miss an override that is
// undone at once.
func (o *Overrides) Handler(ctx context.Context, applications client.Reader) toolscache.ResourceEventHandler {
	return toolscache.ResourceEventHandlerFuncs{UpdateFunc: func(was, is any) {
		old, next := was.(*argocd.Application), is.(*argocd.Application)
		fields := argocd.Overrides(old.Spec, next.Spec)
		if len(fields) == 0 || !isWrittenByUser(old, next) {
			return
		}
		time.AfterFunc(overrideSettles, func() {
			if err := o.tell(ctx, applications, old, fields); err != nil && ctx.Err() == nil {
				ctrl.LoggerFrom(ctx).Error(err, "an override could not be reported", "application", client.ObjectKeyFromObject(old))
			}
		})
	}}
}

// isWrittenByUser reports whether argocd-server, kubectl or a console has made a change. It misses one that only removes a field.
func isWrittenByUser(old, next *argocd.Application) bool {
	w := capture.Write{Old: &unstructured.Unstructured{}, New: &unstructured.Unstructured{}}
	w.Old.SetManagedFields(old.ManagedFields)
	w.New.SetManagedFields(next.ManagedFields)
	return writers.IsTool(w.Manager())
}

// tell reports the override of some fields. old is the Application before it.
func (o *Overrides) tell(ctx context.Context, applications client.Reader, old *argocd.Application, fields []string) error {
	ctx, cancel := context.WithTimeout(ctx, eventBound)
	defer cancel()
	a := &argocd.Application{}
	if err := applications.Get(ctx, client.ObjectKeyFromObject(old), a); err != nil {
		return client.IgnoreNotFound(err)
	}
	parent := app.OfApplication(a, &app.Applications{}).Parent
	trigger, err := o.triggerOf(ctx, a)
	if trigger == nil {
		return err
	}
	message := overrideMessage(fields, argocd.Overrides(old.Spec, a.Spec), parent)
	about := corev1.ObjectReference{APIVersion: argocd.GroupVersion.String(), Kind: app.Application, Namespace: a.Namespace, Name: a.Name, UID: a.UID}
	event := report.Event{
		Reporter: reporter, Action: "Mirror", Type: corev1.EventTypeWarning, Reason: v1alpha1.ReasonOverrideNotCommitted, Message: message,
		About: about, ID: rand.Text(), At: time.Now().UTC(),
	}
	if err := o.client.Create(ctx, event.Object()); err != nil || !o.isNews(a, fields) {
		return err
	}
	return o.chat.sendNotice(ctx, Notice{Kind: v1alpha1.KindOf(trigger), About: trigger, Reason: event.Reason, Note: message})
}

// triggerOf returns the trigger that holds an Application, or nil.
func (o *Overrides) triggerOf(ctx context.Context, a *argocd.Application) (*v1alpha1.ArgoCDTrigger, error) {
	var all v1alpha1.ArgoCDTriggerList
	if err := o.client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list triggers: %w", err)
	}
	for i := range all.Items {
		if named := all.Items[i].Applier(); named.Namespace == a.Namespace && named.Name == a.Name && a.IsHeld(all.Items[i:i+1]) {
			return &all.Items[i], nil
		}
	}
	return nil, nil
}

// isNews reports whether the chat has not heard of one of the fields within overrideRepeats, and notes that it does now.
func (o *Overrides) isNews(a *argocd.Application, fields []string) (news bool) {
	for _, field := range fields {
		key := string(a.UID) + " " + field
		if _, told := o.told.Get(key); !told {
			o.told.Set(key, true, overrideRepeats)
			news = true
		}
	}
	return news
}

// overrideMessage returns the text for an override of some fields. differing are those that do not have their old values again.
// parent is empty if nothing writes the Application.
//
// gitmirror does not read the Application's manifest, so the text does not say what Git has.
func overrideMessage(fields, differing []string, parent v1alpha1.ApplierReference) string {
	named := func(fields []string) string { return secretlike.Mask(text.ListFirst(fields, shownOverrides)) }
	live := slices.DeleteFunc(slices.Clone(fields), func(field string) bool { return !slices.Contains(differing, field) })
	if parent.Name == "" {
		return fmt.Sprintf("Git does not get the live change of %s. As long as the Application has it, it can hide pushes", named(fields))
	}
	if len(live) == 0 {
		return fmt.Sprintf("the live change of %s is undone already, and Git did not get it. Make it in Git, because %s writes this Application", named(fields), parent)
	}
	return fmt.Sprintf("Git does not get the live change of %s. Make it in Git too, or it can hide pushes or be undone by %s", named(live), parent)
}

// AddOverrides adds the news of the overrides that the next status of a GitTarget names first. It leaves the Applications of a
// HoldPolicy to Overrides, whose watch also sees a change that is undone at once.
func (news *News) AddOverrides(t *v1alpha1.GitTarget, next v1alpha1.GitTargetStatus) {
	ref, known := t.Spec.ApplyTriggerRef, cmp.Or(t.Status.Protection, &v1alpha1.Protection{}).Overrides
	isApplicationOfPolicy := ref != nil && ref.Kind == v1alpha1.KindOf(&v1alpha1.ArgoCDTrigger{}) && t.Labels[v1alpha1.PolicyLabel] != ""
	if next.Protection == nil || ref == nil || isApplicationOfPolicy {
		return
	}
	if fields := slices.DeleteFunc(slices.Clone(next.Protection.Overrides), func(f string) bool { return slices.Contains(known, f) }); len(fields) > 0 {
		note := fmt.Sprintf("Git does not get the live change of %s in this app. Make it in Git too, or it can hide pushes or be undone", strings.Join(fields, ", "))
		news.changes = append(news.changes, problemChange{reason: v1alpha1.ReasonOverrideNotCommitted, note: note})
	}
}
