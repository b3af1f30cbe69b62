package release

import (
	"context"
	"errors"
	"fmt"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
)

// Resources as RBAC names them.
const (
	kustomizations = "kustomizations.kustomize.toolkit.fluxcd.io"
	sources        = "gitrepositories.source.toolkit.fluxcd.io"
	applications   = "applications.argoproj.io"
)

// Held is one thing to hand back: a trigger with its applier, or a Kustomization or a frozen GitRepository whose trigger
// does not exist any more.
type Held struct {
	Trigger v1alpha1.Trigger     // without a name if it does not exist any more
	source  types.NamespacedName // the GitRepository, if nothing else is to be handed back
	Err     error                // why it cannot be handed back
}

// String returns the name for the beginning of the output line.
func (h Held) String() string {
	switch {
	case h.source.Name != "":
		return "GitRepository " + h.source.String()
	case h.Trigger.GetName() == "":
		return h.Trigger.Applier().String()
	}
	return v1alpha1.KindOf(h.Trigger) + " " + client.ObjectKeyFromObject(h.Trigger).String()
}

// afar reports whether the applier is in another cluster than the trigger.
func (h Held) afar() bool { return h.Trigger.Reported().ApplierCluster != "" }

// applierOf returns the name of the Kustomization or the Application of a trigger.
func applierOf(t v1alpha1.Trigger) types.NamespacedName {
	return types.NamespacedName(t.Applier().NamespacedReference)
}

// triggerOf returns a trigger that does not exist any more, with all that is known about it.
func triggerOf(k types.NamespacedName, uid string) *v1alpha1.FluxTrigger {
	return &v1alpha1.FluxTrigger{
		ObjectMeta: metav1.ObjectMeta{UID: types.UID(uid)},
		Spec:       v1alpha1.FluxTriggerSpec{KustomizationRef: v1alpha1.NamespacedReference(k)},
	}
}

// Named returns what the triggers of these names hold, of either kind. If a trigger cannot be read, its entry has the error, and the
// others are still handed back.
func (r *Releaser) Named(ctx context.Context, names []types.NamespacedName) ([]Held, error) {
	var work []Held
	for _, name := range names {
		a := &v1alpha1.ArgoCDTrigger{}
		if err := r.client.Get(ctx, name, a); err == nil {
			work = append(work, Held{Trigger: a})
		} else if !access.Gone(err) && !apierrors.IsForbidden(err) { // a user of Flux may not read them
			return nil, access.Advise("get", access.ArgoCDTriggers, name.Namespace, err)
		}
		t := &v1alpha1.FluxTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name}}
		switch err := r.client.Get(ctx, name, t); {
		case access.Gone(err) && a.Name != "":
		case access.Gone(err):
			work = append(work, Held{Trigger: t, Err: errors.New("it does not exist, and no ArgoCDTrigger has this name; " + access.Meant(ctx, r.client, name) +
				"; to find Kustomizations that a deleted trigger still holds, run holdfast release --all --dry-run")})
		case err != nil:
			work = append(work, Held{Trigger: t, Err: access.Advise("get", access.FluxTriggers, name.Namespace, err)})
		default:
			work = append(work, Held{Trigger: t})
		}
	}
	return work, nil
}

// Everything returns what all triggers hold, and each Kustomization that still has marks of a hold although its trigger
// does not exist any more.
func (r *Releaser) Everything(ctx context.Context) ([]Held, error) {
	var listed v1alpha1.FluxTriggerList
	if err := r.client.List(ctx, &listed); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", access.FluxTriggers, "", err)
	}
	var work []Held
	var ofArgoCD v1alpha1.ArgoCDTriggerList
	if err := r.client.List(ctx, &ofArgoCD); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", access.ArgoCDTriggers, "", err)
	}
	for _, t := range ofArgoCD.Triggers() {
		work = append(work, Held{Trigger: t})
	}
	left, err := r.leftApplications(ctx, ofArgoCD.Items)
	if err != nil {
		return nil, err
	}
	work = append(work, left...)
	named, known, used := map[types.NamespacedName]bool{}, map[string]bool{}, map[string]bool{}
	for _, t := range listed.Triggers() {
		h := Held{Trigger: t}
		work = append(work, h)
		if h.afar() {
			continue
		}
		named[applierOf(t)], known[string(t.GetUID())] = true, true
		if op := t.Reported().Operation; op != nil && op.FreezeToken != "" {
			used[op.SourceRef] = true
		}
	}
	var all kustomizev1.KustomizationList
	if err := r.client.List(ctx, &all); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", kustomizations, "", err)
	}
	cluster := ""
	for i := range all.Items {
		k := &all.Items[i]
		if !ownership.Marked(k) || ownership.Lost(k) {
			continue
		}
		of, uid, _ := strings.Cut(ownership.Holder(k), "/")
		if known[uid] || uid == "" && named[client.ObjectKeyFromObject(k)] {
			continue
		}
		h := Held{Trigger: triggerOf(client.ObjectKeyFromObject(k), uid)}
		if of != "" && cluster == "" {
			var err error
			if cluster, err = r.clusterUID(ctx); err != nil {
				return nil, err
			}
		}
		if of != "" && of != cluster {
			h.Err = fmt.Errorf("a trigger in another cluster holds it (the uid of kube-system there is %s); run this command there", of)
		}
		work = append(work, h)
	}
	return r.frozen(ctx, work, used)
}

// frozen returns work, and each GitRepository that is still frozen although no trigger uses it any more.
func (r *Releaser) frozen(ctx context.Context, work []Held, used map[string]bool) ([]Held, error) {
	var all sourcev1.GitRepositoryList
	if err := r.client.List(ctx, &all); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", sources, "", err)
	}
	for i := range all.Items {
		g := &all.Items[i]
		if name := client.ObjectKeyFromObject(g); ownership.Suspend(g) && !used[name.String()] {
			work = append(work, Held{Trigger: &v1alpha1.FluxTrigger{}, source: name})
		}
	}
	return work, nil
}

// clusterUID returns the uid that identifies this cluster in the mark of a hold.
func (r *Releaser) clusterUID(ctx context.Context) (string, error) {
	var ns corev1.Namespace
	if err := r.client.Get(ctx, types.NamespacedName{Name: "kube-system"}, &ns); err != nil {
		return "", access.Advise("get", "namespaces", "", err)
	}
	return string(ns.UID), nil
}
