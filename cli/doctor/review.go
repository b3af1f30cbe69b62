package doctor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/charts"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// reviewRights compares what gitmirror and the holders may do with the roles of this version.
func (g gatherer) reviewRights(ctx context.Context) error {
	if g.Gitmirror == nil {
		return nil
	}
	err := g.review(ctx, "gitmirror", g.Gitmirror.user(), g.Gitmirror.Namespace)
	var reviewed []string
	for _, c := range g.holding() {
		if err == nil && g.injects(c.Flavour) && !slices.Contains(reviewed, c.user()) {
			reviewed = append(reviewed, c.user())
			err = g.review(ctx, "holder", c.user(), c.Namespace)
		}
	}
	if err == nil {
		g.Unreadable, err = access.Unreadable(ctx, g.client, g.Gitmirror.user(), g.mirrored())
	}
	if err == nil {
		g.MissingReads, err = survey.FindMissingReads(ctx, g.client)
	}
	return err
}

func (g gatherer) review(ctx context.Context, program, user, namespace string) error {
	rights, err := rightsOf(program, namespace)
	if err != nil {
		return fmt.Errorf("read the roles of the %s: %w", program, err)
	}
	if i := slices.Index(rights, remedy.GetSecret("", "")); i >= 0 { // reviewNamedSecrets asks for the Secrets that gitmirror needs
		rights = slices.Delete(rights, i, i+1)
	}
	lacking, err := access.Lacking(ctx, g.client, user, rights)
	if len(lacking) > 0 {
		g.Lacking = append(g.Lacking, Lacking{Program: program, User: user, Rights: lacking})
	}
	return err
}

// rightsOf returns what the roles of a program allow, if it runs in namespace.
func rightsOf(program, namespace string) (rights []remedy.Right, _ error) {
	text, err := charts.Roles.ReadFile("holdfast/files/rbac/" + program + ".yaml")
	if err != nil {
		return nil, err
	}
	for documents := yaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
		var role rbacv1.Role // a ClusterRole has the same rules
		if err := documents.Decode(&role); errors.Is(err, io.EOF) {
			return rights, nil
		} else if err != nil {
			return nil, err
		}
		in := ""
		if role.Kind == "Role" {
			in = namespace
		}
		for _, rule := range role.Rules {
			names := rule.ResourceNames
			if len(names) == 0 {
				names = []string{""}
			}
			for _, scope := range scopesOf(in, rule.APIGroups, rule.Resources) {
				for _, verb := range rule.Verbs {
					for _, name := range names {
						rights = append(rights, remedy.Right{Scope: scope, Verb: verb, Name: name})
					}
				}
			}
		}
	}
}

func scopesOf(namespace string, groups, resources []string) (scopes []remedy.Scope) {
	for _, group := range groups {
		for _, resource := range resources {
			scopes = append(scopes, remedy.Scope{Namespace: namespace, Group: group, Resource: resource})
		}
	}
	return scopes
}

// mirrored returns the resources of this cluster that WatchRules name.
func (g gatherer) mirrored() (scopes []remedy.Scope) {
	for _, rule := range g.Rules {
		if !slices.ContainsFunc(g.Targets, func(t v1alpha1.GitTarget) bool {
			return t.Namespace == rule.Namespace && t.Name == rule.Spec.GitTargetRef.Name && inHomeCluster(t)
		}) {
			continue
		}
		for _, r := range rule.Spec.Rules {
			scopes = append(scopes, scopesOf(strings.TrimPrefix(binding.SourceNamespace(&rule), "*"), r.APIGroups, r.Resources)...)
		}
	}
	mapper := access.Remembering(g.client.RESTMapper())
	// Only one of the groups of a rule must have a resource.
	return slices.DeleteFunc(scopes, func(s remedy.Scope) bool {
		found, _ := mapper.ResourcesFor(schema.GroupVersionResource{Group: s.Group, Resource: s.Resource})
		return !slices.ContainsFunc(found, func(r schema.GroupVersionResource) bool { return r.Group == s.Group })
	})
}
