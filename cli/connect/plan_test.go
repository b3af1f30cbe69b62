package connect

import (
	"encoding/base64"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/charts"
)

func at(server, authority string) clientcmdapi.Cluster {
	return clientcmdapi.Cluster{Server: server, CertificateAuthorityData: []byte(authority)}
}

func TestTheClusterIsFoundAmongThoseOfArgoCD(t *testing.T) {
	all := []entry{
		{name: "prod", endpoint: at("https://prod.example", "P")},
		{name: "east", endpoint: at("https://east.example", "S")},
		{name: "west", endpoint: at("https://west.example", "S")},
		{name: "tenant", endpoint: at("https://tenant.example", "T"), isScoped: true},
		{name: "prod", endpoint: at("https://team.example", "T"), isScoped: true},
		{name: "east", endpoint: at("https://far-east.example", "F")},
	}
	for _, row := range []struct{ rule, server, authority, knownAs, want string }{
		{"by another spelling of its address", "https://EAST.example:443/", "S", "", "east"},
		{"by its authority behind a tunnel", "https://tunnel.example", "P", "", "prod"},
		{"an authority of two clusters decides nothing", "https://tunnel.example", "S", "", "it is not clear"},
		{"no authority matches nothing", "https://tunnel.example", "", "", "it is not clear"},
		{"the user's name decides", "https://tunnel.example", "S", "west", "west"},
		{"a team's entry yields to its namesake", "https://tunnel.example", "", "prod", "prod"},
		{"a name of two clusters decides nothing", "https://tunnel.example", "", "east", "--known-as east stands for both"},
		{"a wrong name", "https://prod.example", "P", "north", "--known-as north"},
		{"a team's entry counts only by name", "https://tenant.example", "T", "", "it is not clear"},
	} {
		found, err := chooseEntries(all, at(row.server, row.authority), strings.Fields(row.knownAs))
		got := fmt.Sprint(err)
		if len(found) == 1 {
			got = found[0].name
		}
		if !strings.HasPrefix(got, row.want) {
			t.Errorf("%s: got %q", row.rule, got)
		}
	}
}

func planFor(token string) *Plan {
	known := entry{namespace: "argocd", name: "arn:aws:eks:cluster/Prod_EU", endpoint: at("https://prod.example", "")}
	known.user.Token = token
	return &Plan{spoke: &Cluster{Config: &rest.Config{}}, spokeUID: "uid", entries: []entry{known}}
}

func TestNoDestinationLeadsToTwoKubeProviders(t *testing.T) {
	kubeConfig := v1alpha1.FluxKubeConfig{Namespace: "flux-system", Name: "prod"}
	p := planFor("")
	p.entries = append(p.entries, entry{kubeConfig: &kubeConfig})
	for rule, spec := range map[string]v1alpha1.KubeProviderSpec{
		"the name has moved to a new cluster":       {Aliases: []string{p.entries[0].name}},
		"the address has moved to a new cluster":    {Aliases: []string{"https://prod.example:443"}},
		"the kubeconfig has moved to a new cluster": {FluxKubeConfigs: []v1alpha1.FluxKubeConfig{kubeConfig}},
	} {
		spec.KubeConfig = &v1alpha1.KubeConfig{}
		err := p.chooseName("", []v1alpha1.KubeProvider{{ObjectMeta: metav1.ObjectMeta{Name: "old"}, Spec: spec}})
		if !strings.Contains(fmt.Sprint(err), "would be confused") {
			t.Errorf("%s: got %v", rule, err)
		}
	}
}

func TestOnlyTheKubeProviderOfAnEarlierRunIsChanged(t *testing.T) {
	for _, row := range []struct{ rule, name, uid, label, want string }{
		{"an unrelated one", "edge", "other", "edge", "prod-eu false <nil>"},
		{"an earlier run", "prod-eu", "uid", "prod-eu", "prod-eu true <nil>"},
		{"one that was written by hand", "prod-eu", "uid", "", "for that cluster already"},
		{"a namesake", "prod-eu", "other", "prod-eu", "for another cluster"},
	} {
		other := v1alpha1.KubeProvider{ObjectMeta: metav1.ObjectMeta{Name: row.name, Labels: map[string]string{v1alpha1.ConnectionLabel: row.label}}}
		other.Spec.KubeConfig, other.Status.ClusterUID = &v1alpha1.KubeConfig{}, row.uid
		p := planFor("")
		err := p.chooseName("", []v1alpha1.KubeProvider{other})
		if got := fmt.Sprintln(p.Name, p.old != nil, err); !strings.Contains(got, row.want) {
			t.Errorf("%s: got %q", row.rule, got)
		}
	}
}

func TestTheHolderGetsAnAccountOnlyIfArgoCDHasNoStoredCredential(t *testing.T) {
	claims := base64.RawURLEncoding.EncodeToString([]byte(`{"sub":"system:serviceaccount:kube-system:argocd-manager"}`))
	for token, want := range map[string]string{
		"a." + claims + ".c": "[system:serviceaccount:kube-system:argocd-manager]",
		"":                   "s-holder[system:serviceaccount:holdfast-hub:holder]",
	} {
		spec := planFor(token).provider("s").Spec
		if got := fmt.Sprint(spec.HolderAccess.SecretName, spec.ApplierUsers); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestARenewalKeepsANarrowedGrant(t *testing.T) {
	p := planFor("token")
	p.old = p.provider("first")
	p.old.Spec.AllowedGitTargets[0].SourceNamespaces = []string{"shop"}
	if got := p.provider("second").Spec.AllowedGitTargets; !reflect.DeepEqual(got, p.old.Spec.AllowedGitTargets) {
		t.Errorf("got %v", got)
	}
}

func TestEachManifestHasAKindAndAName(t *testing.T) {
	for _, o := range slices.Concat(objectsIn(readerManifests, holderManifests), objectsIn(charts.CommitRequests)) {
		if o.GetKind() == "" || o.GetName() == "" {
			t.Errorf("got %v", o)
		}
	}
}

func TestARenewalDropsOnlyTheNamesThatHaveMoved(t *testing.T) {
	kubeConfig := v1alpha1.FluxKubeConfig{Namespace: "flux-system", Name: "prod"}
	green := at("https://green.example", "")
	p := planFor("token")
	p.entries[0].name = "blue"
	p.all = []entry{p.entries[0], {name: "production", endpoint: green}, {name: "blue", endpoint: green}, {kubeConfig: &kubeConfig, endpoint: green}}
	p.old = p.provider("first")
	p.old.Status.ClusterUID = "uid"
	p.old.Spec.Aliases = append(p.old.Spec.Aliases, "production", "by-hand")
	p.old.Spec.FluxKubeConfigs = []v1alpha1.FluxKubeConfig{kubeConfig}
	spec := p.provider("second").Spec
	if got := fmt.Sprint(spec.Aliases, spec.FluxKubeConfigs); got != "[https://prod.example blue by-hand] []" {
		t.Errorf("got %s", got)
	}
}
