package cluster

import (
	"context"
	"fmt"
	"time"
)

// ApplicationSetController is the component of Argo CD that generates Applications.
const ApplicationSetController = "argocd-applicationset-controller"

const applicationSetUser = "system:serviceaccount:" + ArgoCDNamespace + ":" + ApplicationSetController

// StartApplicationSets starts the controller of ApplicationSets, with the rights that the manifests of Argo CD give it. Call it after
// StartArgoCD or StartArgoCDServers. It does nothing if the controller runs already.
func (w *World) StartApplicationSets(ctx context.Context) error {
	if w.find(ApplicationSetController) != nil {
		return nil
	}
	repoServer := w.find(RepoServer)
	if repoServer == nil {
		return w.notRunning("start the controller of ApplicationSets beside", RepoServer)
	}
	const manifests = "base/applicationset-controller/" + ApplicationSetController
	if err := w.addArgoCDAccount(ctx, applicationSetUser, manifests+"-role.yaml", manifests+"-rolebinding.yaml"); err != nil {
		return fmt.Errorf("install the controller of ApplicationSets: %w", err)
	}
	ports, err := w.ports.more(2)
	if err != nil {
		return err
	}
	metrics, webhook := loopback(ports[0]), loopback(ports[1])
	return w.run(ctx, component{
		name: ApplicationSetController, grace: time.Second, ready: w.answers("http://" + metrics + "/metrics"),
		env: append(w.argoCDEnv(), "KUBECONFIG="+w.Kubeconfig(applicationSetUser)),
		args: []string{
			"--namespace=" + ArgoCDNamespace, "--argocd-repo-server=" + listenAddress(repoServer.component), "--repo-server-plaintext",
			"--metrics-addr=" + metrics, "--webhook-addr=" + webhook, "--probe-addr=0", "--enable-progressive-syncs",
		},
	})
}
