// Package access connects the commands to the API server, words the rights that their user lacks, and asks what the
// programs of Holdfast may do. It changes nothing.
package access

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	authorizationv1 "k8s.io/api/authorization/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/cli/remedy"
)

// reviewsAtOnce limits the requests to the API server.
const reviewsAtOnce = 16

// Lacking asks the API server which of the rights a user does not have.
func Lacking(ctx context.Context, c client.Client, user string, rights []remedy.Right) ([]remedy.Right, error) {
	groups := []string{"system:authenticated"}
	if rest, isAccount := strings.CutPrefix(user, "system:serviceaccount:"); isAccount {
		namespace, _, _ := strings.Cut(rest, ":")
		groups = append(groups, "system:serviceaccounts", "system:serviceaccounts:"+namespace)
	}
	reviews := make([]authorizationv1.SubjectAccessReview, len(rights))
	var asking errgroup.Group
	asking.SetLimit(reviewsAtOnce)
	for i, r := range rights {
		resource, subresource, _ := strings.Cut(r.Resource, "/")
		reviews[i].Spec = authorizationv1.SubjectAccessReviewSpec{User: user, Groups: groups, ResourceAttributes: &authorizationv1.ResourceAttributes{
			Namespace: r.Namespace, Verb: r.Verb, Group: r.Group, Resource: resource, Subresource: subresource, Name: r.Name,
		}}
		asking.Go(func() error { return c.Create(ctx, &reviews[i]) })
	}
	if err := asking.Wait(); err != nil {
		return nil, fmt.Errorf("ask for the rights of %s: %w", user, err)
	}
	var lacking []remedy.Right
	for i, review := range reviews {
		if !review.Status.Allowed {
			lacking = append(lacking, rights[i])
		}
	}
	return lacking, nil
}

// Unreadable returns the scopes that a user may not list and watch.
func Unreadable(ctx context.Context, c client.Client, user string, scopes []remedy.Scope) ([]remedy.Scope, error) {
	var rights []remedy.Right
	for _, s := range scopes {
		if list := (remedy.Right{Scope: s, Verb: "list"}); !slices.Contains(rights, list) {
			rights = append(rights, list, remedy.Right{Scope: s, Verb: "watch"})
		}
	}
	lacking, err := Lacking(ctx, c, user, rights)
	var unreadable []remedy.Scope
	for _, r := range lacking {
		unreadable = append(unreadable, r.Scope)
	}
	return slices.Compact(unreadable), err
}
