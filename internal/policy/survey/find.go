package survey

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	applierflux "github.com/holdfast-gitops/holdfast/internal/applier/flux"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/policy"
)

// Name is an argument such as kustomization/web. That of an ApplicationSet stands for its Applications.
type Name struct{ Kind, Name string }

// Selection says which appliers to adopt: those with one of the names, or else those that the selector matches.
type Selection struct {
	Namespace string // "": all
	Names     []Name
	Selector  labels.Selector
}

// Find returns the selected appliers, by namespace and name. unseen says why a kind of applier could not be listed, or is "".
func Find(ctx context.Context, c client.Client, s Selection) (selected []app.Applier, unseen string, _ error) {
	all, unseen, err := FindAll(ctx, InvalidAsMissing{Client: c}, s.Namespace)
	if err != nil {
		return nil, "", err
	}
	selected, err = s.choose(all)
	return selected, unseen, err
}

// FindAll returns the apps of a namespace, and says why a kind could not be listed. An empty namespace means all.
func FindAll(ctx context.Context, c client.Client, namespace string) (all []app.Applier, unseen string, _ error) {
	return findIn(ctx, c, scope{namespace: namespace}, scope{namespace: namespace})
}

// scope says which apps of a kind are read.
type scope struct {
	namespace   string // "": all
	withTenants bool   // also the apps of other namespaces that use a GitRepository or the Argo CD of this one

	// repositories are those of a policy. A Kustomization of any namespace counts if it reads one of them, also by its own GitRepository.
	repositories []v1alpha1.PolicyRepository

	triggers []v1alpha1.ArgoCDTrigger // beside a policy; they say which readers of a file came after its hold
}

// has reports whether the scope has an app of a namespace. platform is the namespace of its source, or of its Argo CD.
func (s scope) has(namespace, platform string) bool {
	return s.namespace == "" || namespace == s.namespace || s.withTenants && platform == s.namespace
}

func findIn(ctx context.Context, c client.Client, ofFlux, ofArgoCD scope) (all []app.Applier, unseen string, _ error) {
	flux, errFlux := kustomizations(ctx, c, ofFlux)
	argo, errArgo := applications(ctx, c, ofArgoCD)
	all = slices.Concat(flux, argo)
	for _, err := range []error{errFlux, errArgo} {
		if err != nil && (len(all) == 0 || !apierrors.IsForbidden(err)) { // a user of Flux may not read Applications
			return nil, "", err
		}
		if err != nil {
			unseen = err.Error()
		}
	}
	slices.SortFunc(all, func(a, b app.Applier) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	app.BlameParents(all)
	return all, unseen, nil
}

func (s Selection) choose(all []app.Applier) ([]app.Applier, error) {
	where := "in any namespace"
	if s.Namespace != "" {
		where = "in namespace " + s.Namespace + "; name another with -n, or add -A"
	}
	for _, name := range s.Names {
		var namespaces []string
		for _, a := range all {
			if name.selects(a) {
				namespaces = append(namespaces, a.Namespace)
			}
		}
		switch namespaces = slices.Compact(namespaces); {
		case len(namespaces) == 0 && name.Kind == app.ApplicationSet:
			return nil, fmt.Errorf("no ApplicationSet %s has an Application %s", name.Name, where)
		case len(namespaces) == 0:
			return nil, fmt.Errorf("there is no %s %s %s", name.Kind, name.Name, where)
		case len(namespaces) > 1:
			return nil, fmt.Errorf("%s %s exists in %s; choose one with -n", name.Kind, name.Name, strings.Join(namespaces, " and "))
		}
	}
	all = slices.DeleteFunc(all, func(a app.Applier) bool {
		if len(s.Names) == 0 {
			return !s.Selector.Matches(labels.Set(a.Labels))
		}
		return !slices.ContainsFunc(s.Names, func(name Name) bool { return name.selects(a) })
	})
	if len(all) == 0 {
		return nil, fmt.Errorf("no Kustomization or Application is selected %s", where)
	}
	return all, nil
}

func (n Name) selects(a app.Applier) bool {
	if n.Kind == app.ApplicationSet {
		return a.Parent.Kind == n.Kind && a.Parent.Name == n.Name
	}
	return a.Kind == n.Kind && a.Name == n.Name
}

// InvalidAsMissing is a client for names that teams write, such as the project of an Application. client-go refuses to ask for a
// name like team/shop, and that error would stop the work for all appliers. No object can have such a name, so it counts as missing.
type InvalidAsMissing struct{ client.Client }

// Get returns NotFound for an invalid name.
func (c InvalidAsMissing) Get(ctx context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	if isInvalidName(key.Namespace) || isInvalidName(key.Name) {
		return apierrors.NewNotFound(schema.GroupResource{Resource: policy.KindOf(o)}, key.Name)
	}
	return c.Client.Get(ctx, key, o, options...)
}

// List finds nothing in an invalid namespace.
func (c InvalidAsMissing) List(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	if isInvalidName(new(client.ListOptions).ApplyOptions(options).Namespace) {
		return nil
	}
	return c.Client.List(ctx, into, options...)
}

func isInvalidName(name string) bool { return len(rest.IsValidPathSegmentName(name)) > 0 }

// List lists a kind that the cluster may lack.
func List(ctx context.Context, c client.Client, into client.ObjectList, namespace string) error {
	if err := c.List(ctx, into, client.InNamespace(namespace)); !meta.IsNoMatchError(err) {
		return err
	}
	return nil
}

// ListEverywhere lists a kind in all namespaces. If the caller may not do that, it lists one namespace.
func ListEverywhere(ctx context.Context, c client.Client, into client.ObjectList, namespace string) error {
	err := List(ctx, c, into, metav1.NamespaceAll)
	if apierrors.IsForbidden(err) && namespace != "" {
		return List(ctx, c, into, namespace)
	}
	return err
}

// kustomizations returns those of a scope. The others count as readers of their folders.
func kustomizations(ctx context.Context, c client.Client, in scope) (all []app.Applier, _ error) {
	var listed kustomizev1.KustomizationList
	if err := ListEverywhere(ctx, c, &listed, in.namespace); err != nil {
		return nil, fmt.Errorf("list Kustomizations: %w", err)
	}
	isBesidePolicy := func(k kustomizev1.Kustomization) bool { return k.Namespace == in.namespace }
	if !slices.ContainsFunc(listed.Items, isBesidePolicy) { // the policy is for Argo CD, which may share a repository with Flux
		in.repositories = nil
	}
	sources := map[client.ObjectKey]*sourcev1.GitRepository{}
	ofFolders := app.FolderReaders{}
	var inScope []*kustomizev1.Kustomization
	for _, k := range withPossibleReaders(listed.Items, in) {
		if !k.DeletionTimestamp.IsZero() {
			continue
		}
		var source *sourcev1.GitRepository
		copied, err := applierflux.ReadCopy(ctx, c, &k)
		if name, isGit := gitsource.RepositoryOf(&k, copied); isGit {
			if source = sources[name]; source == nil {
				source = &sourcev1.GitRepository{}
				if err = c.Get(ctx, name, source); err != nil {
					source = nil
				}
				sources[name] = source
			}
		}
		a := app.OfKustomization(&k, copied, source)
		ofFolders.AddKustomization(a)
		if !in.has(k.Namespace, k.Spec.SourceRef.Namespace) && !policy.ListsRepositoryOf(in.repositories, a) {
			continue
		}
		if client.IgnoreNotFound(err) != nil {
			a.Obstacle = &leftout.Cause{Code: leftout.Unreadable, Object: "its GitRepository", Detail: err.Error()}
		}
		all, inScope = append(all, a), append(inScope, &k)
	}
	readReleases(ctx, c, all, inScope)
	ofFolders.Tell(all)
	return all, nil
}

// withPossibleReaders returns the Kustomizations of a scope, and those that may read one of their folders. That spares a request
// for the source of each other one. The path of an ExternalArtifact says nothing about its folder in Git.
func withPossibleReaders(all []kustomizev1.Kustomization, in scope) []kustomizev1.Kustomization {
	folders := map[string]bool{}
	for _, k := range all {
		if in.namespace == "" || len(in.repositories) > 0 || k.Spec.SourceRef.Kind == sourcev1.ExternalArtifactKind {
			return all
		}
		if in.has(k.Namespace, k.Spec.SourceRef.Namespace) {
			folders[gitsource.FolderOf(&k, nil)] = true
		}
	}
	return slices.DeleteFunc(all, func(k kustomizev1.Kustomization) bool { return !folders[gitsource.FolderOf(&k, nil)] })
}

func applications(ctx context.Context, c client.Client, in scope) (all []app.Applier, _ error) {
	var listed argocd.ApplicationList
	if err := ListEverywhere(ctx, c, &listed, in.namespace); err != nil { // those of other namespaces may read the same files
		return nil, fmt.Errorf("list Applications: %w", err)
	}
	if err := resolveDestinations(ctx, c, listed.Items); err != nil {
		return nil, err
	}
	readSet := SetReader(ctx, c)
	readers := &app.Applications{All: listed.Items, Triggers: in.triggers, SetOf: func(a *argocd.Application) app.Set {
		set, _ := readSet(a) // its Obstacle has the error
		return set
	}}
	servers := map[string][]string{} // by namespace of Argo CD
	ofFolders := app.FolderReaders{}
	for _, application := range listed.Items {
		if !application.DeletionTimestamp.IsZero() {
			continue
		}
		ofFolders.AddApplication(&application, readers.IsPreview(&application))
		if !in.has(application.Namespace, application.Status.ControllerNamespace) {
			continue
		}
		a := app.OfApplication(&application, readers)
		if _, known := servers[a.ControllerNamespace]; !known {
			found, err := serverAccounts(ctx, c, a.ControllerNamespace)
			if err != nil {
				return nil, err
			}
			servers[a.ControllerNamespace] = found
		}
		if found := servers[a.ControllerNamespace]; len(found) > 0 {
			a.Servers = found
		}
		a.HoldObstacle = cmp.Or(a.HoldObstacle, a.Set.Obstacle)
		all = append(all, a)
	}
	ofFolders.Tell(all)
	return all, nil
}

// resolveDestinations tells Applications the names of Argo CD's own cluster, if the caller may read the KubeProvider.
func resolveDestinations(ctx context.Context, c client.Client, all []argocd.Application) error {
	if len(all) == 0 {
		return nil
	}
	var home v1alpha1.KubeProvider
	err := c.Get(ctx, client.ObjectKey{Name: v1alpha1.DefaultKubeProvider}, &home)
	if client.IgnoreNotFound(err) != nil && !apierrors.IsForbidden(err) && !meta.IsNoMatchError(err) {
		return fmt.Errorf("read the KubeProvider: %w", err)
	}
	for i := range all {
		all[i].ResolveDestination(home.Status.ArgoCDNames)
	}
	return nil
}

// serverAccounts returns the accounts of Argo CD's API server in a namespace, as namespace/name. Operators name them after
// the instance. The list is empty if the user may not list Deployments there.
func serverAccounts(ctx context.Context, c client.Client, namespace string) ([]string, error) {
	var servers appsv1.DeploymentList
	isServer := client.MatchingLabels{"app.kubernetes.io/part-of": "argocd", "app.kubernetes.io/component": "server"}
	if err := c.List(ctx, &servers, client.InNamespace(namespace), isServer); err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("find the server of Argo CD in %s: %w", namespace, err)
	}
	var accounts []string
	for _, server := range servers.Items {
		if name := server.Spec.Template.Spec.ServiceAccountName; name != "" {
			accounts = append(accounts, namespace+"/"+name)
		}
	}
	return accounts, nil
}

// readReleases adds the kinds that the HelmReleases of each applier have installed, as far as the user may read them.
// kustomizations has the object of each applier, in the same order.
func readReleases(ctx context.Context, c client.Client, appliers []app.Applier, kustomizations []*kustomizev1.Kustomization) {
	type release struct {
		applier *app.Applier
		name    client.ObjectKey
		live    unstructured.Unstructured
		err     error
	}
	var releases []*release
	for i, k := range kustomizations {
		for _, o := range ownership.Inventory(k) {
			if o.Group == app.HelmRelease.Group && o.Kind == app.HelmRelease.Kind && k.Spec.KubeConfig == nil {
				r := &release{applier: &appliers[i], name: client.ObjectKey{Namespace: o.Namespace, Name: o.Name}}
				r.live.SetGroupVersionKind(app.HelmRelease.WithVersion(o.Version))
				releases = append(releases, r)
			}
		}
	}
	access.ForEach(releases, func(r *release) { r.err = c.Get(ctx, r.name, &r.live) })
	for _, r := range releases {
		switch {
		case r.err == nil:
			r.applier.AddRelease(&r.live)
		case !apierrors.IsNotFound(r.err) && !apierrors.IsForbidden(r.err) && r.applier.Obstacle == nil:
			r.applier.Obstacle = &leftout.Cause{Code: leftout.Unreadable, Detail: fmt.Sprintf("read HelmRelease %s: %v", r.name, r.err)}
		}
	}
}
