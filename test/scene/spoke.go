package scene

import (
	"context"
	"encoding/base64"
	"fmt"
	"os"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// Spoke is another cluster with a team's objects. An applier of the hub signs in there as its administrator, who is no service account.
type Spoke struct {
	World      *cluster.World
	Provider   string // its KubeProvider on the hub
	HasApplier bool   // the team's Kustomization or Application is there too
}

// Connect creates a KubeProvider that every namespace may use, and its Secret with the kubeconfig of a user in the spoke.
func (s Spoke) Connect(ctx context.Context, hub *cluster.World, user string) error {
	kubeconfig, err := os.ReadFile(s.World.Kubeconfig(user))
	if err != nil {
		return err
	}
	c, err := hub.Client(cluster.Admin)
	if err != nil {
		return err
	}
	return createIn(ctx, c,
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.HoldfastNamespace, Name: s.Provider}, Data: map[string][]byte{"value": kubeconfig}},
		&v1alpha1.KubeProvider{ObjectMeta: metav1.ObjectMeta{Name: s.Provider}, Spec: v1alpha1.KubeProviderSpec{
			KubeConfig: &v1alpha1.KubeConfig{SecretRef: v1alpha1.KubeConfigReference{Name: s.Provider}},
			AccessFrom: &v1alpha1.AccessFrom{NamespaceSelectors: []v1alpha1.NamespaceSelector{{}}},
		}})
}

// Live returns the world that has the team's objects.
func (t *Team) Live() *cluster.World {
	if t.Spoke != nil {
		return t.Spoke.World
	}
	return t.World
}

func (t *Team) applierWorld() *cluster.World {
	if t.Spoke != nil && t.Spoke.HasApplier {
		return t.Spoke.World
	}
	return t.World
}

// createFlux creates Flux's objects of the team, with a kubeconfig if they apply to another cluster.
func (t *Team) createFlux(ctx context.Context) error {
	objs := t.flux()
	k := objs[len(objs)-1].(*kustomizev1.Kustomization)
	if err := createIn(ctx, t.appliers, objs[:len(objs)-1]...); err != nil {
		return err
	}
	// A Kustomization that finds no artifact runs again after 30 seconds, also if it has applied meanwhile.
	if err := t.Await(ctx, "the source has fetched", func(ctx context.Context) (bool, string, error) {
		g, err := t.GitRepository(ctx)
		return err == nil && g.Status.Artifact != nil, "it has no artifact", err
	}); err != nil {
		return err
	}
	if t.Live() == t.applierWorld() {
		return createIn(ctx, t.appliers, k)
	}
	kubeconfig, err := os.ReadFile(t.Live().Kubeconfig(cluster.Admin))
	if err != nil {
		return err
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.FluxNamespace, Name: t.Name + "-spoke"}, Data: map[string][]byte{"value": kubeconfig}}
	k.Spec.KubeConfig = &meta.KubeConfigReference{SecretRef: &meta.SecretKeyReference{Name: secret.Name}}
	return createIn(ctx, t.appliers, secret, k)
}

// destination returns the server of the team's Application. It makes another cluster known to Argo CD.
func (t *Team) destination(ctx context.Context) (string, error) {
	if t.Live() == t.applierWorld() {
		return argocd.ThisCluster, nil
	}
	config, text := t.Live().RESTConfig(cluster.Admin), base64.StdEncoding.EncodeToString
	return config.Host, t.World.Apply(ctx, fmt.Sprintf(`
apiVersion: v1
kind: Secret
metadata: {name: spoke, namespace: %s, labels: {argocd.argoproj.io/secret-type: cluster}}
stringData: {name: spoke, server: %q, config: '{"tlsClientConfig":{"caData":%q,"certData":%q,"keyData":%q}}'}
`, cluster.ArgoCDNamespace, config.Host, text(config.CAData), text(config.CertData), text(config.KeyData)))
}
