package remedy

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestAnUpgradeNamesTheChartThatIsInstalled(t *testing.T) {
	for annotation, want := range map[string]string{
		"oci://registry.example:5000/shop/charts/holdfast:0.2.0": "helm upgrade hf oci://registry.example:5000/shop/charts/holdfast --version 0.2.0 --namespace ops ",
		"oci://registry.example/$(id):0.2.0":                     "helm upgrade hf 'oci://registry.example/$(id)' --version 0.2.0 --namespace ops ",
		"--post-renderer=sh:1":                                   "holdfast install --yes --keep-version",
		"":                                                       "holdfast install --yes --keep-version",
	} {
		o := &metav1.ObjectMeta{Annotations: map[string]string{
			"meta.helm.sh/release-name": "hf", "meta.helm.sh/release-namespace": "ops", "holdfast.dev/chart": annotation,
		}}
		if got := ReleaseOf(o).Upgrade(); !strings.HasPrefix(got, want) {
			t.Errorf("%q gives %s", annotation, got)
		}
	}
}
