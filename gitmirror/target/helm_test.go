package target

import (
	"errors"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const helm = "helm-controller"

// asReleased makes a ConfigMap the object of a HelmRelease with its name.
func asReleased(live *unstructured.Unstructured) {
	live.SetLabels(map[string]string{"helm.toolkit.fluxcd.io/namespace": "shop", "helm.toolkit.fluxcd.io/name": live.GetName()})
	metadata := object.MapOf(live.Object["metadata"])
	if managed := object.MapsOf(metadata["managedFields"]); managed[0]["manager"] != helm {
		metadata["managedFields"] = []any{managed[0], map[string]any{"manager": helm, "operation": "Apply", "fieldsV1": map[string]any{"f:metadata": map[string]any{}}}}
	}
}

// traced answers the running Trace.
func (p *player) traced(how string) Traced {
	switch how {
	case "failed":
		return Traced{Err: errors.New("no answer")}
	case "elsewhere":
		return Traced{Elsewhere: true}
	}
	u := p.state.traces.running
	return Traced{Values: &writeback.Values{Release: u.release, Document: HelmRelease(u.release), Changes: u.Intent.Changes}}
}
