package survey

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// CheckReads ends each adoption whose objects gitmirror may not read, because no push would be applied while it is held.
// If the user may not ask that, the status of the policy says it.
func (r Surveyor) CheckReads(ctx context.Context, all []*policy.Adoption) error {
	var atHome []*policy.Adoption
	for _, a := range all {
		if a.App.Remote == nil {
			atHome = append(atHome, a)
		} else {
			r.checkReadsThere(ctx, a)
		}
	}
	return r.checkReadsAtHome(ctx, atHome)
}

func (r Surveyor) checkReadsAtHome(ctx context.Context, all []*policy.Adoption) error {
	var scopes []remedy.Scope
	for _, a := range all {
		for _, m := range a.Mirrored {
			if !a.Followed.Mirrors(m.Scope) { // a policy would otherwise ask the same questions in each pass
				scopes = append(scopes, m.Scope)
			}
		}
		scopes = append(scopes, r.SecretsToGrant(a)...)
	}
	reader, unreadable, err := r.Unreadable(ctx, scopes)
	if err != nil {
		return err
	}
	needs := func(a *policy.Adoption, s remedy.Scope) bool {
		return policy.HasScope(a.Mirrored, s) || slices.Contains(r.SecretsToGrant(a), s)
	}
	for _, a := range all {
		r.TolerateUnreadable(a, reader, unreadable)
		a.DropOptional(reader, unreadable)
		if cause := a.NothingMirrored(); cause != nil {
			a.Skip(cause)
		}
	}
	unreadable = slices.DeleteFunc(unreadable, func(s remedy.Scope) bool {
		return !slices.ContainsFunc(all, func(a *policy.Adoption) bool { return needs(a, s) })
	})
	grant := remedy.CannotRead(reader.User, unreadable) // one remedy for all
	for _, a := range all {
		own := slices.DeleteFunc(slices.Clone(unreadable), func(s remedy.Scope) bool { return !needs(a, s) })
		switch {
		case len(own) == 0:
		case policy.HasScope(a.Mirrored, own[0]):
			a.Lacks(remedy.CannotRead(reader.User, own).Mend("leave them out with "+r.Reader.Setting("--except", "spec.resources.except")+", or "+grant.Remedy, grant.Lines...))
		default:
			a.Lacks(remedy.CannotRead(reader.User, own).Mend("leave out --age-key, or "+grant.Remedy, grant.Lines...))
		}
	}
	return nil
}

// checkReadsThere leaves out the kinds that gitmirror may not read in another cluster, and warns with the grant.
func (r Surveyor) checkReadsThere(ctx context.Context, a *policy.Adoption) {
	there := r.ClusterOf(a)
	var scopes []remedy.Scope
	for _, m := range a.Mirrored {
		if !a.Followed.Mirrors(m.Scope) {
			scopes = append(scopes, m.Scope)
		}
	}
	var reader remedy.Reader
	if a.App.Remote.Connected() {
		reader.Grantor = remedy.ByConnect
	}
	unreadable, err := there.Unreadable(ctx, scopes)
	if err == nil && len(unreadable) > 0 {
		reader.User, err = there.Username(ctx)
	}
	switch {
	case apierrors.IsForbidden(err): // the user may not ask, and the status of the policy will say it
	case err != nil:
		a.Skip(policy.Unanswered(a.App, err))
	case len(unreadable) > 0:
		p := reader.CannotRead(unreadable)
		a.Warnings = append(a.Warnings, fmt.Sprintf("%s, so they are left out. For the cluster %s, %s: %s", p.Message, a.Cluster, p.Remedy, strings.Join(p.Lines, "")))
		for i, m := range a.Mirrored {
			a.Mirrored[i].Optional = m.Optional || slices.Contains(unreadable, m.Scope)
		}
		a.DropOptional(reader, unreadable)
		if cause := a.NothingMirrored(); cause != nil {
			a.Skip(cause)
		}
	}
}

// Unreadable returns gitmirror as a reader, and those of the scopes that it may not read. It returns none if the caller may not ask.
func (r Surveyor) Unreadable(ctx context.Context, scopes []remedy.Scope) (reader remedy.Reader, unreadable []remedy.Scope, err error) {
	reader, err = homeReader(ctx, r.Client)
	if reader.User != "" {
		unreadable, err = access.Unreadable(ctx, r.Client, reader.User, scopes)
	}
	if apierrors.IsForbidden(err) {
		err = nil
	}
	return reader, unreadable, err
}

// GitmirrorUser returns the user that has gitmirror's role, or "".
func GitmirrorUser(ctx context.Context, c client.Client) (string, error) {
	reader, err := homeReader(ctx, c)
	return reader.User, err
}

// homeReader returns gitmirror as the reader of Holdfast's own cluster. Its User is empty if no user has gitmirror's role.
func homeReader(ctx context.Context, c client.Client) (reader remedy.Reader, _ error) {
	var bindings rbacv1.ClusterRoleBindingList
	if err := c.List(ctx, &bindings); err != nil {
		return reader, fmt.Errorf("find the account of gitmirror: %w", err)
	}
	for _, b := range bindings.Items {
		switch {
		case b.RoleRef.Name == "holdfast-gitmirror" && len(b.Subjects) == 1:
			reader.User = cmp.Or(reader.User, userOf(b.Subjects[0]))
		case b.RoleRef.Name == ViewRole && b.Name == "holdfast-gitmirror-reads":
			reader.Grantor = grantorOf(tracking.Of(&b))
		}
	}
	return reader, nil
}

// userOf returns the username of a subject, or "" for a group.
func userOf(s rbacv1.Subject) string {
	switch s.Kind {
	case rbacv1.ServiceAccountKind:
		return remedy.UserOf(s.Namespace, s.Name)
	case rbacv1.UserKind:
		return s.Name
	}
	return ""
}

// grantorOf returns what changes the chart's values, by the marks on an object of the chart.
func grantorOf(m tracking.Marks) remedy.Grantor {
	switch {
	case m.Kustomization.Name != "", m.HelmRelease.Name != "", m.Application != "":
		return remedy.ByGit
	case m.Release.Name != "":
		return remedy.ByInstall
	}
	return remedy.ByKubectl
}

// RightsOfPolicy returns the rights by which to tell whether gitmirror may serve the policies of a namespace.
func RightsOfPolicy(namespace string) []remedy.Right {
	return []remedy.Right{
		{Verb: "create", Scope: remedy.Scope{Namespace: namespace, Group: v1alpha1.GroupVersion.Group, Resource: "gittargets"}},
		{Verb: "list", Scope: remedy.Scope{Group: rbacv1.GroupName, Resource: "clusterrolebindings"}},
	}
}

// GrantPolicyRights returns the command that adds namespaces to the chart's value holdPolicy.namespaces. That replaces the list, so
// there is no command if the caller cannot find out what the list has.
func GrantPolicyRights(ctx context.Context, c client.Client, namespaces ...string) []string {
	var bindings rbacv1.RoleBindingList
	if len(namespaces) == 0 || c.List(ctx, &bindings) != nil {
		return nil
	}
	var listed []string
	for _, b := range bindings.Items {
		if b.RoleRef.Kind == "ClusterRole" && b.RoleRef.Name == "holdfast-gitmirror-policy" {
			listed = append(listed, b.Namespace)
		}
	}
	return []string{"holdfast install --set 'holdPolicy.namespaces={" + strings.Join(policy.AppendMissing(listed, namespaces), ",") + "}'"}
}
