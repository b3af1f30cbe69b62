package observe

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
)

// The rows follow the Exclusions with which kustomize-controller 1.7.3 and 1.9.6 delete.
func TestWhichAnnotationKeepsFluxFromPruning(t *testing.T) {
	schemas := map[string]string{"2.7": `{"substitute":{}}`, "2.9": `{"substitute":{},"substituteStrategy":{}}`}
	k := &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: "flux-system", Name: "shop"}}
	for _, row := range []struct {
		flux, key, value string
		pruned           bool
	}{
		{"2.7", "ssa", "Ignore", true},
		{"2.7", "prune", "disabled", false},
		{"2.7", "reconcile", "disabled", false},
		{"2.9", "ssa", "Ignore", false},
		{"2.9", "ssa", "Merge", true},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, schemas[row.flux]) }))
		t.Cleanup(server.Close)
		c, err := connect(&rest.Config{Host: server.URL}, "")
		if err != nil {
			t.Fatal(err)
		}
		live := &unstructured.Unstructured{}
		live.SetLabels(ownerLabels(k))
		live.SetAnnotations(map[string]string{fluxGroup + "/" + row.key: row.value})
		if got := c.fluxMayPrune(t.Context(), k, live); got != row.pruned {
			t.Errorf("Flux %s with %s: %s prunes: %t", row.flux, row.key, row.value, got)
		}
	}
}
