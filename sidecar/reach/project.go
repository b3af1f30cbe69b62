package reach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
)

// project has what limits the syncs of an Application. Argo CD enforces that itself, so the API server would not stop the holder.
type project struct {
	metav1.ObjectMeta `json:"metadata"`
	Spec              projectSpec `json:"spec"`

	Settings map[string]string `json:"-"` // the data of argocd-cm
}

type projectSpec struct {
	SourceNamespaces   []string             `json:"sourceNamespaces"`
	Destinations       []argocd.Destination `json:"destinations"`
	OnlyScopedClusters bool                 `json:"permitOnlyProjectScopedClusters"`
	Accounts           []destinationAccount `json:"destinationServiceAccounts"`

	ClusterAllowed    []resourcePattern `json:"clusterResourceWhitelist"`
	ClusterDenied     []resourcePattern `json:"clusterResourceBlacklist"`
	NamespacedAllowed []resourcePattern `json:"namespaceResourceWhitelist"` // nil: all
	NamespacedDenied  []resourcePattern `json:"namespaceResourceBlacklist"`
}

type destinationAccount struct {
	Server    string `json:"server"`
	Namespace string `json:"namespace"`
	Account   string `json:"defaultServiceAccount"` // NAME or NAMESPACE:NAME
}

type resourcePattern struct {
	Group string `json:"group"`
	Kind  string `json:"kind"`
	Name  string `json:"name"`
}

// readProject returns the project of a, with the rules of the global projects that select it.
func readProject(ctx context.Context, c client.Client, home string, a *argocd.Application) (*project, error) {
	p, err := readOneProject(ctx, c, home, cmp.Or(a.Spec.Project, "default"))
	if err != nil {
		return nil, err
	}
	var settings corev1.ConfigMap
	if err := client.IgnoreNotFound(c.Get(ctx, client.ObjectKey{Namespace: home, Name: "argocd-cm"}, &settings)); err != nil {
		return nil, fmt.Errorf("read the settings of Argo CD: %w", err)
	}
	p.Settings = settings.Data
	var globals []struct {
		Name     string               `json:"projectName"`
		Selector metav1.LabelSelector `json:"labelSelector"`
	}
	if err := yaml.Unmarshal([]byte(p.Settings["globalProjects"]), &globals); err != nil {
		return nil, refused("globalProjects of argocd-cm cannot be read")
	}
	for _, g := range globals {
		selector, err := metav1.LabelSelectorAsSelector(&g.Selector)
		if err != nil || !selector.Matches(labels.Set(p.Labels)) {
			continue
		}
		global, err := readOneProject(ctx, c, home, g.Name)
		if err != nil {
			return nil, err
		}
		p.Spec.inherit(global.Spec)
	}
	return p, nil
}

func readOneProject(ctx context.Context, c client.Client, home, name string) (*project, error) {
	ref := v1alpha1.ObjectReference{Group: argocd.GroupVersion.Group, Kind: "AppProject", Namespace: home, Name: name}
	live, err := read(ctx, c, v1alpha1.InventoryObject{ObjectReference: ref, Version: argocd.GroupVersion.Version})
	if errors.Is(err, ErrGone) {
		return nil, refused("project %s does not exist", name)
	}
	if err != nil {
		return nil, fmt.Errorf("read project %s: %w", name, err)
	}
	p := &project{}
	return p, runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, p)
}

func (s *projectSpec) inherit(global projectSpec) {
	s.Destinations = append(s.Destinations, global.Destinations...)
	s.Accounts = append(s.Accounts, global.Accounts...)
	s.ClusterAllowed = append(s.ClusterAllowed, global.ClusterAllowed...)
	s.ClusterDenied = append(s.ClusterDenied, global.ClusterDenied...)
	s.NamespacedAllowed = append(s.NamespacedAllowed, global.NamespacedAllowed...)
	s.NamespacedDenied = append(s.NamespacedDenied, global.NamespacedDenied...)
}

// admits reports whether Argo CD would sync a at all. Only a Secret says which clusters are scoped to a project.
func (p *project) admits(a *argocd.Application) bool {
	if p.Spec.OnlyScopedClusters || p.Settings["cluster.inClusterEnabled"] == "false" {
		return false
	}
	mayUse := a.Namespace == p.Namespace ||
		slices.ContainsFunc(p.Spec.SourceNamespaces, func(pattern string) bool { return matches(pattern, a.Namespace) })
	return mayUse && p.permitsNamespace(a.Spec.Destination.Namespace)
}

// permits reports whether a sync may write o.
func (p *project) permits(o v1alpha1.ObjectReference) bool {
	in := func(patterns []resourcePattern) bool {
		return slices.ContainsFunc(patterns, func(r resourcePattern) bool {
			return matches(r.Group, o.Group) && matches(r.Kind, o.Kind) && matches(cmp.Or(r.Name, "*"), o.Name)
		})
	}
	if o.Namespace == "" {
		return in(p.Spec.ClusterAllowed) && !in(p.Spec.ClusterDenied)
	}
	allowed := p.Spec.NamespacedAllowed == nil || in(p.Spec.NamespacedAllowed)
	return allowed && !in(p.Spec.NamespacedDenied) && p.permitsNamespace(o.Namespace)
}

// permitsNamespace reports whether a destination has the namespace of this cluster, and none excludes either of them.
func (p *project) permitsNamespace(namespace string) bool {
	permitted := false
	for _, d := range p.Spec.Destinations {
		hasCluster := selects(d.Server, argocd.ThisCluster) || selects(d.Name, "in-cluster")
		hasNamespace := selects(d.Namespace, namespace)
		excludesClusters := strings.HasPrefix(d.Server, "!") || strings.HasPrefix(d.Name, "!")
		switch {
		case hasCluster && hasNamespace:
			permitted = true
		case hasCluster && strings.HasPrefix(d.Namespace, "!"), hasNamespace && excludesClusters:
			return false
		}
	}
	return permitted
}

// userFor returns the user that Argo CD impersonates for a, or "" if it syncs as itself.
func (p *project) userFor(a *argocd.Application) (string, error) {
	if p.Settings["application.sync.impersonation.enabled"] != "true" {
		return "", nil
	}
	namespace := a.Spec.Destination.Namespace
	for _, d := range p.Spec.Accounts {
		switch {
		case !matches(d.Server, argocd.ThisCluster) || !matches(d.Namespace, namespace):
		case strings.Contains(d.Account, ":"):
			return "system:serviceaccount:" + d.Account, nil
		default:
			return "system:serviceaccount:" + cmp.Or(namespace, a.Namespace) + ":" + d.Account, nil
		}
	}
	if p.Settings["application.sync.impersonation.enforced"] == "false" {
		return "", nil
	}
	return "", refused("project %s has no service account for the destination", p.Name)
}

// trackerOf returns the Application that has marked a live object, or "".
func (p *project) trackerOf(live metav1.Object, o v1alpha1.ObjectReference) tracking.Instance {
	if p.Settings["application.resourceTrackingMethod"] == "label" {
		return tracking.Instance(live.GetLabels()[cmp.Or(p.Settings["application.instanceLabelKey"], tracking.InstanceLabel)])
	}
	m := tracking.Of(live)
	if !m.Tracks(o) {
		return ""
	}
	return m.Application
}

// selects is matches for a pattern that a leading ! negates.
func selects(pattern, name string) bool {
	pattern, negated := strings.CutPrefix(pattern, "!")
	return matches(pattern, name) != negated
}

func matches(pattern, name string) bool {
	g, err := glob.Compile(pattern)
	return err == nil && g.Match(name)
}
