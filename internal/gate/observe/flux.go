package observe

import (
	"context"
	"fmt"
	"path"
	"slices"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	"github.com/fluxcd/pkg/ssa/utils"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Flux observes Kustomizations. It is safe for use by several goroutines.
type Flux struct {
	Config   *rest.Config // has the identity of kustomize-controller
	Remote   bool         // the controller is in another cluster, whose artifacts cannot be read
	Renderer *render.Renderer

	// Bases returns the remote bases for one plan, which ends with the context. Nil: a folder with a remote base cannot be planned.
	Bases func(context.Context) render.Remotes

	// DefaultAccount is the controller's --default-service-account. Nil: it is not known.
	DefaultAccount *string

	// StrictVariables is the controller's feature gate StrictPostBuildSubstitutions. Nil: it has the default of its version.
	StrictVariables *bool

	mu   sync.Mutex
	last *archive // the Kustomizations of a round need the same
}

// Observe returns what a run of k with an artifact would do. If k is being deleted, it returns what that would prune.
func (f *Flux) Observe(ctx context.Context, k *kustomizev1.Kustomization, artifact *meta.Artifact, mirrored []v1alpha1.MirroredKind, handed ...Handed) ([]gate.Observed, error) {
	c, err := f.connectAs(ctx, k)
	if err != nil {
		return nil, err
	}
	var all []gate.Observed
	prunes := prunesOnDelete(k)
	if k.DeletionTimestamp.IsZero() {
		documents, err := f.documents(ctx, k, artifact)
		if err != nil {
			return nil, err
		}
		ignored, err := ignoredFieldsOf(k)
		if err != nil {
			return nil, err
		}
		run := dryRun{cluster: c, applier: nameOf(k), manager: writers.KustomizeController, force: k.Spec.Force, labels: ownerLabels(k), mirrored: mirrored, ignored: ignored, handed: handed}
		changes, err := run.observe(ctx, documents)
		if err != nil {
			return nil, err
		}
		all, prunes = Observations(changes), k.Spec.Prune
	}
	kept := map[v1alpha1.ObjectReference]bool{}
	for _, o := range all {
		kept[o.Object] = true
	}
	stale := slices.DeleteFunc(ownership.Applied(k), func(ref v1alpha1.ObjectReference) bool { return kept[ref] || !prunes })
	home, err := connect(f.Config, "")
	if err != nil {
		return nil, err
	}
	pruned, err := each(stale, func(ref v1alpha1.ObjectReference) (*gate.Observed, error) {
		live, err := c.live(ctx, ref)
		if live == nil || !home.fluxMayPrune(ctx, k, live) {
			return nil, err
		}
		return c.observed(ctx, gate.Observed{Object: ref, Effect: gate.Prunes}, live, nameOf(k), false)
	})
	return append(all, pruned...), err
}

func (f *Flux) connectAs(ctx context.Context, k *kustomizev1.Kustomization) (cluster, error) {
	config, err := f.destination(ctx, k)
	if err != nil {
		return cluster{}, err
	}
	user, err := f.userFor(k)
	if err != nil {
		return cluster{}, err
	}
	return connect(config, user)
}

// userFor returns whom Flux impersonates for k, or "" if it uses its own account or that of the kubeconfig.
func (f *Flux) userFor(k *kustomizev1.Kustomization) (string, error) {
	account := k.Spec.ServiceAccountName
	switch {
	case account == "" && f.DefaultAccount == nil:
		return "", fmt.Errorf("the holder does not know as whom Flux applies; restart kustomize-controller, or set spec.serviceAccountName of %s", nameOf(k))
	case account == "" && *f.DefaultAccount == "":
		return "", nil
	case account == "":
		account = *f.DefaultAccount
	}
	return "system:serviceaccount:" + k.Namespace + ":" + account, nil
}

func nameOf(k *kustomizev1.Kustomization) string {
	return "Kustomization " + k.Namespace + "/" + k.Name
}

func ownerLabels(k *kustomizev1.Kustomization) map[string]string {
	return map[string]string{tracking.KustomizationName: k.Name, tracking.KustomizationNamespace: k.Namespace}
}

func prunesOnDelete(k *kustomizev1.Kustomization) bool {
	policy := k.GetDeletionPolicy()
	return policy != kustomizev1.DeletionPolicyOrphan && (policy != kustomizev1.DeletionPolicyMirrorPrune || k.Spec.Prune)
}

// marked reports whether one of the objects has a label or annotation of Flux. An object may be nil.
func marked(key, value string, objects ...*unstructured.Unstructured) bool {
	return slices.ContainsFunc(objects, func(o *unstructured.Unstructured) bool {
		return o != nil && utils.AnyInMetadata(o, map[string]string{fluxGroup + "/" + key: value})
	})
}

func leftAlone(objects ...*unstructured.Unstructured) bool {
	return marked("reconcile", kustomizev1.DisabledValue, objects...) || marked("ssa", kustomizev1.IgnoreValue, objects...)
}

// mayPrune reports whether an applier deletes a live object that has left Git.
func mayPrune(applier string, live *unstructured.Unstructured) bool {
	return prunedUnlessIgnored(applier, live) && !marked("ssa", kustomizev1.IgnoreValue, live)
}

// fluxMayPrune is mayPrune for the Flux of this cluster. Flux 2.7 also prunes an object with `ssa: Ignore`, and 2.9 does not.
func (c cluster) fluxMayPrune(ctx context.Context, k *kustomizev1.Kustomization, live *unstructured.Unstructured) bool {
	if mayPrune(nameOf(k), live) {
		return true
	}
	return prunedUnlessIgnored(nameOf(k), live) && !c.hasFlux29(ctx)
}

func prunedUnlessIgnored(applier string, live *unstructured.Unstructured) bool {
	disabled := marked("reconcile", kustomizev1.DisabledValue, live) || marked("prune", kustomizev1.DisabledValue, live)
	return slices.Contains(appliersOf(live), applier) && !disabled && live.GetDeletionTimestamp() == nil
}

func (f *Flux) archive(ctx context.Context, artifact *meta.Artifact) (_ *archive, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.last == nil || f.last.digest != artifact.Digest {
		f.last = nil // so that there is only one in memory
		if f.last, err = download(ctx, artifact); err != nil {
			return nil, fmt.Errorf("get the artifact: %w", err)
		}
	}
	return f.last, nil
}

// documents returns what kustomize-controller would send to the API server.
func (f *Flux) documents(ctx context.Context, k *kustomizev1.Kustomization, artifact *meta.Artifact) (all []Document, _ error) {
	files, err := f.archive(ctx, artifact)
	if err != nil {
		return nil, err
	}
	settings, at := render.Settings{Applier: nameOf(k)}, path.Join(".", path.Clean("/"+k.Spec.Path))
	settings.SetFlux(k.Spec, nil, sourcev1.GitRepositorySpec{})
	settings.Artifact.Packed = true
	renderer := f.Renderer
	if f.Bases != nil {
		renderer = renderer.WithRemotes(f.Bases(ctx))
	}
	rendered, err := renderer.Whole(at, settings, folder{files, at})
	if err != nil {
		return nil, err
	}
	postBuild, err := f.postBuildOf(ctx, k)
	if err != nil {
		return nil, err
	}
	for _, r := range rendered {
		d := documentOf(r)
		if err := postBuild.substitute(ctx, &d); err != nil {
			return nil, fmt.Errorf("%s: %s %w", r.File, object.IdentityOf(r.Content), err)
		}
		objects, err := d.unpack()
		if err != nil {
			return nil, err
		}
		all = append(all, objects...)
	}
	for _, d := range all {
		if err := d.prepare(ownerLabels(k)); err != nil {
			return nil, err
		}
		utils.SetCommonMetadata([]*unstructured.Unstructured{d.Unstructured}, settings.Labels, settings.Annotations)
	}
	return all, nil
}
