package alerts

import (
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/yaml"
)

var web = &metav1.ObjectMeta{Namespace: "shop", Name: "web", Labels: map[string]string{"team": "shop", "tier": "front"}}

func object(t *testing.T, kind, namespace, spec string) *unstructured.Unstructured {
	t.Helper()
	o := &unstructured.Unstructured{}
	text := "{apiVersion: " + group + "/v1beta3, kind: " + kind + ", metadata: {name: checks, namespace: " + namespace + "}, spec: {" + spec + "}}"
	if err := yaml.Unmarshal([]byte(text), o); err != nil {
		t.Fatal(err)
	}
	return o
}

func cluster(objects ...runtime.Object) *fake.FakeDynamicClient {
	lists := map[schema.GroupVersionResource]string{}
	for _, version := range versions {
		lists[schema.GroupVersionResource{Group: group, Version: version, Resource: "alerts"}] = "AlertList"
		lists[schema.GroupVersionResource{Group: group, Version: version, Resource: "providers"}] = "ProviderList"
	}
	return fake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), lists, objects...)
}

// firstAnswer starts a Watcher, and returns its first answer for the Kustomization shop/web.
func firstAnswer(t *testing.T, client *fake.FakeDynamicClient) string {
	t.Helper()
	w := NewWatcher(client)
	if _, known := w.AlertFor(web); known {
		t.Error("the Watcher answers before it has read the Alerts")
	}
	go func() { _ = w.Start(t.Context()) }()
	select {
	case <-w.Changes():
	case <-time.After(time.Minute):
		t.Fatal("the Watcher has not read the Alerts")
	}
	name, known := w.AlertFor(web)
	if !known {
		t.Error("the Watcher has no answer")
	}
	return name
}

func TestWhichAlertSetsACommitStatus(t *testing.T) {
	const byName = "{kind: Kustomization, name: web}"
	for _, row := range []struct {
		rule                               string
		namespace, source, alert, provider string
		want                               bool
	}{
		{"an Alert names the Kustomization", "shop", byName, "", "type: github", true},
		{"an Alert names another Kustomization", "shop", "{kind: Kustomization, name: db}", "", "type: github", false},
		{"an Alert names a HelmRelease of that name", "shop", "{kind: HelmRelease, name: web}", "", "type: github", false},
		{"a star matches each name", "shop", "{kind: Kustomization, name: '*'}", "", "type: gitlab", true},
		{"labels select among the names", "shop", "{kind: Kustomization, name: '*', matchLabels: {team: shop}}", "", "type: gitea", true},
		{"each label must match", "shop", "{kind: Kustomization, name: '*', matchLabels: {team: shop, tier: back}}", "", "type: gitea", false},
		{"a source is in the namespace of its Alert", "flux-system", "{kind: Kustomization, name: '*'}", "", "type: github", false},
		{"a source can name another namespace", "flux-system", "{kind: Kustomization, name: web, namespace: shop}", "", "type: azuredevops", true},
		{"Bitbucket Cloud sets a status", "shop", byName, "", "type: bitbucket", true},
		{"Bitbucket Server sets a status", "shop", byName, "", "type: bitbucketserver", true},
		{"a chat sets no status", "shop", byName, "", "type: slack", false},
		{"a workflow of GitHub is no status", "shop", byName, "", "type: githubdispatch", false},
		{"a suspended Alert sets no status", "shop", byName, "suspend: true", "type: github", false},
		{"a suspended Provider sets no status", "shop", byName, "", "type: github, suspend: true", false},
	} {
		t.Run(row.rule, func(t *testing.T) {
			t.Parallel()
			alert := object(t, "Alert", row.namespace, "providerRef: {name: checks}, eventSources: ["+row.source+"], "+row.alert)
			got := firstAnswer(t, cluster(alert, object(t, "Provider", row.namespace, row.provider)))
			if found := got == row.namespace+"/checks"; found != row.want || !found && got != "" {
				t.Errorf("the Alert is %q", got)
			}
		})
	}
}

func TestAProviderOfAnotherNamespaceDoesNotCount(t *testing.T) {
	alert := object(t, "Alert", "shop", "providerRef: {name: checks}, eventSources: [{kind: Kustomization, name: web}]")
	if got := firstAnswer(t, cluster(alert, object(t, "Provider", "flux-system", "type: github"))); got != "" {
		t.Errorf("the Alert is %q", got)
	}
}

func TestAClusterWithoutTheKindsHasNoAlert(t *testing.T) {
	client := cluster()
	client.PrependReactor("list", "*", func(a clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, apierrors.NewNotFound(a.GetResource().GroupResource(), "")
	})
	if got := firstAnswer(t, client); got != "" {
		t.Errorf("the Alert is %q", got)
	}
}
