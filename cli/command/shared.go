package command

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

// applierHomes are the usual namespaces of Flux and Argo CD. holdfast adopt puts a GitTarget beside its applier.
var applierHomes = []string{"flux-system", "argocd", "openshift-gitops"}

// sharedTargets returns the GitTargets of a namespace that the caller may get by their names, as holdfast adopt lets editors do.
// Those are the ones in that namespace, and the ones in applierHomes that admit its CommitRequests. An empty namespace means all.
func sharedTargets(ctx context.Context, c client.Client, namespace string) ([]*v1alpha1.GitTarget, error) {
	homes := applierHomes
	if namespace != "" && !slices.Contains(homes, namespace) {
		homes = append([]string{namespace}, homes...)
	}
	var all []*v1alpha1.GitTarget
	for _, home := range homes {
		names, err := grantedNames(ctx, c, home, "gittargets")
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			target := &v1alpha1.GitTarget{}
			err := c.Get(ctx, client.ObjectKey{Namespace: home, Name: name}, target)
			if access.Gone(err) {
				continue
			}
			if err != nil {
				return nil, access.Advise("get", gitTargets, home, err)
			}
			admitted := target.Spec.AllowedCommitRequests
			if namespace == "" || namespace == home || admitted != nil && binding.Selects(*admitted, namespace, nil) {
				all = append(all, target)
			}
		}
	}
	return all, nil
}

// adviseEditor is advise for the objects that holdfast adopt lets editors read. Its RoleBinding lacks an editor who was added later.
func adviseEditor(verb, resource, namespace string, err error) error {
	advice := access.Advise(verb, resource, namespace, err)
	if !apierrors.IsForbidden(err) {
		return advice
	}
	return fmt.Errorf("%w; %s", advice, adoptAgain)
}

// adoptAgain is the remedy for an editor whom the RoleBinding of holdfast adopt lacks.
const adoptAgain = "if you became an editor after holdfast adopt, ask an administrator to run it again"

// grantedNames asks the API server which objects of one of Holdfast's resources the caller's roles name in a namespace.
func grantedNames(ctx context.Context, c client.Client, namespace, resource string) ([]string, error) {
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

// listInHub is for the user of a connected cluster who may not list in all namespaces of the hub. It lists in those of Argo CD and Flux.
func listInHub(ctx context.Context, view connect.View, into client.ObjectList) error {
	var all []runtime.Object
	mayList := false
	for _, home := range applierHomes {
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
