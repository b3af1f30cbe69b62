package lookup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/connect"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// SharedTargets returns the GitTargets of a namespace that the caller may get by their names, as holdfast adopt lets editors do.
// Those are the ones in that namespace, and the ones in ApplierHomes that admit its CommitRequests. An empty namespace means all.
func SharedTargets(ctx context.Context, c client.Client, namespace string) ([]*v1alpha1.GitTarget, error) {
	homes := connect.ApplierHomes
	if namespace != "" && !slices.Contains(homes, namespace) {
		homes = append([]string{namespace}, homes...)
	}
	var all []*v1alpha1.GitTarget
	for _, home := range homes {
		names, err := GrantedNames(ctx, c, home, "gittargets")
		if err != nil {
			return nil, err
		}
		targets, err := getEach(ctx, c, home, names, &v1alpha1.GitTarget{})
		if err != nil {
			return nil, access.Advise("get", GitTargetResource, home, err)
		}
		for _, target := range targets {
			admitted := target.Spec.AllowedCommitRequests
			if namespace == "" || namespace == home || admitted != nil && binding.Selects(*admitted, namespace, nil) {
				all = append(all, target)
			}
		}
	}
	return all, nil
}

// AdviseEditor is advise for the objects that holdfast adopt lets editors read. Its RoleBinding lacks an editor who was added later.
func AdviseEditor(verb, resource, namespace string, err error) error {
	advice := access.Advise(verb, resource, namespace, err)
	if !apierrors.IsForbidden(err) {
		return advice
	}
	return fmt.Errorf("%w; %s", advice, AdoptAgain)
}

// AdoptAgain is the remedy for an editor whom the RoleBinding of holdfast adopt lacks.
const AdoptAgain = "if you became an editor after holdfast adopt, ask an administrator to run it again"

// GrantedNames asks the API server which objects of one of Holdfast's resources the caller's roles name in a namespace.
func GrantedNames(ctx context.Context, c client.Client, namespace, resource string) ([]string, error) {
	review := &authorizationv1.SelfSubjectRulesReview{Spec: authorizationv1.SelfSubjectRulesReviewSpec{Namespace: namespace}}
	if err := c.Create(ctx, review); err != nil {
		return nil, fmt.Errorf("ask for your rights in %s: %w", namespace, err)
	}
	var names []string
	for _, rule := range review.Status.ResourceRules {
		if slices.Contains(rule.APIGroups, v1alpha1.GroupVersion.Group) && slices.Contains(rule.Resources, resource) && slices.Contains(rule.Verbs, "get") {
			names = append(names, rule.ResourceNames...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

var errNoRightInHub = errors.New("you may not list the GitTargets in Holdfast's cluster. An administrator can give you a Role " +
	"in the namespace of Argo CD or Flux, to get and list gittargets, watchrules, fluxtriggers and argocdtriggers. " +
	"Without it, undo and save need the name of the GitTarget, and --from")

// ListInHub is for the user of a connected cluster who may not list in all namespaces of the hub. It lists in those of Argo CD and Flux.
func ListInHub(ctx context.Context, view connect.View, into client.ObjectList) error {
	var all []runtime.Object
	mayList := false
	for _, home := range connect.ApplierHomes {
		found := into.DeepCopyObject().(client.ObjectList)
		switch err := view.List(ctx, found, client.InNamespace(home)); {
		case apierrors.IsForbidden(err):
			continue
		case err != nil:
			return err
		}
		items, err := meta.ExtractList(found)
		if err != nil {
			return err
		}
		all, mayList = append(all, items...), true
	}
	if !mayList {
		return errNoRightInHub
	}
	return meta.SetList(into, all)
}

// RulesIn returns the WatchRules of a namespace that the caller may list, or get by name.
func RulesIn(ctx context.Context, c client.Client, namespace string) ([]v1alpha1.WatchRule, error) {
	var all v1alpha1.WatchRuleList
	if err := c.List(ctx, &all, client.InNamespace(namespace)); !apierrors.IsForbidden(err) {
		return all.Items, err
	}
	names, err := GrantedNames(ctx, c, namespace, "watchrules")
	if err != nil {
		return nil, err
	}
	found, err := getEach(ctx, c, namespace, names, &v1alpha1.WatchRule{})
	var rules []v1alpha1.WatchRule
	for _, rule := range found {
		rules = append(rules, *rule)
	}
	return rules, err
}

// getEach returns the objects of a namespace that have these names, and leaves out those that do not exist. empty gives their kind.
func getEach[T client.Object](ctx context.Context, c client.Client, namespace string, names []string, empty T) ([]T, error) {
	found, err := access.InParallel(names, func(name string) ([]T, error) {
		o := empty.DeepCopyObject().(T)
		err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o)
		if access.Gone(err) {
			return nil, nil
		}
		return []T{o}, err
	})
	if err != nil {
		return nil, err
	}
	return slices.Concat(found...), nil
}
