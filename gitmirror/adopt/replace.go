package adopt

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/repourl"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// gitmirror does not say which credential it has checked. So a new one counts as refused if its GitProvider is not Ready in time.
const (
	acceptedWithin = 30 * time.Second
	acceptedEvery  = 250 * time.Millisecond
)

// refusals are the reasons of a GitProvider that another credential can end.
var refusals = []v1alpha1.Reason{v1alpha1.ReasonAuthenticationFailed, v1alpha1.ReasonSecretNotFound, v1alpha1.ReasonRepositoryNotFound}

// reuseProvider plans what becomes of the user's credential if an adoption has a GitProvider already.
func (p *planner) reuseProvider(a *Adoption, g *provider) {
	if isRefused(g.GitProvider) && p.mayGetCredential(a, g.GitProvider) {
		a.Secret = p.secretOf(g)
		return
	}
	a.ReusedProvider = g.Namespace + "/" + g.Name
}

// isRefused reports whether the credential of a GitProvider does not work. One that works is never replaced, because other appliers
// may need rights that the new one lacks.
func isRefused(g *v1alpha1.GitProvider) bool {
	ready := status.Get(g.Status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && slices.Contains(refusals, v1alpha1.Reason(ready.Reason))
}

// mayGetCredential reports whether the user's files may replace the credential of a GitProvider. A team can put this command's mark
// on its own objects. So the user must name the applier, and the credential goes only where that of a new GitProvider would.
func (p *planner) mayGetCredential(a *Adoption, g *v1alpha1.GitProvider) bool {
	c := p.Credential
	switch {
	case !p.Named, !c.hasToken() && !c.hasKey(), c.misfit(g.Spec.URL) != nil:
		return false
	case !adopted(g), g.Spec.SecretRef == nil, g.Spec.SecretRef.Name != g.Name: // the Secret is the user's own, or the applier's
		return false
	}
	sameRepository := repourl.Same(g.Spec.URL, a.applier.Source.URL) && repourl.Same(g.Spec.URL, cmp.Or(c.URL, g.Spec.URL))
	return sameRepository && g.Namespace == cmp.Or(p.Into, a.applier.Namespace)
}

// replaceCredential stores the user's credential for a GitProvider that exists, if the plan says so. Otherwise it warns with the
// command that does, unless the Secret has that credential already.
func (h *holding) replaceCredential(ctx context.Context, g *provider) error {
	if len(h.Credential.Data) == 0 || g.Spec.SecretRef == nil {
		return nil
	}
	users := slices.DeleteFunc(planned(h.all), func(a *Adoption) bool { return a.provider != g })
	name := types.NamespacedName{Namespace: g.Namespace, Name: g.Spec.SecretRef.Name}
	var old corev1.Secret
	err := h.Client.Get(ctx, name, &old)
	if slices.ContainsFunc(users, func(a *Adoption) bool { return a.Secret != nil }) {
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read Secret %s: %w", name, err)
		}
		return h.tryCredential(ctx, g, old.Data)
	}
	if err == nil && !g.Spec.ReadOnly && !h.Credential.isIn(old.Data) {
		command := status.StoreCredentialCommand(name.Namespace, name.Name, gitstore.OverSSH(g.Spec.URL))
		users[0].Warnings = append(users[0].Warnings, fmt.Sprintf("GitProvider %s/%s keeps its credential. To replace that, run: %s", g.Namespace, g.Name, command))
	}
	return nil
}

// isIn reports whether the data of a Secret has the user's token or key.
func (c Credential) isIn(data map[string][]byte) bool {
	return bytes.Equal(c.Data["password"], data["password"]) && bytes.Equal(c.Data["identity"], data["identity"])
}

// tryCredential stores the user's credential, and waits until gitmirror has accepted it. Otherwise it stores the old one again,
// which may still be good for fetches. The certificates of the old one stay, unless the user has given others.
func (h *holding) tryCredential(ctx context.Context, g *provider, old map[string][]byte) error {
	data := maps.Clone(h.Credential.Data)
	if authorities := gitstore.CredentialsIn(old).Authorities; authorities != "" && data["ca.crt"] == nil {
		data["ca.crt"] = []byte(authorities)
	}
	if old["tls.crt"] != nil && data["tls.crt"] == nil {
		data["tls.crt"], data["tls.key"] = old["tls.crt"], old["tls.key"]
	}
	if err := h.storeCredential(ctx, g, data); err != nil {
		return err
	}
	err := wait.PollUntilContextTimeout(ctx, acceptedEvery, acceptedWithin, false, func(ctx context.Context) (bool, error) {
		err := h.Client.Get(ctx, client.ObjectKeyFromObject(g), g.GitProvider)
		return status.IsTrue(g.Status.Conditions, v1alpha1.ConditionReady), err
	})
	if err == nil {
		return nil
	}
	refused := fmt.Errorf("gitmirror has not accepted the new credential for %s, so the old one stays: %s", g.Spec.URL, cmp.Or(g.Status.Failure, err.Error()))
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoWithin)
	defer cancel()
	return errors.Join(refused, h.storeCredential(ctx, g, old))
}

// storeCredential writes the Secret of a GitProvider that this command has created. gitmirror does not watch that Secret, so an
// annotation makes it check the GitProvider at once.
func (h *holding) storeCredential(ctx context.Context, g *provider, data map[string][]byte) error {
	secret := &corev1.Secret{ObjectMeta: marked(g.Namespace, g.Name), Data: data}
	isOwn := func(old *corev1.Secret) bool { return adopted(old) }
	if err := put(ctx, h, g, secret, isOwn, func(old *corev1.Secret) { old.Data = data }); err != nil {
		return err
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.RequestedAtAnnotation, time.Now().UTC().Format(time.RFC3339Nano))
	if err := h.Client.Patch(ctx, g.GitProvider, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(manager)); err != nil {
		return fmt.Errorf("ask for a check of %s: %w", describe(g.GitProvider), err)
	}
	return nil
}
