package holdpolicy

import (
	"slices"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestOnlySomeChangesOfOtherKindsNeedANewPlan(t *testing.T) {
	release := func(rest string) *unstructured.Unstructured {
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("{kind: HelmRelease, metadata: {name: web, namespace: shop}, "+rest+"}"), o); err != nil {
			t.Fatal(err)
		}
		return trimRelease(o)
	}
	metadata := func(version string, generation int64) *metav1.PartialObjectMetadata {
		return &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{ResourceVersion: version, Generation: generation}}
	}
	const inventory = "inventory: {entries: [{id: shop_web__Service}]}"
	installed := release("status: {" + inventory + "}")
	for _, row := range []struct {
		rule      string
		old, next any
		want      bool
	}{
		{"a HelmRelease that has installed its objects does", release("spec: {}"), installed, true},
		{"another target namespace does", release("spec: {}"), release("spec: {targetNamespace: other}"), true},
		{"the interval of a HelmRelease does not", installed, release("status: {conditions: [{type: Reconciling}], " + inventory + "}"), false},
		{"each change of a role does", metadata("1", 0), metadata("2", 0), true},
		{"the spec of an ApplicationSet does", metadata("1", 1), metadata("2", 2), true},
		{"the status of an ApplicationSet does not", metadata("1", 1), metadata("2", 1), false},
	} {
		if got := changesPlan(row.old, row.next); got != row.want {
			t.Errorf("%s: %t", row.rule, got)
		}
	}
}

func TestAPolicyLooksAgainOnlyForWhatNoWatchReports(t *testing.T) {
	for reason, want := range map[v1alpha1.Reason]bool{
		"":                               false,
		v1alpha1.ReasonCannotBeHeld:      false,
		v1alpha1.ReasonProjectNotAllowed: false,
		v1alpha1.ReasonSharedFolder:      true,
	} {
		if got := awaitsUnwatched(&v1alpha1.HoldPolicyStatus{Appliers: []v1alpha1.PolicyApplier{{Reason: reason}}}); got != want {
			t.Errorf("an app with the reason %q: %t", reason, got)
		}
	}
	if !awaitsUnwatched(&v1alpha1.HoldPolicyStatus{Appliers: []v1alpha1.PolicyApplier{{Message: "gitmirror may not read queues"}}}) {
		t.Error("a policy with a warning does not look again, although no watch reports a new right in another cluster")
	}
	if !awaitsUnwatched(&v1alpha1.HoldPolicyStatus{}) {
		t.Error("a policy without apps does not look again, although Flux may not be installed yet")
	}
}

func TestAKustomizationWithANewSourceWakesEachPolicy(t *testing.T) {
	reading := func(source string) *kustomizev1.Kustomization {
		k := &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
		k.Spec.SourceRef.Name = source
		return k
	}
	for _, row := range []struct {
		rule string
		old  any
		want []string
	}{
		{"it is new", nil, []string{metav1.NamespaceAll}},
		{"it has read another source", reading("other"), []string{metav1.NamespaceAll}},
		{"something else has changed", reading("own"), []string{"shop"}},
	} {
		if got := namespacesToWake(row.old, reading("own"), metav1.NamespaceAll); !slices.Equal(got, row.want) {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}
