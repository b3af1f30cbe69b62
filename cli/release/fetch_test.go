package release

import (
	"context"
	"testing"

	"github.com/fluxcd/pkg/apis/meta"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestAllKustomizationsOfASourceWaitForOneFetch(t *testing.T) {
	const handledAtRead = 2
	g := &sourcev1.GitRepository{ObjectMeta: metav1.ObjectMeta{Namespace: "flux", Name: "repo", UID: "repo"}}
	reads := 0
	r := reaching(t, interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
		err := c.Get(ctx, key, o)
		if reads++; reads >= handledAtRead {
			o.(*sourcev1.GitRepository).Status.LastHandledReconcileAt = o.GetAnnotations()[meta.ReconcileRequestAnnotation]
		}
		return err
	}}, g)
	r = New(r.client, nil, 0)

	r.fetchOnce(t.Context(), g, "first")
	r.fetchOnce(t.Context(), g, "second")

	if reads != handledAtRead {
		t.Errorf("it read the source %d times, want %d", reads, handledAtRead)
	}
	if now, err := r.source(t.Context(), client.ObjectKeyFromObject(g)); err != nil || now.Status.LastHandledReconcileAt != "first" {
		t.Errorf("got %+v and %v, want the first request handled", now, err)
	}
}
