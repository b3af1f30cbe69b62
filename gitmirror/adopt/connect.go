package adopt

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/repourl"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// connect creates the GitProviders, and waits until gitmirror has found that each may push, or read for a watch.
// It ends the adoptions of the others.
func (h *holding) connect(ctx context.Context) {
	var providers []*provider
	for _, a := range planned(h.all) {
		if !slices.Contains(providers, a.provider) {
			providers = append(providers, a.provider)
		}
		if !a.provider.exists {
			a.provider.allow(a.Branch)
		}
	}
	problems := map[*provider]*remedy.Problem{}
	for _, g := range providers {
		if err := h.createProvider(ctx, g); err != nil {
			problems[g] = remedy.Problemf("%v", err)
			if h.Watch && apierrors.IsBadRequest(err) {
				problems[g].Mend(upgradeToWatch)
			}
		}
	}
	for _, g := range providers {
		if problems[g] == nil {
			problems[g] = h.awaitAccess(ctx, g)
		}
	}
	for _, a := range planned(h.all) {
		problem := problems[a.provider]
		if problem == nil {
			problem = h.allowBranch(ctx, a)
		}
		if problem != nil {
			a.end(Failed, problem)
		}
	}
}

func (h *holding) createProvider(ctx context.Context, g *provider) (err error) {
	if g.exists {
		return h.replaceCredential(ctx, g)
	}
	secret := &corev1.Secret{ObjectMeta: marked(g.Namespace, g.Name), Data: h.Credential.Data}
	if g.copies {
		if secret.Data, err = credentialOf(ctx, h.Client, g.first); err != nil {
			return err
		}
	}
	if len(secret.Data) > 0 {
		data := secret.Data
		if err := put(ctx, h, g, secret, func(old *corev1.Secret) bool { return adopted(old) }, func(old *corev1.Secret) { old.Data = data }); err != nil {
			return err
		}
	}
	// Another adopt may have created it since the plan.
	fits := func(old *v1alpha1.GitProvider) bool { return adopted(old) && repourl.Same(old.Spec.URL, g.Spec.URL) }
	return put(ctx, h, g, g.GitProvider, fits, nil)
}

// awaitAccess returns why gitmirror cannot use a GitProvider, or nil.
func (h *holding) awaitAccess(ctx context.Context, g *provider) *remedy.Problem {
	name := client.ObjectKeyFromObject(g)
	err := wait.PollUntilContextCancel(ctx, access.PollEvery, true, func(ctx context.Context) (bool, error) {
		err := h.Client.Get(ctx, name, g.GitProvider)
		return g.Status.ObservedGeneration == g.Generation, err
	})
	switch ready := status.Get(g.Status.Conditions, v1alpha1.ConditionReady); {
	case err != nil || ready == nil:
		return remedy.Problemf("gitmirror has not checked GitProvider %s: %v", name, err).Mend("find out why", "holdfast doctor")
	case g.Spec.ReadOnly && adopted(g) && g.Status.AcceptedURL != "":
		return remedy.Problemf("gitmirror ignores spec.readOnly of GitProvider %s, so it would push", name).Mend(upgradeToWatch)
	case status.IsTrue(g.Status.Conditions, v1alpha1.ConditionReady):
		return nil
	case g.exists:
		return remedy.Problemf("GitProvider %s is not ready with the credential that it already has: %s", name, ready.Message).
			Mend("correct the GitProvider or its Secret, and run adopt again. To see how, run", "holdfast doctor")
	default:
		return h.Credential.refused(g.GitProvider, v1alpha1.Reason(ready.Reason), ready.Message)
	}
}

// allowBranch finds the branch of an adoption that follows HEAD, and lets its GitProvider write the branch.
func (h *holding) allowBranch(ctx context.Context, a *Adoption) *remedy.Problem {
	g := a.provider
	if a.Branch == binding.Head {
		if g.Status.DefaultBranch == "" {
			return remedy.Problemf("it follows HEAD, and the Git server does not say which branch that is").Mend("name the branch in its targetRevision")
		}
		a.Branch = g.Status.DefaultBranch
	}
	if err := h.addBranch(ctx, g, a.Branch); err != nil {
		return remedy.Problemf("allow branch %s in GitProvider %s: %v", a.Branch, g.Name, err)
	}
	return nil
}

// addBranch keeps the branches that another adopt adds at the same time.
func (h *holding) addBranch(ctx context.Context, g *provider, branch string) error {
	for {
		before := client.MergeFromWithOptions(g.DeepCopy(), client.MergeFromWithOptimisticLock{})
		if !g.allow(branch) {
			return nil
		}
		err := h.Client.Patch(ctx, g.GitProvider, before)
		if apierrors.IsConflict(err) {
			err = h.Client.Get(ctx, client.ObjectKeyFromObject(g), g.GitProvider)
		}
		if err != nil {
			return err
		}
	}
}
