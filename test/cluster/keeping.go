package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// KeepingInjector is the injector that serves the chart's webhooks for edited fields, pauses and local holds. It starts with the first holder of a world.
// Its objects have this name too, so that a story can install and remove the chart, or call StartInjector, beside it.
const KeepingInjector = "keeping-injector"

// UnkeptLabel on a namespace keeps its objects from the webhooks for edited fields, while other namespaces still have them.
const UnkeptLabel = "example.org/unkept"

const keepingUser = "system:serviceaccount:" + InjectorNamespace + ":" + KeepingInjector

// digestSecret has the key that gitmirror shares with KeepingInjector.
const digestSecret = KeepingInjector + "-digests"

// startHolder starts a holder, and KeepingInjector unless the world has it. One that a story has killed stays so.
func (w *World) startHolder(ctx context.Context, holder component, flags ...string) error {
	if !w.joined && w.find(KeepingInjector) == nil {
		if err := w.startKeeping(ctx); err != nil {
			return fmt.Errorf("start %s: %w", KeepingInjector, err)
		}
	}
	return w.startProduct(ctx, holder, "./sidecar", flags...)
}

func (w *World) startKeeping(ctx context.Context) error {
	if err := w.grantKeeping(ctx); err != nil {
		return err
	}
	if err := w.certifyInjector(ctx, KeepingInjector, KeepingInjector); err != nil {
		return err
	}
	if err := w.shareDigestSecret(ctx); err != nil {
		return err
	}
	policy := w.path(KeepingInjector + "/policy.yaml")
	if err := os.WriteFile(policy, []byte("{image: "+HolderImage+", flux: {enabled: false}}"), 0o644); err != nil {
		return err
	}
	ports, err := w.ports.more(2)
	if err != nil {
		return err
	}
	configuration, err := w.webhookConfiguration(keep.Webhook, fmt.Sprintf("https://localhost:%d", ports[0]), "pause.holdfast.dev", "migration.holdfast.dev",
		"empty-patch.holdfast.dev", "thaw.holdfast.dev", "git-suspend.holdfast.dev", "hold.holdfast.dev", "claims.holdfast.dev", "copy.holdfast.dev", "stay.holdfast.dev")
	if err != nil {
		return err
	}
	configuration.SetName(KeepingInjector)
	skipUnkeptNamespaces(configuration)
	if err := w.apply(ctx, []*unstructured.Unstructured{configuration}); err != nil {
		return err
	}
	return w.startProduct(ctx, component{
		name: KeepingInjector, program: Injector, grace: injectorGrace, ready: w.answers("http://" + loopback(ports[1]) + "/readyz"),
		args: []string{
			"--kubeconfig=" + w.Kubeconfig(keepingUser), "--policy=" + policy, "--cert-dir=" + w.path(KeepingInjector),
			"--secret=" + KeepingInjector, "--configuration=" + KeepingInjector, "--webhook-host=127.0.0.1", fmt.Sprint("--webhook-port=", ports[0]),
			"--metrics-bind-address=0", "--health-probe-bind-address=" + loopback(ports[1]), "--local-hold",
			"--digest-secret=" + digestSecret,
		},
	}, "./injector")
}

// skipUnkeptNamespaces lets no webhook of a configuration get the objects of a namespace with UnkeptLabel.
func skipUnkeptNamespaces(configuration *unstructured.Unstructured) {
	webhooks, _ := configuration.Object["webhooks"].([]any)
	for _, webhook := range webhooks {
		selector := object.MapOf(object.MapOf(webhook)["namespaceSelector"])
		if expressions, isLimited := selector["matchExpressions"].([]any); isLimited {
			selector["matchExpressions"] = append(expressions, map[string]any{"key": UnkeptLabel, "operator": "DoesNotExist"})
		}
	}
}

// grantKeeping gives KeepingInjector the roles of the chart's injector.
func (w *World) grantKeeping(ctx context.Context) error {
	content, err := os.ReadFile(filepath.Join(w.root, "charts", "holdfast", "files", "rbac", "injector.yaml"))
	if err != nil {
		return err
	}
	if err := w.grantRoles(ctx, keepingUser, []byte(strings.ReplaceAll(string(content), "holdfast-injector", KeepingInjector))); err != nil {
		return err
	}
	return w.AddUser(keepingUser)
}

// shareDigestSecret creates digestSecret, and lets gitmirror write it, with the world's user or with the account of the chart.
func (w *World) shareDigestSecret(ctx context.Context) error {
	metadata := "metadata: {namespace: " + InjectorNamespace + ", name: " + digestSecret + "}"
	return w.Apply(ctx, `---
{apiVersion: v1, kind: Secret, `+metadata+`}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, `+metadata+`,
  rules: [{apiGroups: [""], resources: [secrets], resourceNames: [`+digestSecret+`], verbs: [get, update]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, `+metadata+`,
  roleRef: {kind: Role, name: `+digestSecret+`}, subjects: [{kind: User, name: "`+GitmirrorUser+`"},
    {kind: ServiceAccount, namespace: `+gitmirrorKey.Namespace+`, name: `+gitmirrorKey.Name+`}]}`)
}
