package release

import (
	"context"
	"slices"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// countedLists lists Kustomizations, and counts that.
type countedLists struct {
	client.Reader
	items []kustomizev1.Kustomization
	count int
}

func (l *countedLists) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	into.(*kustomizev1.KustomizationList).Items = slices.Clone(l.items)
	l.count++
	return nil
}

func TestDeletionsShareAListThatIsNotOlderThanThey(t *testing.T) {
	deleted := new(metav1.Now())
	server := &countedLists{items: []kustomizev1.Kustomization{
		{ObjectMeta: metav1.ObjectMeta{UID: "a", DeletionTimestamp: deleted}},
		{ObjectMeta: metav1.ObjectMeta{UID: "b", DeletionTimestamp: deleted}},
		{ObjectMeta: metav1.ObjectMeta{UID: "later"}},
	}}
	var shared appliers
	for i, want := range []int{1, 1, 2} {
		server.items[i].DeletionTimestamp = deleted
		all, err := shared.since(t.Context(), server, &server.items[i])
		if err != nil || len(all) != len(server.items) || server.count != want {
			t.Errorf("%s: %d Kustomizations after %d lists, want %d lists; error %v", server.items[i].UID, len(all), server.count, want, err)
		}
	}
}
