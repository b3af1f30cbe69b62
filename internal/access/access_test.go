package access

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

func TestARightForTheClusterSavesTheReviewsOfItsNamespaces(t *testing.T) {
	for _, row := range []struct {
		rule       string
		namespaces int
		deniedIn   []string // "" is the whole cluster
		lacking    []string
		reviews    int32
	}{
		{"one review answers for many namespaces", 50, nil, nil, 1},
		{"without the right for the cluster, each namespace is reviewed", 50, []string{"", "team-30", "team-7"}, []string{"team-7", "team-30"}, 51},
		{"a few namespaces are reviewed at once", 3, []string{"", "team-1"}, []string{"team-1"}, 3},
	} {
		var rights []remedy.Right
		for i := range row.namespaces {
			rights = append(rights, remedy.Right{Verb: "list", Scope: remedy.Scope{Namespace: fmt.Sprint("team-", i), Resource: "configmaps"}})
		}
		var reviews atomic.Int32
		lacking, err := denied(append(rights, slices.Repeat(rights[:1], 20)...), func(asked *authorizationv1.ResourceAttributes) (bool, error) {
			reviews.Add(1)
			return !slices.Contains(row.deniedIn, asked.Namespace), nil
		})
		var namespaces []string
		for _, right := range lacking {
			namespaces = append(namespaces, right.Namespace)
		}
		if err != nil || !slices.Equal(namespaces, row.lacking) || reviews.Load() != row.reviews {
			t.Errorf("%s: lacks %v after %d reviews, error %v", row.rule, namespaces, reviews.Load(), err)
		}
	}
}
