package binding

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/remote/address"
)

func cluster(name, uid, server string, aliases ...string) *v1alpha1.KubeProvider {
	p := &v1alpha1.KubeProvider{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.KubeProviderSpec{InCluster: server == "", Aliases: aliases}}
	if p.Status = (v1alpha1.KubeProviderStatus{ClusterUID: uid, Server: server}); server != "" {
		p.Spec.KubeConfig = &v1alpha1.KubeConfig{}
	}
	return p
}

func TestAnApplierBindsOnlyToATargetOfTheClusterThatItAppliesTo(t *testing.T) {
	hub, spoke := cluster("default", "h", ""), cluster("spoke", "s", "https://Spoke.example:443/", "prod")
	for _, row := range []struct {
		says              string
		applier, mirrored *v1alpha1.KubeProvider
		destination       string
		want              fate
		names             string
	}{
		{"both are here", hub, hub, "", fits, ""},
		{"both are in the spoke", spoke, spoke, "", fits, ""},
		{"two providers of one cluster", cluster("again", "s", "https://10.0.0.1"), spoke, "", fits, ""},
		{"a kubeconfig that points back", hub, cluster("back", "h", "https://hub.example"), "", fits, ""},
		{"the hub applies to the spoke", hub, spoke, "https://spoke.example", fits, ""},
		{"Argo CD knows the spoke by a name", hub, spoke, "prod", fits, ""},
		{"a kubeconfig with the address of the pod's own cluster", hub, hub, "https://kubernetes.default.svc:443", fits, ""},
		{"the hub applies to itself", hub, spoke, "", refused, "KubeProvider spoke"},
		{"the spoke would get the edits of the hub", hub, hub, "https://spoke.example", mismatched, "spec.aliases"},
		{"another spoke behind the same proxy", hub, spoke, "https://spoke.example/other", mismatched, "spoke.example/other"},
		{"a name is no provider's by chance", hub, spoke, "spoke", mismatched, "spec.aliases"},
		{"the spoke was never reached", hub, cluster("new", "", "https://new.example"), "https://spoke.example", undecided, "waits"},
	} {
		trigger, c := &v1alpha1.FluxTrigger{}, Candidate{Providers: Providers{Mirrored: row.mirrored, Applier: row.applier}}
		trigger.Spec.KubeProviderRef.Name, c.Target.Spec.KubeProviderRef.Name = row.applier.Name, row.mirrored.Name
		if got, why := judgeCluster(c, trigger, address.Normal(row.destination)); got != row.want || !strings.Contains(why, row.names) {
			t.Errorf("%s: %v, %s", row.says, got, why)
		}
		c.Barred = true
		if got, _ := judgeCluster(c, trigger, address.Normal(row.destination)); got != refused {
			t.Errorf("%s, and the namespace is not admitted: %v", row.says, got)
		}
	}
}

func TestAProviderLendsOnlyWhatItNames(t *testing.T) {
	p := &v1alpha1.KubeProvider{Spec: v1alpha1.KubeProviderSpec{AllowedGitTargets: []v1alpha1.AllowedGitTarget{
		{Namespace: "a", Name: "web", SourceNamespaces: []string{"shop"}}, {Namespace: "platform", SourceNamespaces: []string{"*"}},
	}}}
	for ask, want := range map[string]bool{
		"a web shop": true, "a web bank": false, "a web *": false, "a db shop": false, "b web shop": false, "platform any bank": true, "platform any *": true,
	} {
		words := strings.Fields(ask)
		if got := Lends(p, v1alpha1.NamespacedReference{Namespace: words[0], Name: words[1]}, words[2]); got != want {
			t.Errorf("%s: %t", ask, got)
		}
	}
}

func TestEachSpellingOfTheOwnClusterIsLocalForArgoCDToo(t *testing.T) {
	for _, server := range []string{argocd.ThisCluster, argocd.ThisCluster + ":443", argocd.ThisCluster + ".cluster.local/", "https://spoke.example"} {
		to := argocd.Destination{Server: server}
		if to.InCluster() != (address.Normal(server) == "") || to.UsesOwnAccount() != (server == argocd.ThisCluster) {
			t.Errorf("%s: in the cluster: %t, with Argo CD's own account: %t", server, to.InCluster(), to.UsesOwnAccount())
		}
	}
}
