package mirror

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestGitmirrorLeavesSharedFieldsToHelmOnlyIfTheHolderDoesNot(t *testing.T) {
	live := configMapOf("kubectl", "web", "1", "1")
	live.SetLabels(map[string]string{"helm.toolkit.fluxcd.io/name": "web", "helm.toolkit.fluxcd.io/namespace": "shop"})
	value := metav1.NewFieldsV1(`{"f:data":{"f:value":{}}}`)
	live.SetManagedFields([]metav1.ManagedFieldsEntry{
		{Manager: "helm-controller", Operation: metav1.ManagedFieldsOperationApply, APIVersion: "v1", FieldsV1: value},
		{Manager: "kubectl", Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: "v1", FieldsV1: value},
	})
	for setting, want := range map[v1alpha1.OnTakeBack]int{v1alpha1.OnTakeBackReport: 1, v1alpha1.OnTakeBackRemove: 0} {
		t.Run(string(setting), func(t *testing.T) {
			s := begin(t)
			target := s.target()
			target.Helm.WriteValues = true
			target.OnTakeBack = setting
			s.set(target)
			s.mirror.running(apps).handOver(configMaps, live.DeepCopy())
			patches := 0
			for _, action := range s.client.Actions() {
				if action.GetVerb() == "patch" {
					patches++
				}
			}
			if patches != want {
				t.Errorf("%d patches, want %d", patches, want)
			}
		})
	}
}
