package survey

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/policytest"
)

func TestATeamsHelmReleaseAddsNoForeignNamespace(t *testing.T) {
	for _, row := range []struct {
		rule                    string
		home, applied, released string // the namespace of the HelmRelease, and one entry of each inventory
		mirrored                bool
	}{
		{"a release beside the policy counts anywhere", "flux-system", "", "mall_a__Service", true},
		{"a team's release counts in its namespace", "mall", "", "mall_a__Service", true},
		{"it does not count in a namespace that the Kustomization only creates", "shop", "_mall__Namespace", "mall_a__Service", false},
		{"it does not count where the Kustomization has other objects", "shop", "mall_a__Secret", "mall_a__Service", false},
		{"it counts where spec.crossNamespace allows it", "charts", "", "mall_a__Service", true},
		{"a namespace does not make a kind namespaced", "shop", "", "shop_a__PersistentVolume", false},
		{"it does not count in another namespace", "shop", "", "mall_a__Service", false},
		{"it does not count for all namespaces", "shop", "", "_a__Service", false},
		{"it does not count for a cluster-scoped kind", "shop", "", "_a__PersistentVolume", false},
	} {
		d := policytest.StandardPolicy()
		d.Policy.Spec.Resources.ClusterScoped = true
		d.Policy.Spec.CrossNamespace = []v1alpha1.PolicyCrossNamespace{{From: "charts", To: []string{"mall"}}}
		d.Applies(strings.Fields("shop_a__ConfigMap " + row.home + "_cart_helm.toolkit.fluxcd.io_HelmRelease " + row.applied)...)
		d.K.Status.Inventory.Entries[1].Version = "v2"
		inventory := map[string]any{"entries": []any{map[string]any{"id": row.released}}}
		release := &unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"inventory": inventory}}}
		release.SetGroupVersionKind(app.HelmRelease.WithVersion("v2"))
		release.SetNamespace(row.home)
		release.SetName("cart")
		appliers := []app.Applier{app.OfKustomization(&d.K, nil, &d.G)}
		readReleases(t.Context(), fake.NewClientBuilder().WithObjects(release).Build(), appliers, []*kustomizev1.Kustomization{&d.K})
		applier := appliers[0]

		a := d.PlanUnderPolicy(t, applier)

		mirrored := slices.ContainsFunc(a.Mirrored, func(m policy.Mirrored) bool {
			return app.AppliedKind{GroupKind: m.Kind.GroupKind(), Namespace: m.Namespace} == applier.Released[0]
		})
		if a.Outcome != policy.Planned || mirrored != row.mirrored || mirrored == (len(a.Warnings) > 0) {
			t.Errorf("%s: %s, mirrors %v, warns %v", row.rule, a.Outcome, a.Mirrored, a.Warnings)
		}
	}
}

func TestANameMustStandForOneApplier(t *testing.T) {
	for name, want := range map[string]string{"web": "exists in a and b; choose one with -n", "none": "there is no Kustomization none in any namespace"} {
		all := []app.Applier{{ApplierReference: app.Reference(app.Kustomization, "a", "web")}, {ApplierReference: app.Reference(app.Kustomization, "b", "web")}}
		if _, err := (Selection{Names: []Name{{app.Kustomization, name}}, Selector: labels.Everything()}).choose(all); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTheCredentialOfAnApplicationIsTheMostSpecificOneOfItsProject(t *testing.T) {
	secret := func(kind, url, project, password string) corev1.Secret {
		return corev1.Secret{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{secretType: kind}},
			Data: map[string][]byte{"url": []byte(url), "project": []byte(project), "password": []byte(password)}}
	}
	secrets := []corev1.Secret{
		secret("repository", policytest.Fleet, "other", "of another project"), secret("repository", policytest.Fleet, "", ""),
		secret("repo-creds", "https://git.example/team", "", "of the team"), secret("repo-creds", "https://git.example", "", "of the host"),
		secret("repository", "https://git.example/team/fleet", "shop", "of the repository"),
	}
	a := app.Applier{Project: "shop"}
	a.Source.URL = policytest.Fleet
	for n, want := range map[int]string{2: "", 4: "of the team", 5: "of the repository"} {
		if got := string(argoCDSecret(secrets[:n], a)["password"]); got != want {
			t.Errorf("of %d Secrets: got %q, want %q", n, got, want)
		}
	}
}

func TestTheServerOfArgoCDIsAnEditor(t *testing.T) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{appsv1.AddToScheme, argocd.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	for component, want := range map[string]string{"server": "argocd/openshift-gitops-argocd-server", "repo-server": "argocd/argocd-server"} {
		deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "argocd", Name: "openshift-gitops-" + component,
			Labels: map[string]string{"app.kubernetes.io/part-of": "argocd", "app.kubernetes.io/component": component}}}
		deployment.Spec.Template.Spec.ServiceAccountName = "openshift-gitops-argocd-" + component
		s := policytest.Standard()
		found, err := applications(t.Context(), fake.NewClientBuilder().WithScheme(scheme).WithObjects(s.Argo(), deployment).Build(), scope{})
		if err != nil {
			t.Fatal(err)
		}
		all, err := policy.Plan(found, s.Snapshot, s.Input)
		if err != nil {
			t.Fatal(err)
		}
		if got := policytest.EarlierTarget(all[0]).Spec.Editors.ServiceAccounts; !slices.Equal(got, []string{want}) {
			t.Errorf("beside a %s: %v", component, got)
		}
	}
}

func TestAnEditStaysInItsCluster(t *testing.T) {
	const overlay, values = "path: 'apps-clusters/CLUSTER'", "valueFiles: ['env/all.yaml', 'env/values-APPLICATION.yaml']"
	for _, row := range []struct{ rule, own, other, valuesFile, accepted, want string }{
		{"production shares the folder with Holdfast's cluster", "prod", "in-cluster", "", "", overlay},
		{"Holdfast's cluster shares it with production", "in-cluster", "prod", "", "", overlay},
		{"production shares it with a cluster that is not connected", "prod", "edge", "", "", overlay},
		{"no listed cluster reads it, so the user is asked as before", "in-cluster", "edge", "", "", "planned"},
		{"both apps are in production", "prod", "prod", "", "", "planned"},
		{"a person has accepted it", "prod", "in-cluster", "", "web", "planned"},
		{"both read one values file", "prod", "in-cluster", "env/all.yaml", "", values},
	} {
		d := policytest.InProduction()
		d.Policy.Spec.Accept.SharedFolder = strings.Fields(row.accepted)
		if row.valuesFile != "" {
			d.App.Spec.Source.Helm = &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"valueFiles":[%q]}`, row.valuesFile)}
		}
		other := d.App.DeepCopy()
		other.Name = "web-2"
		d.App.Spec.Destination.Name, other.Spec.Destination.Name = row.own, row.other
		appliers, _, err := FindAll(t.Context(), policytest.ClientWith(t, d.App, other), "argocd")
		if err != nil {
			t.Fatal(err)
		}
		got := "planned"
		if a := d.PlanUnderPolicy(t, d.Policy.Locate(appliers[0])); a.Problem != nil {
			got = policy.StatusText(a.Problem)
		}
		if !strings.Contains(got, row.want) {
			t.Errorf("%s: %s", row.rule, got)
		}
	}
}
