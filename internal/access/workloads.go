package access

import (
	"context"
	"errors"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// Workloads returns the Deployments and then the StatefulSets. If one kind cannot be listed, it returns the other with the error.
func Workloads(ctx context.Context, c client.Reader, options ...client.ListOption) ([]remedy.Workload, error) {
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	err := errors.Join(c.List(ctx, &deployments, options...), c.List(ctx, &sets, options...))
	var all []remedy.Workload
	for _, d := range deployments.Items {
		all = append(all, remedy.Workload{
			ObjectMeta: d.ObjectMeta, Kind: "deployment", Selector: d.Spec.Selector, Template: d.Spec.Template,
			Replicas: ptr.Deref(d.Spec.Replicas, 1), Ready: d.Status.ReadyReplicas,
		})
	}
	for _, s := range sets.Items {
		all = append(all, remedy.Workload{
			ObjectMeta: s.ObjectMeta, Kind: "statefulset", Selector: s.Spec.Selector, Template: s.Spec.Template,
			Replicas: ptr.Deref(s.Spec.Replicas, 1), Ready: s.Status.ReadyReplicas,
		})
	}
	return all, err
}

// Gitmirrors returns the chart's workloads of gitmirror that the user may list. An install has two only while its number of
// replicas changes.
func Gitmirrors(ctx context.Context, c client.Reader) []remedy.Workload {
	all, _ := Workloads(ctx, c, client.MatchingLabels{"app.kubernetes.io/name": "holdfast"}) // the callers work without that right
	return slices.DeleteFunc(all, func(w remedy.Workload) bool { return w.Name != "holdfast-gitmirror" })
}
