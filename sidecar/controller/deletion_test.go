package controller

import (
	"context"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// listing is a client that lists these Kustomizations.
type listing struct {
	client.Client
	items []kustomizev1.Kustomization
}

func (l listing) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	into.(*kustomizev1.KustomizationList).Items = l.items
	return nil
}

func TestADeletionListsFromTheCacheOnceThatHasIt(t *testing.T) {
	before := kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Name: "old", UID: "old-uid"}}
	deleted := before
	deleted.DeletionTimestamp = new(metav1.Now())
	namesake := deleted
	namesake.UID = "other-uid"
	live := listing{items: []kustomizev1.Kustomization{deleted, {ObjectMeta: metav1.ObjectMeta{Name: "renamed"}}}}
	for _, row := range []struct {
		rule    string
		cached  kustomizev1.Kustomization
		isAsked bool // the API server
	}{
		{"the cache has the deletion", deleted, false},
		{"the cache is older, and may lack the successor", before, true},
		{"the cache has an earlier one of that name", namesake, true},
	} {
		r := &Reconciler{Client: listing{items: []kustomizev1.Kustomization{row.cached}}, Live: live}
		all, err := appliersSince(t.Context(), r, &deleted)
		if isAsked := len(all) == len(live.items); err != nil || isAsked != row.isAsked {
			t.Errorf("%s: the API server is asked: %t, error %v", row.rule, isAsked, err)
		}
	}
}
