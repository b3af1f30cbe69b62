package cluster

import (
	"context"
	"path/filepath"
	"slices"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// RemoteHolder is the component that holds the appliers of another world.
const RemoteHolder = "holder-remote"

// RemoteHolderUser is the account of that holder in its own world.
const RemoteHolderUser = "system:serviceaccount:holdfast-system:holdfast-remote-holder"

// Hub is a world whose gitmirror also hears the API servers of other worlds.
type Hub struct {
	*World
	admission, audit, holderStatus int // ports
}

// AsHub takes the ports that a hub needs.
func (w *World) AsHub() (*Hub, error) {
	ports, err := w.ports.more(3)
	if err != nil {
		return nil, err
	}
	return &Hub{w, ports[0], ports[1], ports[2]}, nil
}

// StartGitmirror starts gitmirror with admission and audit for other clusters; args come after the usual ones.
func (h *Hub) StartGitmirror(ctx context.Context, args ...string) error {
	admission := loopback(h.admission)
	return h.World.StartGitmirror(ctx, append([]string{
		"--admission-bind-address=" + admission, "--admission-url=https://" + admission, "--admission-remote-url=https://" + admission,
		"--audit-remote-bind-address=" + loopback(h.audit),
	}, args...)...)
}

// StartRemoteHolder starts a holder with the arguments of the chart's Deployment. The caller must have given RemoteHolderUser its
// rights. kubeconfig is the file that stands for the mounted Secret.
func (h *Hub) StartRemoteHolder(ctx context.Context, kubeconfig string, args ...string) error {
	c := h.holder(RemoteHolder, h.holderStatus, nil)
	c.program = Holder
	c.args = slices.Concat(args, []string{"--kubeconfig=" + h.Kubeconfig(RemoteHolderUser), "--metrics-bind-address=" + loopback(h.holderStatus), "--remote-kubeconfig=" + kubeconfig})
	return h.startProduct(ctx, c, "./sidecar")
}

// StopRemoteHolder stops that holder with SIGTERM.
func (h *Hub) StopRemoteHolder() error { return h.stopProduct(RemoteHolder, true) }

// Audit restarts the API server of a spoke, so that it sends its audit events to the route of a KubeProvider.
func (h *Hub) Audit(ctx context.Context, spoke *World, provider, token string) error {
	c := clientcmdapi.NewConfig()
	c.Clusters["hub"] = &clientcmdapi.Cluster{Server: "https://" + loopback(h.audit) + "/clusters/" + provider, CertificateAuthorityData: h.pki.audit.pem}
	c.AuthInfos["spoke"] = &clientcmdapi.AuthInfo{Token: token}
	c.Contexts["hub"], c.CurrentContext = &clientcmdapi.Context{Cluster: "hub", AuthInfo: "spoke"}, "hub"
	file := spoke.path("audit-hub.kubeconfig")
	if err := clientcmd.WriteToFile(*c, file); err != nil {
		return err
	}
	return spoke.RestartWith(ctx, APIServer, "--audit-policy-file="+filepath.Join(h.root, "docs", "audit-policy.yaml"),
		"--audit-webhook-config-file="+file, "--audit-webhook-mode=batch", "--audit-webhook-batch-max-wait=100ms")
}

// Contexts writes a kubeconfig with the contexts hub, of its administrator, and spoke, of a user there. It returns its path.
func (h *Hub) Contexts(spoke *World, user string) (string, error) {
	all := clientcmdapi.NewConfig()
	for name, file := range map[string]string{"hub": h.Kubeconfig(Admin), "spoke": spoke.Kubeconfig(user)} {
		one, err := clientcmd.LoadFromFile(file)
		if err != nil {
			return "", err
		}
		context := one.Contexts[one.CurrentContext]
		all.Clusters[name], all.AuthInfos[name] = one.Clusters[context.Cluster], one.AuthInfos[context.AuthInfo]
		all.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name}
	}
	all.CurrentContext = "hub"
	file := filepath.Join(h.path("kubeconfig"), "contexts-"+user)
	return file, clientcmd.WriteToFile(*all, file)
}
