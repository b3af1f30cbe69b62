package controller

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// provider returns the KubeProvider of a trigger, or nil if it does not exist, and whether it admits the trigger's namespace.
func (r *Reconciler) provider(ctx context.Context, trigger v1alpha1.Trigger) (*v1alpha1.KubeProvider, bool, error) {
	p, err := providerOf(ctx, r.Client, trigger)
	if err != nil {
		return nil, false, err
	}
	admitted, err := r.admitted(ctx, p, trigger.GetNamespace())
	return p, admitted, err
}

// admitted reports whether the KubeProvider admits the namespace. It reads the namespace's labels only if they matter.
func (r *Reconciler) admitted(ctx context.Context, p *v1alpha1.KubeProvider, namespace string) (bool, error) {
	if p == nil || p.Spec.AccessFrom == nil {
		return binding.Admits(p, namespace, nil), nil
	}
	ns, err := get(ctx, r.Client, types.NamespacedName{Name: namespace}, namespaceMetadata())
	if err != nil || ns == nil {
		return false, err
	}
	return binding.Admits(p, namespace, ns.Labels), nil
}

// namespaceMetadata returns an empty Namespace into which the client reads the metadata only.
func namespaceMetadata() *metav1.PartialObjectMetadata {
	m := &metav1.PartialObjectMetadata{}
	m.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	return m
}

// others returns the other triggers that name the same applier.
func (r *Reconciler) others(ctx context.Context, trigger v1alpha1.Trigger) ([]v1alpha1.Trigger, error) {
	triggers, applier := r.Kind.List(), trigger.Applier()
	if err := r.Client.List(ctx, triggers, client.MatchingFields{triggersByApplier: types.NamespacedName(applier.NamespacedReference).String()}); err != nil {
		return nil, fmt.Errorf("list the triggers of %s: %w", applier, err)
	}
	return slices.DeleteFunc(triggers.Triggers(), func(t v1alpha1.Trigger) bool { return t.GetUID() == trigger.GetUID() }), nil
}

// candidates returns the GitTargets that name trigger, each with its providers.
func (r *Reconciler) candidates(ctx context.Context, trigger v1alpha1.Trigger) ([]binding.Candidate, error) {
	var targets v1alpha1.GitTargetList
	err := r.Client.List(ctx, &targets, client.InNamespace(trigger.GetNamespace()), client.MatchingFields{targetsByTrigger: trigger.GetName()})
	if err != nil {
		return nil, fmt.Errorf("list GitTargets of %s %s/%s: %w", v1alpha1.KindOf(trigger), trigger.GetNamespace(), trigger.GetName(), err)
	}
	if len(targets.Items) == 0 {
		return nil, nil
	}
	handBack, err := r.handBackOf(ctx, trigger)
	if err != nil {
		return nil, err
	}
	candidates := make([]binding.Candidate, 0, len(targets.Items))
	for _, t := range targets.Items {
		c := binding.Candidate{Target: t, HandBack: handBack}
		key := types.NamespacedName{Namespace: t.Namespace, Name: t.Spec.GitProviderRef.Name}
		if c.Provider, err = get(ctx, r.Client, key, &v1alpha1.GitProvider{}); err != nil {
			return nil, err
		}
		if err := r.addClusters(ctx, trigger, &c); err != nil {
			return nil, err
		}
		candidates = append(candidates, c)
	}
	return candidates, nil
}

// addClusters adds the KubeProviders to a candidate. If the trigger has the same one, the trigger's own refusal says who is admitted.
func (r *Reconciler) addClusters(ctx context.Context, trigger v1alpha1.Trigger, c *binding.Candidate) (err error) {
	name := string(binding.MirroredCluster(&c.Target))
	if c.Providers.Mirrored, err = get(ctx, r.Client, types.NamespacedName{Name: name}, &v1alpha1.KubeProvider{}); err != nil || c.Providers.Mirrored == nil || name == trigger.Common().Cluster() {
		return err
	}
	if c.Providers.Applier, _, err = r.provider(ctx, trigger); err != nil {
		return err
	}
	admitted, err := r.admitted(ctx, c.Providers.Mirrored, trigger.GetNamespace())
	c.Barred = !admitted
	return err
}

// get reads one object into into. It returns nil without an error if the object does not exist, also if its name is not
// valid. spec.sourceRef may contain any text, and the API server answers an invalid name with another error than "not found".
// Such an error would stop the holder from suspending the applier or from handing it back.
func get[T client.Object](ctx context.Context, read client.Reader, key types.NamespacedName, into T) (T, error) {
	var none T
	if len(validation.IsDNS1123Subdomain(key.Name)) > 0 || key.Namespace != "" && len(validation.IsDNS1123Label(key.Namespace)) > 0 {
		return none, nil
	}
	switch err := read.Get(ctx, key, into); {
	case apierrors.IsNotFound(err):
		return none, nil
	case err != nil:
		return none, fmt.Errorf("read %T %s: %w", into, key, err)
	}
	return into, nil
}

func providerOf(ctx context.Context, read client.Reader, t v1alpha1.Trigger) (*v1alpha1.KubeProvider, error) {
	return get(ctx, read, types.NamespacedName{Name: t.Common().Cluster()}, &v1alpha1.KubeProvider{})
}
