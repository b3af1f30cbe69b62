package cluster

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// The components of a world: names of processes, of their log files, and arguments of Restart, Kill and LogTail.
const (
	Etcd                = "etcd"
	APIServer           = "kube-apiserver"
	ControllerManager   = "kube-controller-manager"
	SourceController    = "source-controller"
	KustomizeController = "kustomize-controller"
	Holder              = "holder"
	Gitmirror           = "gitmirror"
)

// auditPath is where gitmirror takes the audit webhook's events.
const auditPath = "/audit"

// component describes how to run one program of the world.
type component struct {
	name    string
	program string               // the program, if it has another name than the component
	pod     string               // pod whose host name and namespace it sees; "" means those of this machine
	attr    *syscall.SysProcAttr // nil: as pod says
	args    []string
	more    []string                    // further arguments; RestartWith changes them
	env     []string                    // besides PATH, HOME and TMPDIR
	ready   func(context.Context) error // nil error: it serves
	grace   time.Duration               // from SIGTERM to SIGKILL
	mayEnd  bool                        // it is no fault if it ends by itself
}

func (w *World) etcd() component {
	client, peer := "http://"+loopback(w.ports.etcdClient), "http://"+loopback(w.ports.etcdPeer)
	return component{name: Etcd, grace: time.Second, ready: w.answers(client + "/health"), args: []string{
		"--name=world", "--data-dir=" + w.path("etcd"), "--unsafe-no-fsync", "--log-level=warn",
		"--listen-client-urls=" + client, "--advertise-client-urls=" + client,
		"--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer, "--initial-cluster=world=" + peer,
	}}
}

// apiServer gets little time to end, because it would only wait for its watchers.
func (w *World) apiServer() component {
	c := component{name: APIServer, grace: time.Second, ready: w.answers(w.apiURL() + "/readyz"), args: []string{
		"--etcd-servers=http://" + loopback(w.ports.etcdClient),
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", fmt.Sprintf("--secure-port=%d", w.ports.apiServer),
		"--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
		"--enable-aggregator-routing=true", // a webhook whose Service has no pod fails at once, and no call leaves loopback
		"--tls-cert-file=" + w.pki.file("apiserver.crt"), "--tls-private-key-file=" + w.pki.file("apiserver.key"),
		"--client-ca-file=" + w.pki.file("ca.crt"), "--authorization-mode=RBAC", "--allow-privileged",
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file=" + w.pki.file("sa.pub"), "--service-account-signing-key-file=" + w.pki.file("sa.key"),
		"--audit-policy-file=" + filepath.Join(w.root, "docs", "audit-policy.yaml"), "--audit-webhook-config-file=" + w.path("audit-webhook.kubeconfig"),
		"--audit-webhook-mode=batch", "--audit-webhook-batch-max-wait=100ms",
	}}
	c.args = slices.DeleteFunc(c.args, func(arg string) bool { return w.options.WithoutAudit && strings.HasPrefix(arg, "--audit-") })
	// The etcd of conda-forge is too old for the statistics of sizes. After three minutes without those, each list would count as the
	// largest request, and a few lists of an administrator would keep all service accounts waiting until they lose their Leases.
	if strings.Contains(w.bins[APIServer], "kubernetes-1.34") {
		c.args = append(c.args, "--feature-gates=SizeBasedListCostEstimate=false")
	}
	return c
}

func (w *World) controllerManager() component {
	kubeconfig := w.Kubeconfig(controllerManagerUser)
	controllers := []string{
		"namespace-controller", "garbage-collector-controller", "serviceaccount-controller", "serviceaccount-token-controller",
		"root-ca-certificate-publisher-controller", "clusterrole-aggregation-controller", "deployment-controller", "replicaset-controller",
		"horizontal-pod-autoscaler-controller",
	}
	ready := w.answers(fmt.Sprintf("https://%s/healthz", loopback(w.ports.controllerManager)))
	return component{name: ControllerManager, grace: 2 * time.Second, ready: ready, args: []string{
		"--kubeconfig=" + kubeconfig, "--authentication-kubeconfig=" + kubeconfig, "--authorization-kubeconfig=" + kubeconfig,
		"--authentication-skip-lookup=true", "--leader-elect=false", "--use-service-account-credentials=true",
		"--bind-address=127.0.0.1", fmt.Sprintf("--secure-port=%d", w.ports.controllerManager),
		"--tls-cert-file=" + w.pki.file("controller-manager.crt"), "--tls-private-key-file=" + w.pki.file("controller-manager.key"),
		"--service-account-private-key-file=" + w.pki.file("sa.key"),
		"--root-ca-file=" + w.pki.file("ca.crt"), "--client-ca-file=" + w.pki.file("ca.crt"),
		"--controllers=" + strings.Join(controllers, ","), "--horizontal-pod-autoscaler-sync-period=1s",
	}}
}

// flux is a controller of Flux; args are its own, after what both take.
func (w *World) flux(name, user string, metrics, health int, args ...string) component {
	return component{name: name, grace: 5 * time.Second, ready: w.answers("http://" + loopback(health) + "/readyz"),
		env: fluxEnvironment(w.Kubeconfig(user)),
		args: append([]string{
			"--watch-all-namespaces=true", "--log-level=info", "--log-encoding=json", "--enable-leader-election=false", "--events-addr=",
			"--metrics-addr=" + loopback(metrics), "--health-addr=" + loopback(health),
		}, args...)}
}

func fluxEnvironment(kubeconfig string) []string {
	return []string{"KUBECONFIG=" + kubeconfig, "RUNTIME_NAMESPACE=" + FluxNamespace}
}

func (w *World) sourceController() component {
	storage := loopback(w.ports.sourceStorage)
	return w.flux(SourceController, sourceControllerUser, w.ports.sourceMetrics, w.ports.sourceHealth,
		"--storage-path="+w.path("artifacts"), "--storage-addr="+storage, "--storage-adv-addr="+storage)
}

func (w *World) kustomizeController() component {
	return w.flux(KustomizeController, kustomizeControllerUser, w.ports.kustomizeMetrics, w.ports.kustomizeHealth,
		append([]string{"--no-remote-bases=true", "--feature-gates=ExternalArtifact=true"}, w.versions.sourceFlags...)...)
}

func (w *World) holder(name string, status int, extra []string) component {
	return component{name: name, grace: 10 * time.Second, ready: w.answers("http://" + loopback(status) + "/readyz"),
		env: []string{v1alpha1.DefaultAccountVariable + "="}, args: slices.Concat([]string{
			"--kubeconfig=" + w.Kubeconfig(HolderUser),
			"--metrics-bind-address=" + loopback(status),
		}, w.versions.sourceFlags, extra)}
}

func (w *World) gitmirror(extra []string) component {
	if w.options.LocalHolds {
		extra = append([]string{"--local-hold", "--flux-local-hold"}, extra...)
	}
	return component{name: Gitmirror, grace: 10 * time.Second, ready: dials(w.ports.gitmirrorAudit), args: append([]string{
		"--kubeconfig=" + w.Kubeconfig(GitmirrorUser),
		"--data-dir=" + w.GitmirrorDataDir(), "--digest-secret=" + digestSecret,
		"--audit-bind-address=" + loopback(w.ports.gitmirrorAudit),
		"--audit-tls-cert-file=" + w.pki.file("audit.crt"), "--audit-tls-key-file=" + w.pki.file("audit.key"),
		"--audit-client-ca-file=" + w.pki.file("audit-ca.crt"),
		"--metrics-bind-address=" + loopback(w.ports.gitmirrorMetrics),
	}, extra...)}
}

// GitmirrorDataDir is the data folder of the gitmirror that StartGitmirror starts.
func (w *World) GitmirrorDataDir() string { return w.path("gitmirror") }

// answers is ready once a GET of url is answered with 200. HTTPS is asked as the administrator.
func (w *World) answers(url string) func(context.Context) error {
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return err
		}
		resp, err := w.http.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("GET %s: %s", url, resp.Status)
		}
		return nil
	}
}

// dials is ready once the port takes a connection.
func dials(port int) func(context.Context) error {
	return func(ctx context.Context) error {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", loopback(port))
		if err != nil {
			return err
		}
		return conn.Close()
	}
}
