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

	"github.com/holdfast-gitops/holdfast/internal/remedy"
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
	lacking, err := denied(rights, func(asked *authorizationv1.ResourceAttributes) (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: user, Groups: groups, ResourceAttributes: asked}}
		err := c.Create(ctx, review)
		return review.Status.Allowed, err
	})
	if err != nil {
		return nil, fmt.Errorf("ask for the rights of %s: %w", user, err)
	}
	return lacking, nil
}

// CallerLacks asks the API server which of the rights the user of this command does not have. With an error, it returns none.
func CallerLacks(ctx context.Context, c client.Client, rights ...remedy.Right) ([]remedy.Right, error) {
	return denied(rights, func(asked *authorizationv1.ResourceAttributes) (bool, error) {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: asked}}
		err := c.Create(ctx, review)
		return review.Status.Allowed, err
	})
}

// denied reviews several rights at a time, and returns those that are not allowed.
func denied(rights []remedy.Right, allows func(*authorizationv1.ResourceAttributes) (bool, error)) (lacking []remedy.Right, _ error) {
	allowed := make([]bool, len(rights))
	var asking errgroup.Group
	asking.SetLimit(reviewsAtOnce)
	for i, r := range rights {
		resource, subresource, _ := strings.Cut(r.Resource, "/")
		asking.Go(func() (err error) {
			allowed[i], err = allows(&authorizationv1.ResourceAttributes{
				Namespace: r.Namespace, Verb: r.Verb, Group: r.Group, Resource: resource, Subresource: subresource, Name: r.Name,
			})
			return err
		})
	}
	if err := asking.Wait(); err != nil {
		return nil, err
	}
	for i, r := range rights {
		if !allowed[i] {
			lacking = append(lacking, r)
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
