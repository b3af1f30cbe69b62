package hold

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestOneKindOfHolderHasEachTrigger(t *testing.T) {
	at := func(uid string) *v1alpha1.KubeProvider {
		return &v1alpha1.KubeProvider{Spec: v1alpha1.KubeProviderSpec{KubeConfig: &v1alpha1.KubeConfig{}}, Status: v1alpha1.KubeProviderStatus{ClusterUID: uid}}
	}
	places := []Place{{Home: "hub"}, {Home: "hub", Provider: "spoke", Cluster: "s"}, {Home: "hub", Provider: "spoke"}}
	for _, row := range []struct {
		says, names string
		provider    *v1alpha1.KubeProvider
		recorded    string
		want        [3]bool // the sidecar, the holder for the spoke, and that one before it has reached the spoke
	}{
		{"its applier is here", "default", &v1alpha1.KubeProvider{}, "", [3]bool{true, false, false}},
		{"its kubeconfig points back", "spoke", at("hub"), "", [3]bool{true, false, false}},
		{"it is in the spoke", "spoke", at("s"), "", [3]bool{false, true, true}},
		{"it names another provider of the spoke", "again", at("s"), "", [3]bool{false, true, false}},
		{"it is in another spoke", "other", at("o"), "", [3]bool{false, false, false}},
		{"its cluster was never reached", "other", at(""), "", [3]bool{false, false, false}},
		{"its provider is gone, and it holds in the spoke", "spoke", nil, "s", [3]bool{false, true, true}},
		{"its provider never existed", "spoke", nil, "", [3]bool{true, false, false}},
	} {
		trigger := &v1alpha1.FluxTrigger{Status: v1alpha1.TriggerStatus{ApplierCluster: row.recorded}}
		trigger.Spec.KubeProviderRef.Name = row.names
		for i, place := range places {
			if got := place.Has(trigger, row.provider); got != row.want[i] {
				t.Errorf("%s: %+v has it: %t", row.says, place, got)
			}
		}
	}
}

func TestADeletedTriggerWaitsTenMinutesForItsClusterWhileThatHasAProvider(t *testing.T) {
	deleted, p := time.Unix(0, 0), &v1alpha1.KubeProvider{}
	if Stranded(deleted, deleted.Add(10*time.Minute-time.Second), p) || !Stranded(deleted, deleted.Add(10*time.Minute), p) || !Stranded(deleted, deleted, nil) {
		t.Error("it is let go too early or too late")
	}
}
