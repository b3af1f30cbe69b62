package flux

import (
	"slices"
	"strings"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

const liveDeployment = `
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  uid: first
  resourceVersion: "1"
  generation: 4
  labels: {tier: web}
  managedFields:
  - {manager: kustomize-controller, operation: Apply, time: "2026-03-01T08:00:00Z", fieldsV1: {"f:spec": {}}}
  - {manager: operator, operation: Update, subresource: status, time: "2026-03-01T09:00:00Z", fieldsV1: {"f:status": {}}}
spec: {replicas: 1}
status: {observedGeneration: 4, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1, collisionCount: 1,
  conditions: [{type: Available, status: "True"}]}`

// fingerprintOf returns that of liveDeployment under a Kustomization with that spec. replaced has pairs of old and new text.
func fingerprintOf(t *testing.T, spec string, replaced ...string) Fingerprint {
	t.Helper()
	plan, live := DriftPlan{Kustomization: &kustomizev1.Kustomization{}}, &unstructured.Unstructured{}
	if err := yaml.UnmarshalStrict([]byte(spec), &plan.Kustomization.Spec); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal([]byte(strings.NewReplacer(replaced...).Replace(liveDeployment)), live); err != nil {
		t.Fatal(err)
	}
	return plan.Fingerprint(webDeployment, live)
}

func TestWhichWritesAreChanges(t *testing.T) {
	const (
		expression      = `{wait: true, healthCheckExprs: [{apiVersion: apps/v1, kind: Deployment, current: "true"}]}`
		otherExpression = `{wait: true, healthCheckExprs: [{apiVersion: apps/v1, kind: DaemonSet, current: "true"}]}`
	)
	status := []string{"collisionCount: 1", "collisionCount: 2", "T09", "T10"}
	generation := []string{"eneration: 4", "eneration: 6"}
	for _, row := range []struct {
		rule, spec    string
		always, write []string
		isChange      bool
	}{
		{"a new status is none", "wait: true", nil, status, false},
		{"a new status of a kind without the subresource is none", "", []string{"subresource: status,", ""}, slices.Concat(status, generation), false},
		{"a new status is one for a health expression", expression, nil, status, true},
		{"a new status is none for the expression of another kind", otherExpression, nil, status, false},
		{"a scale is one", "", nil, []string{"{replicas: 1}", "{replicas: 0}"}, true},
		{"a scale and a scale back are one", "", nil, generation, true},
		{"a removed label is one", "", nil, []string{"tier: web", ""}, true},
		{"a write of Flux is one", "", nil, []string{"T08", "T10"}, true},
		{"a new object of that name is one", "", nil, []string{"uid: first", "uid: second"}, true},
		{"each write is one if nobody writes a status", "", []string{"subresource: status,", "", `"f:status"`, `"f:spec"`}, nil, true},
	} {
		before := fingerprintOf(t, row.spec, row.always...)
		after := fingerprintOf(t, row.spec, slices.Concat(row.always, row.write, []string{`"1"`, `"2"`})...)
		if (before != after) != row.isChange {
			t.Errorf("%s: %v, then %v", row.rule, before, after)
		}
	}
}

func TestHealthCountsOnlyIfFluxChecksIt(t *testing.T) {
	for spec, counts := range map[string]bool{
		"":           false,
		"wait: true": true,
		"healthChecks: [{kind: Deployment, namespace: team, name: web}]": true,
		"healthChecks: [{kind: Deployment, namespace: team, name: db}]":  false,
	} {
		if fingerprintOf(t, spec).isUnhealthy || fingerprintOf(t, spec, "availableReplicas: 1", "availableReplicas: 0").isUnhealthy != counts {
			t.Errorf("with %q, the loss of a pod should count: %t", spec, counts)
		}
	}
}

func TestACheckReadsTheObjectsOfHealthChecksToo(t *testing.T) {
	k := &kustomizev1.Kustomization{}
	k.Spec.HealthChecks = []meta.NamespacedObjectKindReference{{APIVersion: "apps/v1", Kind: "Deployment", Namespace: "team", Name: "web"}}
	if got := (DriftPlan{Kustomization: k}).Objects(); !slices.Equal(got, []v1alpha1.InventoryObject{webDeployment}) {
		t.Errorf("it reads %v", got)
	}
}
