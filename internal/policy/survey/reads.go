package survey

import (
	"context"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// ViewRole is the ClusterRole with which gitmirror reads, unless an administrator has chosen another.
const ViewRole = "view"

// Reads describes a cluster that gitmirror reads, or will read, with ViewRole.
type Reads struct {
	Hub      client.Client          // has the apps and the HoldPolicies
	Cluster  client.Client          // has the objects of the apps; it is Hub for Holdfast's own cluster
	Provider *v1alpha1.KubeProvider // of Cluster; nil for Holdfast's own cluster
	User     string                 // of gitmirror in Cluster
}

// Missing returns the scopes that would be mirrored for the apps of the cluster, and that neither ViewRole nor another role of the
// user can read. Example: certificates.cert-manager.io in shop. It works before Holdfast is installed.
func (r Reads) Missing(ctx context.Context) ([]remedy.Scope, error) {
	applied, err := r.Applied(ctx)
	if err != nil {
		return nil, err
	}
	var policies v1alpha1.HoldPolicyList
	if err := r.Hub.List(ctx, &policies); err != nil && !access.Gone(err) {
		return nil, access.Advise("list", "holdpolicies.holdfast.dev", "", err)
	}
	var view rbacv1.ClusterRole
	if err := client.IgnoreNotFound(r.Cluster.Get(ctx, client.ObjectKey{Name: ViewRole}, &view)); err != nil {
		return nil, access.Advise("get", "clusterroles", "", err)
	}
	var beyondView []remedy.Scope
	for _, s := range policy.ScopesToRead(applied, policies.Items, access.Remembering(r.Cluster.RESTMapper())) {
		mayList := policy.AllowsAny(view.Rules, remedy.Right{Scope: s, Verb: "list"})
		mayWatch := policy.AllowsAny(view.Rules, remedy.Right{Scope: s, Verb: "watch"})
		if !mayList || !mayWatch {
			beyondView = append(beyondView, s)
		}
	}
	return access.Unreadable(ctx, r.Cluster, r.User, beyondView)
}

// Applied returns the kinds that the apps have in the cluster.
func (r Reads) Applied(ctx context.Context) (applied []app.AppliedKind, _ error) {
	apps, _, err := FindAll(ctx, InvalidAsMissing{Client: r.Hub}, "")
	for _, a := range apps {
		if r.hasObjectsOf(a) {
			applied = append(applied, slices.Concat(a.Applied, a.Released)...)
		}
	}
	return applied, err
}

// hasObjectsOf reports whether an app applies its objects to the cluster.
func (r Reads) hasObjectsOf(a app.Applier) bool {
	if r.Provider == nil {
		return !a.OtherCluster
	}
	return a.OtherCluster && a.Destination.LeadsTo(r.Provider)
}

// FindMissingReads returns what the apps have in Holdfast's own cluster, and gitmirror may not read. It finds no scope if the caller
// may not ask, or if an administrator has chosen what gitmirror reads.
func FindMissingReads(ctx context.Context, c client.Client) (missing remedy.MissingReads, err error) {
	missing.Reader, err = homeReader(ctx, c)
	if err == nil && missing.Reader.Grantor != remedy.ByKubectl {
		missing.Scopes, err = Reads{Hub: c, Cluster: c, User: missing.Reader.User}.Missing(ctx)
	}
	if apierrors.IsForbidden(err) {
		return remedy.MissingReads{}, nil
	}
	return missing, err
}
