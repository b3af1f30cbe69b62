package scene

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// application creates the team's Application, which syncs on its own and heals itself, with its credentials for Git.
// Without forceHttpBasicAuth, git would start the large program argocd twice in each fetch, to ask for them.
func (t *Team) application(ctx context.Context) error {
	as := "directory: {}"
	if t.Files[t.Path+"/kustomization.yaml"] != "" {
		as = "kustomize: {}"
	}
	sources := cmp.Or(t.Sources, fmt.Sprintf("source: {GIT, path: %s, %s}", t.Path, as))
	sources = strings.ReplaceAll(sources, "GIT,", fmt.Sprintf("repoURL: %q, targetRevision: main,", t.World.Git.URL(t.Name)))
	server, err := t.destination(ctx)
	if err != nil {
		return err
	}
	return t.applierWorld().Apply(ctx, fmt.Sprintf(`
apiVersion: v1
kind: Secret
metadata: {name: %[1]s, namespace: %[2]s, labels: {argocd.argoproj.io/secret-type: repository}}
stringData: {url: %[3]q, username: %[4]q, password: %[5]q, forceHttpBasicAuth: "true"}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s, namespace: %[2]s}
spec:
  project: default
  %[6]s
  destination: {server: %[7]q, namespace: %[1]s}
  syncPolicy: {automated: {selfHeal: true, prune: true}}
`, t.Name, cluster.ArgoCDNamespace, t.World.Git.URL(t.Name), cluster.GitFlux, t.World.Git.Password(cluster.GitFlux), sources, server))
}

// Application reads the team's Application.
func (t *Team) Application(ctx context.Context) (*argocd.Application, error) {
	a := &argocd.Application{}
	return a, t.appliers.Get(ctx, types.NamespacedName{Namespace: cluster.ArgoCDNamespace, Name: t.Name}, a)
}

// refreshApplication makes Argo CD compare the team's Application again.
func (t *Team) refreshApplication(ctx context.Context) error {
	a, err := t.Application(ctx)
	if err != nil {
		return err
	}
	return t.appliers.Patch(ctx, a, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"argocd.argoproj.io/refresh":"normal"}}}`)))
}

// applied returns the revision that Flux or Argo CD has applied last, and what it says.
func (t *Team) applied(ctx context.Context) (revision, says string, err error) {
	if !t.ArgoCD {
		k, err := t.Kustomization(ctx)
		return k.Status.LastAppliedRevision, "Ready: " + readyMessage(k), err
	}
	a, err := t.Application(ctx)
	if err != nil {
		return "", "", err
	}
	if state := a.Status.OperationState; state != nil {
		says = string(state.Phase) + " " + state.Message
	}
	for _, c := range a.Status.Conditions {
		says += "; " + c.Type + ": " + c.Message
	}
	if n := len(a.Status.History); n > 0 {
		revision = a.CommitOf(a.Status.History[n-1])
	}
	return revision, says, nil
}

// AnyTrigger reads the team's trigger, of either kind.
func (t *Team) AnyTrigger(ctx context.Context) (v1alpha1.Trigger, error) {
	if !t.ArgoCD {
		return t.Trigger(ctx)
	}
	a := &v1alpha1.ArgoCDTrigger{}
	return a, t.Client.Get(ctx, t.own(), a)
}
