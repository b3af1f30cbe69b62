package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/dryrun"
	"github.com/holdfast-gitops/holdfast/cli/githost"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/inject"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// probeWithin is how long gitmirror may take to report a call of its admission webhook.
const probeWithin = 5 * time.Second

// gatherer fills Facts.
type gatherer struct {
	client client.Client
	*Facts
}

// Gather adds to f all but the versions of the command and of Kubernetes. It needs the rights of an administrator.
func Gather(ctx context.Context, c client.Client, f *Facts) error {
	g := gatherer{access.ReadingOnce(c), f}
	for _, step := range []func(context.Context) error{g.readKinds, g.readObjects, g.readWorkloads, g.readServices, g.readInjection, g.readAuditSecret, g.reviewRights, g.reviewNamedSecrets, g.reviewSecrets, g.readAccess, g.readHelm, g.readChat, g.readArgoCDSettings, g.readUnheld} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	g.tryHolders(ctx)
	gatherer{c, f}.probeAdmission(ctx) // it waits for a change
	if g.Gitmirror != nil {
		g.MissingHosts = access.ChartHostsOf(&g.Gitmirror.Workload).Missing(ctx, access.ReportedHosts(g.Targets))
	}
	pushing := slices.DeleteFunc(slices.Clone(g.Targets), func(t v1alpha1.GitTarget) bool { return t.Watches() })
	g.Branches = githost.Ask(ctx, c, pushing)
	return nil
}

func (g gatherer) readKinds(ctx context.Context) error {
	known := g.client.Scheme().KnownTypes(v1alpha1.GroupVersion)
	for _, name := range slices.Sorted(maps.Keys(known)) {
		if known[name+"List"] == nil {
			continue
		}
		resource, _ := meta.UnsafeGuessKindToResource(v1alpha1.GroupVersion.WithKind(name))
		crd := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition"}}
		err := g.client.Get(ctx, client.ObjectKey{Name: resource.GroupResource().String()}, crd)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read the kind %s: %w", name, err)
		}
		g.Kinds = append(g.Kinds, Kind{Name: name, Served: err == nil && crd.DeletionTimestamp == nil, Version: crd.Labels[versionLabel]})
	}
	return nil
}

func (g gatherer) readObjects(ctx context.Context) error {
	var (
		clusters  v1alpha1.KubeProviderList
		providers v1alpha1.GitProviderList
		targets   v1alpha1.GitTargetList
		rules     v1alpha1.WatchRuleList
		sources   v1alpha1.GitOpsSourceList
		ofFlux    v1alpha1.FluxTriggerList
		ofArgoCD  v1alpha1.ArgoCDTriggerList
	)
	for _, list := range []client.ObjectList{&clusters, &providers, &targets, &rules, &sources, &ofFlux, &ofArgoCD} {
		if err := g.client.List(ctx, list); client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) {
			return fmt.Errorf("list the objects of Holdfast: %w", err)
		}
	}
	g.KubeProviders, g.GitProviders, g.Targets, g.Rules = clusters.Items, providers.Items, targets.Items, rules.Items
	g.Sources = sources.Items
	g.Triggered = map[inject.Flavour]bool{}
	for flavour, triggers := range map[inject.Flavour][]v1alpha1.Trigger{inject.Flux: ofFlux.Triggers(), inject.ArgoCD: ofArgoCD.Triggers()} {
		if slices.ContainsFunc(triggers, func(t v1alpha1.Trigger) bool { return binding.ApplierCluster(t).IsHome() }) {
			g.Triggered[flavour] = true
		}
		for _, t := range triggers {
			if source := t.Reported().Source; source != nil && source.Verified && binding.ApplierCluster(t).IsHome() {
				g.Verifying = append(g.Verifying, source.GitRepository.Namespace)
			}
			if binding.ApplierCluster(t).IsHome() {
				g.Keeping = append(g.Keeping, t)
			}
		}
	}
	return nil
}

func (g gatherer) readWorkloads(ctx context.Context) error {
	workloads, err := access.Workloads(ctx, g.client)
	if err != nil {
		return fmt.Errorf("list the workloads: %w", err)
	}
	for _, w := range workloads {
		if servesArtifacts(w) {
			g.ArtifactServers = append(g.ArtifactServers, w)
		}
		err := g.addController(ctx, w.Namespace, w.Ref(), w.Template, w.Selector)
		program := map[string]**Program{"holdfast-gitmirror": &g.Gitmirror, "holdfast-injector": &g.Injector}[w.Name]
		if err == nil && program != nil && w.Labels["app.kubernetes.io/name"] == "holdfast" {
			*program = &Program{Workload: w}
			(*program).Pods, (*program).Leaving, err = g.pods(ctx, w.Namespace, w.Selector)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readServices looks for the Service of each witness, which has the name of its pod.
func (g gatherer) readServices(ctx context.Context) error {
	for _, name := range g.Gitmirror.witnesses() {
		err := g.client.Get(ctx, client.ObjectKey{Namespace: g.Gitmirror.Namespace, Name: name}, &corev1.Service{})
		switch {
		case apierrors.IsNotFound(err):
			g.LacksServices = append(g.LacksServices, name)
		case err != nil && !apierrors.IsForbidden(err):
			return fmt.Errorf("look for the Service %s: %w", name, err)
		}
	}
	return nil
}

// addController adds a workload if it runs a controller that can have a holder.
func (g gatherer) addController(ctx context.Context, namespace, workload string, template corev1.PodTemplateSpec, selector *metav1.LabelSelector) (err error) {
	c := Controller{Namespace: namespace, Workload: workload, Template: corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}}
	if c.Flavour = inject.Recognise(&c.Template); c.Flavour == "" {
		return nil
	}
	var ns corev1.Namespace
	if err := g.client.Get(ctx, client.ObjectKey{Name: namespace}, &ns); err != nil {
		return fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	c.Labelled = ns.Labels[v1alpha1.InjectLabel] == v1alpha1.InjectEnabled
	c.LabelRemover = remedy.LabelRemover(&ns)
	c.Pods, _, err = g.pods(ctx, namespace, selector)
	g.Controllers = append(g.Controllers, c)
	return err
}

func (g gatherer) pods(ctx context.Context, namespace string, selector *metav1.LabelSelector) (staying, leaving []corev1.Pod, _ error) {
	var pods corev1.PodList
	matching, err := metav1.LabelSelectorAsSelector(selector)
	if err == nil {
		err = g.client.List(ctx, &pods, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: matching})
	}
	if err != nil {
		return nil, nil, fmt.Errorf("list the pods in %s: %w", namespace, err)
	}
	for _, p := range pods.Items {
		switch {
		case p.Status.Phase == corev1.PodSucceeded, p.Status.Phase == corev1.PodFailed:
		case p.DeletionTimestamp != nil:
			leaving = append(leaving, p)
		default:
			staying = append(staying, p)
		}
	}
	return staying, leaving, nil
}

func (g gatherer) readInjection(ctx context.Context) error {
	if g.Injector == nil {
		return nil
	}
	var config corev1.ConfigMap
	if err := client.IgnoreNotFound(g.client.Get(ctx, client.ObjectKey{Namespace: g.Injector.Namespace, Name: g.Injector.Name}, &config)); err != nil {
		return fmt.Errorf("read the policy of the injector: %w", err)
	}
	if policy, err := inject.ParsePolicy([]byte(config.Data["policy.yaml"])); err == nil {
		g.Policy = &policy
	}
	var hooks admissionv1.MutatingWebhookConfiguration
	if err := client.IgnoreNotFound(g.client.Get(ctx, client.ObjectKey{Name: g.Injector.Name}, &hooks)); err != nil {
		return fmt.Errorf("read the webhook of the injector: %w", err)
	}
	g.Webhook = len(hooks.Webhooks) > 0 && len(hooks.Webhooks[0].ClientConfig.CABundle) > 0
	g.KeepWebhook = slices.ContainsFunc(hooks.Webhooks, func(w admissionv1.MutatingWebhook) bool {
		return w.Name == keep.Webhook && len(w.ClientConfig.CABundle) > 0
	})
	return nil
}

// tryHolders asks the cluster whether it would accept the next pod of each controller that gets a holder.
func (g gatherer) tryHolders(ctx context.Context) {
	for i, c := range g.Controllers {
		if g.Policy == nil || !c.Labelled || inject.Look(&c.Template, *g.Policy).Skip != "" {
			continue
		}
		pod := c.Template.DeepCopy()
		pod.Namespace, pod.GenerateName = c.Namespace, string(c.Flavour)+"-"
		g.Controllers[i].Refusal = dryrun.HolderRefusal(ctx, g.client, pod, *g.Policy)
	}
}

// readAuditSecret asks only for the metadata of the Secret.
func (g gatherer) readAuditSecret(ctx context.Context) error {
	if g.Gitmirror == nil {
		return nil
	}
	for _, volume := range g.Gitmirror.Template.Spec.Volumes {
		if volume.Secret == nil || !strings.HasPrefix(volume.Name, "audit") {
			continue
		}
		secret := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
		switch err := g.client.Get(ctx, client.ObjectKey{Namespace: g.Gitmirror.Namespace, Name: volume.Secret.SecretName}, secret); {
		case apierrors.IsNotFound(err):
			g.LacksAuditSecret = volume.Secret.SecretName
		case err != nil && !apierrors.IsForbidden(err):
			return fmt.Errorf("look for the Secret %s: %w", volume.Secret.SecretName, err)
		}
	}
	return nil
}

func (g gatherer) readAccess(ctx context.Context) error {
	var (
		roles           rbacv1.RoleList
		clusterRoles    rbacv1.ClusterRoleList
		bindings        rbacv1.RoleBindingList
		clusterBindings rbacv1.ClusterRoleBindingList
		policies        admissionv1.ValidatingAdmissionPolicyList
		policyBindings  admissionv1.ValidatingAdmissionPolicyBindingList
	)
	for _, list := range []client.ObjectList{&roles, &clusterRoles, &bindings, &clusterBindings, &policies, &policyBindings} {
		switch err := g.client.List(ctx, list); {
		case apierrors.IsForbidden(err):
			return nil
		case err != nil && !meta.IsNoMatchError(err): // a Kubernetes that is too old has no admission policies
			return fmt.Errorf("list the roles and the admission policies: %w", err)
		}
	}
	g.Access = &Access{
		Roles: roles.Items, ClusterRoles: clusterRoles.Items, RoleBindings: bindings.Items, ClusterRoleBindings: clusterBindings.Items,
		Policies: policies.Items, PolicyBindings: policyBindings.Items,
	}
	return nil
}

// probeAdmission makes the API server call the webhook, if it has not yet. The webhook is for CommitRequests too, once something is watched.
func (g gatherer) probeAdmission(ctx context.Context) {
	home := g.homeCluster()
	called := func() bool { return status.IsTrue(home.Status.Conditions, v1alpha1.ConditionAdmissionCallsReceived) }
	watching := slices.IndexFunc(g.Targets, func(t v1alpha1.GitTarget) bool {
		return inHomeCluster(t) && status.IsTrue(t.Status.Conditions, v1alpha1.ConditionStreamsRunning)
	})
	if home == nil || !g.Gitmirror.runs() || !g.Gitmirror.receivesAdmission() || called() || watching < 0 {
		return
	}
	namespace, _, _ := strings.Cut(g.Gitmirror.flag("admission-namespaces"), ",")
	if namespace == "" {
		namespace = g.Gitmirror.Namespace
	}
	_ = wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, probeWithin, true, func(ctx context.Context) (bool, error) { // the condition tells the result
		request := &v1alpha1.CommitRequest{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "doctor-"},
			Spec:       v1alpha1.CommitRequestSpec{GitTargetRef: v1alpha1.GitTargetReference{Name: g.Targets[watching].Name}},
		}
		if err := g.client.Create(ctx, request, client.DryRunAll); err != nil {
			return false, err
		}
		g.AdmissionProbed = true
		err := g.client.Get(ctx, client.ObjectKeyFromObject(home), home)
		return called(), err
	})
}
