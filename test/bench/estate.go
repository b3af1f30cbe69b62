package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// estate is the apps of the part commands. Each has a namespace with its Kustomization, and each second one has a HelmRelease.
// No controller works on them: bench writes their status.
type estate struct {
	world *cluster.World
	users users
	apps  []string
	files map[string]string // of their repository
}

const estateRepository = "estate"

const estateSource = `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: estate, namespace: flux-system}
spec: {url: %q, interval: 1h, ref: {branch: main}, secretRef: {name: estate}}
`

const estateKustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %s, namespace: %s}
spec: {path: ./%s, interval: 1h, prune: true, sourceRef: {kind: GitRepository, name: estate, namespace: flux-system}}
`

const estateConfigMap = `apiVersion: v1
kind: ConfigMap
metadata:
  name: cm-000
  namespace: %[1]s
  labels: {kustomize.toolkit.fluxcd.io/name: %[1]s, kustomize.toolkit.fluxcd.io/namespace: %[1]s}
data: {level: info}
`

const estateRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: %s}
spec: {interval: 1h, chart: {spec: {chart: web, sourceRef: {kind: HelmRepository, name: charts}}}, values: {replicaCount: 2}}
`

// newEstate creates n apps that Flux seems to have applied, and their repository.
func newEstate(ctx context.Context, w *cluster.World, us users, n int) (*estate, error) {
	source := fmt.Sprintf(estateSource, w.Git.URL(estateRepository))
	e := &estate{world: w, users: us, files: map[string]string{
		"cluster/source.yaml": source,
		"cluster/root.yaml":   fmt.Sprintf(estateKustomization, "root", cluster.FluxNamespace, "cluster"),
	}}
	for i := range n {
		name := fmt.Sprintf("app-%03d", i)
		e.apps = append(e.apps, name)
		maps.Copy(e.files, filesOfApp(name, hasRelease(i)))
	}
	credential := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: cluster.FluxNamespace, Name: estateRepository},
		StringData: map[string]string{"username": cluster.GitFlux, "password": w.Git.Password(cluster.GitFlux)},
	}
	err := errors.Join(w.StartHelmController(ctx), w.Kill(cluster.HelmController), // only its kind is needed
		w.Git.AddRepo(ctx, estateRepository, e.files), us[0].Create(ctx, credential), w.Apply(ctx, source))
	if err != nil {
		return nil, err
	}
	return e, us.each(n, func(c client.Client, i int) error { return e.createApp(ctx, c, i) })
}

func hasRelease(number int) bool { return number%2 == 1 }

func filesOfApp(name string, hasRelease bool) map[string]string {
	workload := scene.Web(name)["apps/web.yaml"]
	if hasRelease {
		workload = fmt.Sprintf(estateRelease, name)
	}
	folder := "apps/" + name
	return map[string]string{
		"cluster/" + name + ".yaml":    fmt.Sprintf(estateKustomization, name, name, folder),
		folder + "/kustomization.yaml": "namespace: " + name + "\nresources: [web.yaml, cm-000.yaml]\n",
		folder + "/web.yaml":           workload,
		folder + "/cm-000.yaml":        fmt.Sprintf(estateConfigMap, name),
	}
}

// createApp creates all objects of an app but its Deployment, whose pods would only keep kube-controller-manager busy.
func (e *estate) createApp(ctx context.Context, c client.Client, number int) error {
	name := e.apps[number]
	if err := c.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}); err != nil {
		return err
	}
	manifests := []string{e.files["apps/"+name+"/cm-000.yaml"]}
	workload := kustomizev1.ResourceRef{ID: name + "_web_apps_Deployment", Version: "v1"}
	if hasRelease(number) {
		manifests = append(manifests, e.files["apps/"+name+"/web.yaml"])
		workload = kustomizev1.ResourceRef{ID: name + "_web_helm.toolkit.fluxcd.io_HelmRelease", Version: "v2"}
	}
	for _, manifest := range manifests {
		var o unstructured.Unstructured
		if err := errors.Join(yaml.Unmarshal([]byte(manifest), &o), c.Create(ctx, &o, client.FieldOwner("kustomize-controller"))); err != nil {
			return err
		}
	}
	var k kustomizev1.Kustomization
	if err := errors.Join(yaml.Unmarshal([]byte(e.files["cluster/"+name+".yaml"]), &k), c.Create(ctx, &k)); err != nil {
		return err
	}
	k.Status.LastAppliedRevision = "main@sha1:" + strings.Repeat("c0ffee42", 5)
	k.Status.Inventory = &kustomizev1.ResourceInventory{Entries: []kustomizev1.ResourceRef{workload, {ID: name + "_cm-000__ConfigMap", Version: "v1"}}}
	return c.Status().Update(ctx, &k)
}

// hold gives each app a trigger, a GitTarget and a WatchRule in Flux's namespace, with the status of long use.
func (e *estate) hold(ctx context.Context) error {
	return e.users.each(len(e.apps), func(c client.Client, i int) error {
		name := e.apps[i]
		trigger, target := triggerAndTarget(cluster.FluxNamespace, name)
		trigger.Spec.KustomizationRef.Namespace = name
		target.Spec.Path = "apps/" + name
		target.Spec.AllowedCommitRequests = &v1alpha1.AccessFrom{
			NamespaceSelectors: []v1alpha1.NamespaceSelector{{MatchLabels: map[string]string{corev1.LabelMetadataName: name}}},
		}
		rule := &v1alpha1.WatchRule{ObjectMeta: target.ObjectMeta, Spec: v1alpha1.WatchRuleSpec{
			GitTargetRef: v1alpha1.LocalReference{Name: name}, SourceNamespace: name,
			Rules: []v1alpha1.ResourceRule{
				{APIGroups: []string{""}, Resources: []string{"configmaps", "services", "serviceaccounts"}},
				{APIGroups: []string{"apps"}, Resources: []string{"deployments", "statefulsets", "daemonsets"}},
				{APIGroups: []string{"networking.k8s.io"}, Resources: []string{"ingresses"}},
			},
		}}
		return errors.Join(c.Create(ctx, rule), createUsed(ctx, c, trigger, target))
	})
}

// shareWith lets a user read the ConfigMaps, and get Holdfast's objects of all apps by their names, as an editor may.
func (e *estate) shareWith(ctx context.Context, user string) error {
	return e.world.Apply(ctx, fmt.Sprintf(`apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: estate, namespace: flux-system}
rules:
- {apiGroups: [holdfast.dev], resources: [gittargets, watchrules, fluxtriggers], verbs: [get], resourceNames: [%[2]s]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: estate, namespace: flux-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: estate}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: %[1]q}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: estate, namespace: %[3]s}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: %[1]q}]
`, user, strings.Join(e.apps, ", "), e.apps[0]))
}
