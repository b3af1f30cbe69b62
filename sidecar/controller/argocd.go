package controller

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	application "github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/sidecar/argocd"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/perform"
)

// ArgoCD drives ArgoCDTriggers, beside an application-controller. Several application-controllers share the work by cluster and
// have no leader, so only one holder may run with this Kind.
type ArgoCD struct {
	// Namespaces says where Argo CD runs and has its projects, and whose Applications it looks at. Others do not exist for it.
	Namespaces argocd.Namespaces
}

func (ArgoCD) empty() v1alpha1.Trigger    { return &v1alpha1.ArgoCDTrigger{} }
func (ArgoCD) List() v1alpha1.TriggerList { return &v1alpha1.ArgoCDTriggerList{} }

// triggersByParent is the index of spec.parentRef, as namespace/name.
const triggersByParent = "spec.parentRef"

// watch watches Applications, for their own triggers and for those of their children.
func (ArgoCD) watch(ctx context.Context, r *Reconciler, mgr ctrl.Manager, appliers cluster.Cluster, b *builder.Builder) error {
	b.WatchesRawSource(in(appliers, &application.Application{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []ctrl.Request {
		return append(r.ofApplier(ctx, o), r.triggers(ctx, client.MatchingFields{triggersByParent: client.ObjectKeyFromObject(o).String()})...)
	})))
	// A local hold of a parent shows only in its trigger.
	b.Watches(&v1alpha1.ArgoCDTrigger{}, handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) []ctrl.Request {
		return r.triggers(ctx, client.MatchingFields{triggersByParent: o.(*v1alpha1.ArgoCDTrigger).Spec.ApplicationRef.String()})
	}))
	return mgr.GetFieldIndexer().IndexField(ctx, &v1alpha1.ArgoCDTrigger{}, triggersByParent, func(o client.Object) []string {
		if ref := o.(*v1alpha1.ArgoCDTrigger).Spec.ParentRef; ref != nil {
			return []string{types.NamespacedName(*ref).String()}
		}
		return nil
	})
}

// parentOf returns the Application of a trigger's spec.parentRef, or nil. It reads the cache, because each child follows each change
// of its parent.
func (k ArgoCD) parentOf(ctx context.Context, r *Reconciler, t *v1alpha1.ArgoCDTrigger) (*application.Application, error) {
	ref := t.Spec.ParentRef
	if ref == nil || !k.Namespaces.Contains(ref.Namespace) {
		return nil, nil
	}
	parent, err := get(ctx, r.Client, types.NamespacedName(*ref), &application.Application{})
	if err != nil {
		return nil, err
	}
	return parent, k.Reach(r).Resolve(ctx, parent)
}

// Reach returns the way to the objects of Applications. It reaches nothing if Argo CD runs in another cluster than the holder.
func (k ArgoCD) Reach(r *Reconciler) fieldclient.ArgoCD {
	if r.ApplierCluster != "" {
		return fieldclient.ArgoCD{}
	}
	return fieldclient.ArgoCD{Config: r.Surveys.flux.Config, Namespace: k.Namespaces.Home, Outages: &r.memory.outages, Names: &r.memory.names, Settings: &r.memory.settings}
}

// observe leaves out an Application that the trigger's namespace has no access to.
func (k ArgoCD) observe(ctx context.Context, r *Reconciler, key types.NamespacedName, live bool) (seen, error) {
	read := client.Reader(r.Client)
	if live {
		read = r.Live
	}
	s := argocdSeen{client: r.Client, objects: k.Reach(r)}
	s.Seen = argocd.Seen{Now: r.Now().UTC(), FreshToken: r.NewToken(), ClusterUID: r.ClusterUID, Lease: r.Heartbeat}
	trigger, err := get(ctx, read, key, &v1alpha1.ArgoCDTrigger{})
	if err != nil || trigger == nil {
		return s, err
	}
	candidates, err := r.candidates(ctx, trigger)
	if err != nil {
		return s, err
	}
	s.Joined = binding.JoinSkips(trigger, binding.SkipsFor(trigger, candidates))
	s.Trigger = trigger
	s.GitmirrorAbsent, s.GitmirrorSilence = r.gitmirror.absent(trigger), r.gitmirror.silence()
	if s.Gate, err = r.gate(ctx, trigger); err != nil {
		return s, err
	}
	if s.Parent, err = k.parentOf(ctx, r, trigger); err != nil {
		return s, err
	}
	var named *application.Application
	if ref := types.NamespacedName(trigger.Spec.ApplicationRef); k.Namespaces.Contains(ref.Namespace) {
		if named, err = get(ctx, read, ref, &application.Application{}); err != nil {
			return s, err
		}
	}
	if s.objects, err = s.objects.Toward(ctx, r.Client, named); err != nil {
		return s, err
	}
	if s.MovedTo, err = s.objects.MovedTo(ctx, named); err != nil {
		return s, err
	}
	if s.Seen, err = mayHoldApplication(ctx, r, s.Seen, named, candidates); err != nil {
		return s, err
	}
	if argocd.NeedsProof(s.Seen) {
		s.WebhookAnswers = r.webhook.answers(ctx, r.Client, s.Application, r.Now)
	}
	s.ComparedBefore = r.tips.observe(s.Application, trigger.Status.Operation)
	s.HandsOver = s.objects.Possible(s.Application)
	if s.Settings, err = s.objects.ReadSettings(ctx, r.Live); err != nil {
		return s, err
	}
	if s.Claims, err = s.objects.Claims(ctx, r.Live, s.Application, trigger); err != nil {
		return s, err
	}
	if s.Unchanged, err = r.unchanged(ctx, s); err != nil {
		return s, err
	}
	if argocd.NeedsProject(s.Seen) {
		name := types.NamespacedName{Namespace: k.Namespaces.Home, Name: cmp.Or(s.Application.Spec.Project, "default")}
		if s.Project, err = get(ctx, r.Live, name, &application.AppProject{}); err != nil {
			return s, err
		}
	}
	others, err := r.others(ctx, trigger)
	if err != nil {
		return s, err
	}
	for _, t := range others {
		o := s.Seen
		o.Trigger, o.Others = t.(*v1alpha1.ArgoCDTrigger), nil
		if o.Parent, err = k.parentOf(ctx, r, o.Trigger); err != nil {
			return s, err
		}
		if candidates, err = r.candidates(ctx, t); err != nil {
			return s, err
		}
		if o, err = mayHoldApplication(ctx, r, o, named, candidates); err != nil {
			return s, err
		}
		s.Others = append(s.Others, o)
	}
	s.BehindFor = r.memory.behind.elapsed(key, argocd.NewlyBehind(s.Seen), s.Now)
	if live && argocd.Observe(s.Seen).IsOverdue() {
		s.Look = r.look(ctx, trigger, func(ctx context.Context, secretNamespaces []string) ([]hold.LiveObject, error) {
			return r.liveObjectsOf(ctx, s, secretNamespaces)
		})
	}
	return s, nil
}

// mayHoldApplication adds to s what decides whether its trigger may hold the Application that it names.
func mayHoldApplication(ctx context.Context, r *Reconciler, s argocd.Seen, named *application.Application, candidates []binding.Candidate) (argocd.Seen, error) {
	var err error
	if s.KubeProvider, s.Admitted, err = r.provider(ctx, s.Trigger); err != nil {
		return s, err
	}
	if s.Application = named; !argocd.Observe(s).Visible() {
		s.Application = nil
	}
	if s.Parent != nil && !hold.Grants(s.Trigger, s.KubeProvider, s.Admitted, s.Parent.Namespace) {
		s.Parent = nil
	}
	if s.Parent != nil {
		var triggers v1alpha1.ArgoCDTriggerList
		if err := r.Client.List(ctx, &triggers, client.MatchingFields{triggersByApplier: client.ObjectKeyFromObject(s.Parent).String()}); err != nil {
			return s, fmt.Errorf("list the triggers of the parent: %w", err)
		}
		s.ParentTriggers = triggers.Items
	}
	s.Binding = binding.Judge(s.Trigger, s.Source(), candidates)
	return s, nil
}

// argocdSeen is what was read about an ArgoCDTrigger.
type argocdSeen struct {
	argocd.Seen
	binding.Joined
	client  client.Client
	objects fieldclient.ArgoCD
}

func (s argocdSeen) trigger() v1alpha1.Trigger {
	if s.Trigger == nil { // a nil pointer in an interface is not nil
		return nil
	}
	return s.Trigger
}

func (s argocdSeen) applierVersion() string {
	if s.Application == nil {
		return ""
	}
	return s.Application.ResourceVersion
}

func (s argocdSeen) decide() hold.Action { return argocd.WithoutPassing(s.Seen, argocd.Decide(s.Seen)) }

// cacheSuffices is never true, because no token proves that an Application in the cache has the holder's last write.
func (argocdSeen) cacheSuffices(hold.Action) bool { return false }

func (argocdSeen) afterRecord(hold.Action) seen { return nil }

func (s argocdSeen) denied(a hold.Action, why string, forbidden bool) hold.Action {
	return argocd.Denied(s.Seen, a, why, forbidden)
}

func (s argocdSeen) source() *binding.Source { return s.Source() }

func (s argocdSeen) reach() fieldclient.Applier { return s.objects.For(s.Application) }

func (s argocdSeen) perform(ctx context.Context, a hold.Action) error {
	return perform.ArgoCD(ctx, s.client, s.Seen, a)
}
