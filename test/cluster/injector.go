package cluster

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/open-policy-agent/cert-controller/pkg/rotator"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Injector is the program's name; its replicas are called by InjectorReplica.
const Injector = "injector"

// InjectorNamespace is the namespace of the injector's Secret, and InjectorUser is the injector's account.
const (
	InjectorNamespace = "holdfast-system"
	InjectorUser      = "system:serviceaccount:holdfast-system:holdfast-injector"
)

// HolderImage is the image of the holders that the injector of a world adds.
const HolderImage = "registry.example/holdfast:test"

const injectorGrace = 15 * time.Second

// InjectorReplica names a replica to Kill, Revive, Running and LogTail. The first is 0.
func InjectorReplica(i int) string { return fmt.Sprintf("%s-%d", Injector, i) }

// injector is what a world has of it besides its replicas.
type injector struct {
	service  *balancer
	replicas []replicaPorts
}

type replicaPorts struct{ webhook, metrics, probes int }

// StartInjector starts so many replicas and waits until all are ready. The first time it installs what the chart does: the
// roles, and the webhook configuration, with a URL in the place of the Service that nothing here could lead to. The API
// server's calls go to the replicas that are ready, in turn.
func (w *World) StartInjector(ctx context.Context, replicas int) error {
	if err := w.buildProgram(ctx, w.root, Injector, "./injector"); err != nil {
		return err
	}
	if w.injector == nil || len(w.injector.replicas) != replicas {
		if w.injector != nil {
			if err := w.StopInjector(true); err != nil {
				return err
			}
		}
		if err := w.installInjector(ctx, replicas); err != nil {
			return fmt.Errorf("install the injector: %w", err)
		}
	}
	for i := range replicas {
		if w.Running(InjectorReplica(i)) {
			continue
		}
		if err := w.startProduct(ctx, w.injectorReplica(i), "./injector"); err != nil {
			return err
		}
	}
	return w.awaitService(ctx)
}

// StopInjector stops every replica: with SIGTERM when graceful, else with SIGKILL. The webhook configuration stays, so the
// API server calls in vain.
func (w *World) StopInjector(graceful bool) error {
	if w.injector == nil {
		return errors.New("stop the injector: it was not started")
	}
	var errs []error
	for i := range w.injector.replicas {
		if w.find(InjectorReplica(i)) != nil {
			errs = append(errs, w.stopProduct(InjectorReplica(i), graceful))
		}
	}
	return errors.Join(errs...)
}

// InjectorMetricsURL is where a replica serves its metrics.
func (w *World) InjectorMetricsURL(i int) string {
	return "http://" + loopback(w.injector.replicas[i].metrics) + "/metrics"
}

func (w *World) injectorReplica(i int) component {
	p := w.injector.replicas[i]
	return component{
		name: InjectorReplica(i), program: Injector, grace: injectorGrace, ready: w.answers("http://" + loopback(p.probes) + "/readyz"),
		args: []string{
			"--kubeconfig=" + w.Kubeconfig(InjectorUser), "--policy=" + w.path("policy.yaml"), "--cert-dir=" + w.path("injector"),
			"--webhook-port=" + strconv.Itoa(p.webhook), "--metrics-bind-address=" + loopback(p.metrics),
			"--health-probe-bind-address=" + loopback(p.probes), "--log-level=DEBUG",
		},
	}
}

// installInjector makes everything a chart would, and the Service's stand-in.
func (w *World) installInjector(ctx context.Context, replicas int) error {
	if w.injector != nil {
		w.injector.service.close()
	}
	if err := w.AddUser(InjectorUser); err != nil {
		return err
	}
	if err := w.Apply(ctx, "apiVersion: v1\nkind: Namespace\nmetadata: {name: "+InjectorNamespace+"}\n"); err != nil {
		return err
	}
	if err := w.grantProduct(ctx, InjectorUser, "injector.yaml"); err != nil {
		return err
	}
	policy := "image: " + HolderImage + "\nimagePullPolicy: IfNotPresent\n"
	if err := os.WriteFile(w.path("policy.yaml"), []byte(policy), 0o644); err != nil {
		return err
	}
	if err := w.certifyInjector(ctx, "holdfast-injector", "injector"); err != nil {
		return err
	}
	ports, err := w.ports.more(1 + 3*replicas)
	if err != nil {
		return err
	}
	w.injector = &injector{}
	var backends []backend
	for i := range replicas {
		p := replicaPorts{ports[1+3*i], ports[2+3*i], ports[3+3*i]}
		w.injector.replicas = append(w.injector.replicas, p)
		backends = append(backends, backend{loopback(p.webhook), "http://" + loopback(p.probes) + "/readyz"})
	}
	if w.injector.service, err = startBalancer(loopback(ports[0]), backends); err != nil {
		return err
	}
	configuration, err := w.webhookConfiguration("inject.holdfast.dev", fmt.Sprintf("https://localhost:%d", ports[0]))
	if err != nil {
		return err
	}
	return w.apply(ctx, []*unstructured.Unstructured{configuration})
}

// certifyInjector makes the injector's Secret, and writes it to the folder where a kubelet would mount it. The certificate is also
// for localhost, where the API server calls the injector of a world.
func (w *World) certifyInjector(ctx context.Context, secretName, folder string) error {
	r := rotator.CertRotator{
		CAName: "holdfast-injector", DNSName: "holdfast-injector." + InjectorNamespace + ".svc", ExtraDNSNames: []string{"localhost"},
		ExtKeyUsages: &[]x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	from, to := time.Now().Add(-time.Hour), time.Now().AddDate(1, 0, 0)
	ca, err := r.CreateCACert(from, to)
	if err != nil {
		return err
	}
	cert, key, err := r.CreateCertPEM(ca, from, to)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(w.path(folder), 0o755); err != nil {
		return err
	}
	secret := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"namespace": InjectorNamespace, "name": secretName},
	}}
	data := map[string]any{}
	for name, content := range map[string][]byte{"ca.crt": ca.CertPEM, "ca.key": ca.KeyPEM, "tls.crt": cert, "tls.key": key} {
		if err := os.WriteFile(filepath.Join(w.path(folder), name), content, 0o600); err != nil {
			return err
		}
		data[name] = base64.StdEncoding.EncodeToString(content)
	}
	secret.Object["data"] = data
	return w.apply(ctx, []*unstructured.Unstructured{secret})
}

// webhookConfiguration is the chart's with some of its webhooks, and with the URL of a server in the place of the Service.
func (w *World) webhookConfiguration(name, server string, more ...string) (*unstructured.Unstructured, error) {
	included := map[string]string{
		"holdfast.metadata": "name: holdfast-injector", "holdfast.flux.namespace": FluxNamespace, "holdfast.argocd.namespace": ArgoCDNamespace,
		"holdfast.argocd.localHold": "true", "holdfast.argocd.serviceAccount": ApplicationController,
	}
	file := filepath.Join(w.root, "charts", "holdfast", "templates", "injector", "mutatingwebhookconfiguration.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	t, err := template.New("configuration").Funcs(template.FuncMap{
		"dict":    func(...any) string { return "" },
		"include": func(name string, _ any) string { return included[name] },
		"nindent": func(n int, text string) string { return "\n" + strings.Repeat(" ", n) + text },
		"quote":   strconv.Quote,
	}).Parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	var rendered bytes.Buffer
	if err := t.Execute(&rendered, map[string]any{
		"Release": map[string]any{"Namespace": InjectorNamespace},
		"Values":  map[string]any{"injector": map[string]any{"timeoutSeconds": 5, "pauseAccounts": []string{Guest}}},
	}); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	objects, err := decode(rendered.Bytes())
	if err != nil || len(objects) != 1 {
		return nil, fmt.Errorf("%s: %d objects, %w", file, len(objects), err)
	}
	webhooks, _, err := unstructured.NestedSlice(objects[0].Object, "webhooks")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	names := append([]string{name}, more...)
	webhooks = slices.DeleteFunc(webhooks, func(webhook any) bool { return !slices.Contains(names, webhook.(map[string]any)["name"].(string)) })
	for _, webhook := range webhooks {
		path, _, _ := unstructured.NestedString(webhook.(map[string]any), "clientConfig", "service", "path")
		webhook.(map[string]any)["clientConfig"] = map[string]any{"url": server + path}
	}
	return objects[0], unstructured.SetNestedSlice(objects[0].Object, webhooks, "webhooks")
}

// awaitService waits until the Service's stand-in leads to every replica.
func (w *World) awaitService(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startBound)
	defer cancel()
	tick := time.NewTicker(readyPoll)
	defer tick.Stop()
	for {
		ready := 0
		for i := range w.injector.service.ready {
			if w.injector.service.ready[i].Load() {
				ready++
			}
		}
		if ready == len(w.injector.replicas) {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%d of %d replicas of the injector are ready", ready, len(w.injector.replicas))
		case <-tick.C:
		}
	}
}
