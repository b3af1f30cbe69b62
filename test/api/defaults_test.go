package api

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// sameNumbers compares a float64, which is how read returns each number, with an int64 of the API server.
var sameNumbers = cmp.FilterValues(func(a, b any) bool {
	return isA[float64](a) && isA[int64](b) || isA[int64](a) && isA[float64](b)
}, cmp.Comparer(func(a, b any) bool { return fmt.Sprint(a) == fmt.Sprint(b) }))

func isA[T any](value any) bool {
	_, ok := value.(T)
	return ok
}

func TestWhatIsLeftOutIsFilledIn(t *testing.T) {
	for _, row := range []struct {
		says  string
		kind  string
		said  string
		there string
	}{
		{"a KubeProvider grants nothing", "KubeProvider", `{inCluster: true}`, `{inCluster: true}`},
		{"nor does one that begins to", "KubeProvider", `{inCluster: true, allowCrossNamespace: {}}`, `{inCluster: true, allowCrossNamespace: {appliers: false, sources: false}}`},
		{"an empty list of selectors stays empty", "KubeProvider", `{inCluster: true, accessFrom: {namespaceSelectors: []}}`, `{inCluster: true, accessFrom: {namespaceSelectors: []}}`},
		{"a GitProvider admits main, and Holdfast commits", "GitProvider", `{url: "https://g/a"}`,
			`{url: "https://g/a", allowedBranches: [main], commit: {committer: {name: Holdfast, email: holdfast@holdfast.invalid}}}`},
		{"also where commit is empty", "GitProvider", `{url: "https://g/a", allowedBranches: [x], commit: {}}`,
			`{url: "https://g/a", allowedBranches: [x], commit: {committer: {name: Holdfast, email: holdfast@holdfast.invalid}}}`},
		{"a GitTarget mirrors this cluster into the root, 5s after the last and 30s after the first edit", "GitTarget", `{gitProviderRef: {name: g}, branch: main}`,
			`{gitProviderRef: {name: g}, kubeProviderRef: {name: default}, branch: main, path: ".", commit: {idleTimeout: 5s, maxDuration: 30s}, deletions: Mirror, onRefusal: Report}`},
		{"each of the two alone", "GitTarget", `{gitProviderRef: {name: g}, kubeProviderRef: {}, branch: main, commit: {idleTimeout: 0s}}`,
			`{gitProviderRef: {name: g}, kubeProviderRef: {name: default}, branch: main, path: ".", commit: {idleTimeout: 0s, maxDuration: 30s}, deletions: Mirror, onRefusal: Report}`},
		{"a WatchRule is as it is written", "WatchRule", `{gitTargetRef: {name: g}, rules: [{apiGroups: [""], resources: [pods]}]}`,
			`{gitTargetRef: {name: g}, rules: [{apiGroups: [""], resources: [pods]}]}`},
		{"a FluxTrigger holds locally, has a deadline, corrects drift, and skips a push that does not touch it", "FluxTrigger", `{kustomizationRef: {namespace: ns, name: k}}`,
			`{kubeProviderRef: {name: default}, kustomizationRef: {namespace: ns, name: k}, quietPeriod: 30s, maxWait: 5m, onDelete: Resume, selfManaged: Refuse,
                pushDelay: 1s, deadline: 2m, driftCorrection: Enabled, historyLimit: 5, hold: Local}`},
		{"an ArgoCDTrigger holds locally, has a deadline, and corrects drift", "ArgoCDTrigger", `{applicationRef: {namespace: ns, name: a}}`,
			`{kubeProviderRef: {name: default}, applicationRef: {namespace: ns, name: a}, quietPeriod: 30s, maxWait: 5m, selfManaged: Refuse,
                pushDelay: 1s, deadline: 2m, driftCorrection: Enabled, historyLimit: 5, hold: Local}`},
		{"no default replaces a choice in a FluxTrigger", "FluxTrigger",
			`{kustomizationRef: {namespace: ns, name: k}, pushDelay: 0s, deadline: 1h, driftCorrection: Disabled, historyLimit: 20, hold: Stored, onPush: Run}`,
			`{kubeProviderRef: {name: default}, kustomizationRef: {namespace: ns, name: k}, quietPeriod: 30s, maxWait: 5m, onDelete: Resume, selfManaged: Refuse,
                pushDelay: 0s, deadline: 1h, driftCorrection: Disabled, historyLimit: 20, hold: Stored, onPush: Run}`},
		{"no default replaces a choice in an ArgoCDTrigger", "ArgoCDTrigger",
			`{applicationRef: {namespace: ns, name: a}, pushDelay: 0s, deadline: 1h, driftCorrection: Disabled, historyLimit: 20, hold: Stored}`,
			`{kubeProviderRef: {name: default}, applicationRef: {namespace: ns, name: a}, quietPeriod: 30s, maxWait: 5m, selfManaged: Refuse,
                pushDelay: 0s, deadline: 1h, driftCorrection: Disabled, historyLimit: 20, hold: Stored}`},
	} {
		t.Run(row.says, func(t *testing.T) {
			o := read(t, row.kind, "defaulted", "spec: "+row.said)
			if err := admin.Create(t.Context(), o, client.DryRunAll); err != nil {
				t.Fatal(err)
			}
			want := read(t, row.kind, "", "spec: "+row.there)
			if diff := cmp.Diff(want.Object["spec"], o.Object["spec"], sameNumbers); diff != "" {
				t.Errorf("the spec is (-want +got)\n%s", diff)
			}
		})
	}
}

// A Go program that leaves a field out must not send its zero value, which would be refused or kept in place of the default.
func TestAGoClientGetsTheSameDefaults(t *testing.T) {
	in := metav1.ObjectMeta{Namespace: "team-a", Name: "defaulted"}
	for kind, row := range map[string]struct {
		object client.Object
		there  string
	}{
		"KubeProvider": {&v1alpha1.KubeProvider{ObjectMeta: metav1.ObjectMeta{Name: "defaulted"}, Spec: v1alpha1.KubeProviderSpec{InCluster: true}}, `{inCluster: true}`},
		"GitProvider": {&v1alpha1.GitProvider{ObjectMeta: in, Spec: v1alpha1.GitProviderSpec{URL: "https://g/a"}},
			`{url: "https://g/a", allowedBranches: [main], commit: {committer: {name: Holdfast, email: holdfast@holdfast.invalid}}}`},
		"GitTarget": {&v1alpha1.GitTarget{ObjectMeta: in, Spec: v1alpha1.GitTargetSpec{GitProviderRef: v1alpha1.LocalReference{Name: "g"}, Branch: "main"}},
			`{gitProviderRef: {name: g}, kubeProviderRef: {name: default}, branch: main, path: ".", commit: {idleTimeout: 5s, maxDuration: 30s}, deletions: Mirror, onRefusal: Report}`},
		"FluxTrigger": {&v1alpha1.FluxTrigger{ObjectMeta: in, Spec: v1alpha1.FluxTriggerSpec{KustomizationRef: v1alpha1.NamespacedReference{Namespace: "ns", Name: "k"}}},
			`{kubeProviderRef: {name: default}, kustomizationRef: {namespace: ns, name: k}, quietPeriod: 30s, maxWait: 5m0s, onDelete: Resume, selfManaged: Refuse,
                pushDelay: 1s, deadline: 2m0s, driftCorrection: Enabled, historyLimit: 5, hold: Local}`},
	} {
		t.Run(kind, func(t *testing.T) {
			if err := admin.Create(t.Context(), row.object, client.DryRunAll); err != nil {
				t.Fatal(err)
			}
			got, err := runtime.DefaultUnstructuredConverter.ToUnstructured(row.object)
			if err != nil {
				t.Fatal(err)
			}
			want := read(t, kind, "", "spec: "+row.there)
			if diff := cmp.Diff(want.Object["spec"], got["spec"], sameNumbers); diff != "" {
				t.Errorf("the spec is (-want +got)\n%s", diff)
			}
		})
	}
}

// Users have these settings in Git, from where Flux or Argo CD applies them again and again.
func TestASettingWithoutEffectIsStillAccepted(t *testing.T) {
	const (
		flux   = "kustomizationRef: {namespace: ns, name: k}"
		argoCD = "applicationRef: {namespace: ns, name: a}"
	)
	for _, row := range []struct{ kind, required, field, value string }{
		{"FluxTrigger", flux, "onEdit", "Run"},
		{"FluxTrigger", flux, "onTakeBack", "Report"},
		{"FluxTrigger", flux, "pendingEdits", "SpareObject"},
		{"FluxTrigger", flux, "firstPush", "Delayed"},
		{"FluxTrigger", flux, "onSuspend", "Ignore"},
		{"ArgoCDTrigger", argoCD, "onEdit", "Run"},
		{"ArgoCDTrigger", argoCD, "onTakeBack", "Report"},
		{"ArgoCDTrigger", argoCD, "pendingEdits", "SpareObject"},
		{"ArgoCDTrigger", argoCD, "firstPush", "Delayed"},
		{"ArgoCDTrigger", argoCD, "automatedSync", "Refuse"},
	} {
		t.Run(row.kind+"/"+row.field, func(t *testing.T) {
			spec := fmt.Sprintf("spec: {%s, %s: %s}", row.required, row.field, row.value)
			o := read(t, row.kind, "old-"+strings.ToLower(row.field), spec)
			if err := admin.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(o), client.FieldOwner("git")); err != nil {
				t.Fatalf("apply: %v", err)
			}
			t.Cleanup(func() {
				if err := admin.Delete(context.Background(), o); err != nil {
					t.Error(err)
				}
			})
			place(o.Object, "spec.quietPeriod", "10s")
			if err := admin.Update(t.Context(), o); err != nil {
				t.Fatalf("update: %v", err)
			}
			if got, _, _ := unstructured.NestedString(o.Object, "spec", row.field); got != row.value || o.GetGeneration() != 2 {
				t.Errorf("generation %d has the value %q, want 2 and %q", o.GetGeneration(), got, row.value)
			}
		})
	}
}
