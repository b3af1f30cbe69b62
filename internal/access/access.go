// Package access connects the commands to the API server, words the rights that their user lacks, and asks what the
// programs of Holdfast may do. It changes nothing.
package access

import (
	"context"
	"fmt"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// manyNamespaces is the number of namespaces from which a right is first reviewed for the whole cluster.
const manyNamespaces = 10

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

// reviewer asks the API server whether a user has a right.
type reviewer func(*authorizationv1.ResourceAttributes) (bool, error)

// denied returns the rights that are not allowed. A right for the whole cluster includes each namespace, and so saves their reviews.
func denied(rights []remedy.Right, allows reviewer) ([]remedy.Right, error) {
	everywhere := func(r remedy.Right) remedy.Right {
		r.Namespace = ""
		return r
	}
	var common []remedy.Right
	namespaces := map[remedy.Right]int{}
	for r := range sets.New(rights...) {
		if namespaces[everywhere(r)]++; namespaces[everywhere(r)] == manyNamespaces {
			common = append(common, everywhere(r))
		}
	}
	inCluster, err := allows.granted(common)
	if err != nil {
		return nil, err
	}
	open := slices.DeleteFunc(slices.Clone(rights), func(r remedy.Right) bool { return inCluster[everywhere(r)] })
	granted, err := allows.granted(sets.New(open...).UnsortedList())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(open, func(r remedy.Right) bool { return granted[r] }), nil
}

// granted reports for each right whether it is allowed.
func (allows reviewer) granted(rights []remedy.Right) (map[remedy.Right]bool, error) {
	answers, err := InParallel(rights, func(r remedy.Right) (bool, error) {
		resource, subresource, _ := strings.Cut(r.Resource, "/")
		return allows(&authorizationv1.ResourceAttributes{
			Namespace: r.Namespace, Verb: r.Verb, Group: r.Group, Resource: resource, Subresource: subresource, Name: r.Name,
		})
	})
	granted := map[remedy.Right]bool{}
	for i, r := range rights {
		granted[r] = answers[i]
	}
	return granted, err
}

// Unreadable returns the scopes that a user may not list and watch.
func Unreadable(ctx context.Context, c client.Client, user string, scopes []remedy.Scope) ([]remedy.Scope, error) {
	var rights []remedy.Right
	seen := map[remedy.Scope]bool{}
	for _, s := range scopes {
		if !seen[s] {
			seen[s] = true
			rights = append(rights, remedy.Right{Scope: s, Verb: "list"}, remedy.Right{Scope: s, Verb: "watch"})
		}
	}
	lacking, err := Lacking(ctx, c, user, rights)
	var unreadable []remedy.Scope
	for _, r := range lacking {
		unreadable = append(unreadable, r.Scope)
	}
	return slices.Compact(unreadable), err
}
