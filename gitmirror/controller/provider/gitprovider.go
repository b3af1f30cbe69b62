package provider

import (
	"bytes"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlcontroller "sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/notify"
	"github.com/holdfast-gitops/holdfast/internal/git/repourl"
	"github.com/holdfast-gitops/holdfast/internal/git/store"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// probes is how many servers are asked at the same time, so that a server that does not answer delays no other
// GitProvider.
const probes = 16

// GitReconciler asks the server of each repository, once a minute, whether the credentials may read it and push to it.
type GitReconciler struct {
	client.Client
	Secrets client.Reader // uncached, so that no Secret is kept in memory
	Clock   clock.PassiveClock
	// Probe connects to the server of a GitProvider and returns its default branch, or an error of the package store.
	Probe func(ctx context.Context, provider types.NamespacedName, url string, readOnly bool) (string, error)
	Chat  *notify.Chat // optional
}

// +kubebuilder:rbac:groups=holdfast.dev,resources=gitproviders,verbs=get;list;watch
// +kubebuilder:rbac:groups=holdfast.dev,resources=gitproviders/status,verbs=get;patch
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get

// Reconcile writes the provider's status.
func (r *GitReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	var p v1alpha1.GitProvider
	if err := r.Get(ctx, req.NamespacedName, &p); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	defaultBranch, found := r.ask(ctx, &p)
	// A push may have changed status.skips during the probe, and a conflict would need another probe.
	if newest, _ := controller.Get(ctx, r, p.Namespace, p.Name, &v1alpha1.GitProvider{}); newest != nil && newest.UID == p.UID && newest.Generation == p.Generation {
		p = *newest
	}
	p.Status.Skips = nil // they have a field manager of their own
	next := conditions.Provider(&p, found, defaultBranch, r.Clock.Now().UTC())
	ready := status.Get(next.Conditions, v1alpha1.ConditionReady)
	switch token, err := NoticeToken(ctx, r.Client, r.Secrets, req.NamespacedName); { // polls go on, so it stays Ready
	case controller.IsForbiddenSecret(err) && found.None():
		ready.Message += "; webhooks are refused, because " + err.Error()
	case p.Spec.NoticeSecretRef != nil && err == nil && len(token) == 0:
		ready.Message += fmt.Sprintf("; webhooks are refused until the Secret %q has the key token", p.Spec.NoticeSecretRef.Name)
	}
	news := notify.FollowAccess(p.Status.Announced, p.Status.Conditions, found, "repository")
	next.Announced = news.Announced
	res, err := controller.Again(controller.WriteStatus(ctx, r.Client, "GitProvider", &p, p.Status, next))
	if err == nil && res.IsZero() {
		news.Announce(ctx, r.Client, r.Chat, "GitProvider", &p)
		res.RequeueAfter = controller.Recheck
		if !found.None() { // each wait doubles the time since the first failure
			res.RequeueAfter = min(max(r.Clock.Since(ready.LastTransitionTime.Time), controller.FirstRetry), controller.Recheck)
		}
	}
	return res, err
}

// ask returns the default branch, or why the repository cannot be used.
func (r *GitReconciler) ask(ctx context.Context, p *v1alpha1.GitProvider) (string, conditions.Fault) {
	if _, err := Credentials(ctx, r.Secrets, p); err != nil {
		return "", conditions.Fault{Reason: reasonOfSecret(err), Message: err.Error()}
	}
	if key := p.Spec.Commit.SigningKey; key != nil {
		if _, err := Signer(ctx, r.Secrets, types.NamespacedName{Namespace: p.Namespace, Name: key.SecretRef.Name}); err != nil {
			return "", conditions.Fault{Reason: reasonOfSecret(err), Message: "spec.commit.signingKey: " + err.Error()}
		}
	}
	defaultBranch, err := r.Probe(ctx, client.ObjectKeyFromObject(p), p.Spec.URL, p.Spec.ReadOnly)
	return defaultBranch, repositoryFault(err, p)
}

// GitProviders returns the names of all GitProviders.
func GitProviders(ctx context.Context, c client.Reader) ([]types.NamespacedName, error) {
	var all v1alpha1.GitProviderList
	if err := c.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list GitProviders: %w", err)
	}
	return controller.NamesOf(all.Items, func(*v1alpha1.GitProvider) bool { return true }), nil
}

// CredentialsOf reads the credentials of a provider by its name.
func CredentialsOf(ctx context.Context, providers, secrets client.Reader, name types.NamespacedName) (store.Credentials, error) {
	var p v1alpha1.GitProvider
	if err := providers.Get(ctx, name, &p); err != nil {
		return store.Credentials{}, fmt.Errorf("read GitProvider %s: %w", name, err)
	}
	return Credentials(ctx, secrets, &p)
}

// Credentials reads the credentials that spec.secretRef names. Without a secretRef they are empty.
func Credentials(ctx context.Context, secrets client.Reader, p *v1alpha1.GitProvider) (store.Credentials, error) {
	if p.Spec.SecretRef == nil {
		return store.Credentials{}, nil
	}
	name := p.Spec.SecretRef.Name
	var s corev1.Secret
	err := secrets.Get(ctx, types.NamespacedName{Namespace: p.Namespace, Name: name}, &s)
	switch {
	case apierrors.IsNotFound(err):
		return store.Credentials{}, fmt.Errorf("spec.secretRef names Secret %q, which does not exist in this namespace; create it with keys %s", name, keysOf(p))
	case err != nil:
		return store.Credentials{}, fmt.Errorf("read Secret %q: %w", name, err)
	}
	creds := store.CredentialsIn(s.Data)
	found := creds.Password != "" || creds.BearerToken != "" || creds.Authorities != "" || creds.App.PrivateKey != "" || creds.ClientKey != ""
	if repourl.OverSSH(p.Spec.URL) {
		found = creds.Identity != "" && creds.KnownHosts != ""
	}
	if !found {
		return store.Credentials{}, fmt.Errorf("Secret %q of spec.secretRef holds no credentials for spec.url; give it keys %s", name, keysOf(p)) //nolint:staticcheck // begins with a kind's name
	}
	return creds, nil
}

// NoticeToken reads the secret of a provider's push webhook. It returns nil if there is none.
func NoticeToken(ctx context.Context, providers, secrets client.Reader, name types.NamespacedName) ([]byte, error) {
	p, err := controller.Get(ctx, providers, name.Namespace, name.Name, &v1alpha1.GitProvider{})
	if p == nil || p.Spec.NoticeSecretRef == nil {
		return nil, err
	}
	s, err := controller.Get(ctx, secrets, p.Namespace, p.Spec.NoticeSecretRef.Name, &corev1.Secret{})
	if s == nil {
		return nil, err
	}
	return bytes.TrimRight(s.Data["token"], "\r\n"), nil
}

// Signer returns a signer with the SSH key in a Secret.
func Signer(ctx context.Context, secrets client.Reader, name types.NamespacedName) (store.Signer, error) {
	var s corev1.Secret
	err := secrets.Get(ctx, name, &s)
	switch {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("Secret %q does not exist in this namespace; create it with an SSH key in identity", name.Name) //nolint:staticcheck // begins with a kind's name
	case err != nil:
		return nil, fmt.Errorf("read Secret %q: %w", name.Name, err)
	}
	signer, err := store.NewSigner(s.Data["identity"], s.Data["password"])
	if err != nil {
		return nil, fmt.Errorf("identity in Secret %q is no SSH key that can sign: %w", name.Name, err)
	}
	return signer, nil
}

// keysOf returns which keys the Secret of a GitProvider must have.
func keysOf(p *v1alpha1.GitProvider) string {
	if repourl.OverSSH(p.Spec.URL) {
		return "identity and known_hosts"
	}
	return "username and password, or bearerToken"
}

// SetupWithManager registers the reconciler.
func (r *GitReconciler) SetupWithManager(mgr ctrl.Manager) error {
	// A new status must cause no probe: an answer of the server can differ each time.
	byUsers := predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}, predicate.LabelChangedPredicate{})
	return ctrl.NewControllerManagedBy(mgr).Named("gitprovider").For(&v1alpha1.GitProvider{}, builder.WithPredicates(byUsers)).
		Watches(&v1alpha1.GitTarget{}, handler.EnqueueRequestsFromMapFunc(providerOfTarget), builder.WithPredicates(reachesGitAgain)).
		WithOptions(ctrlcontroller.Options{MaxConcurrentReconciles: probes}).Complete(r)
}
