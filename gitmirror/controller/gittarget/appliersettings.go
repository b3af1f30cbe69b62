package gittarget

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	applierflux "github.com/holdfast-gitops/holdfast/internal/applier/flux"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// +kubebuilder:rbac:groups=kustomize.toolkit.fluxcd.io,resources=kustomizations,verbs=get
// +kubebuilder:rbac:groups=source.toolkit.fluxcd.io,resources=gitrepositories,verbs=get;list;watch
// +kubebuilder:rbac:groups=source.extensions.fluxcd.io,resources=artifactgenerators,verbs=get
// +kubebuilder:rbac:groups=argoproj.io,resources=applications,verbs=get;list;watch

// readAs adds to a target how the trigger's applier reads the folder, and what it changes on the documents.
func readAs(ctx context.Context, c client.Reader, updaters imageUpdaters, t v1alpha1.Trigger, target *mirror.Target) error {
	target.Reading.Applier = t.Applier().String()
	if t.Reported().Operation == nil {
		target.HeldWithoutRun = t.GetCreationTimestamp().Time
	}
	ref := types.NamespacedName(t.Applier().NamespacedReference)
	if _, ofArgoCD := t.(*v1alpha1.ArgoCDTrigger); ofArgoCD {
		a, err := controller.Get(ctx, c, ref.Namespace, ref.Name, &argocd.Application{})
		if err != nil || a == nil {
			return err
		}
		target.Overrides = overridesInApplication(a)
		if a.GitSource() == nil && controller.ParentRef(t) == nil {
			return nil
		}
		target.CorrectsDrift = a.MayHaveCharts() && t.Common().DriftCorrection.Corrects()
		if n := len(a.Status.History); n > 0 && t.Reported().Operation == nil && !target.Unheld {
			// The hold began without a sync. The next one would undo edits that Argo CD has left alone.
			last := a.Status.History[n-1]
			target.Compare, target.Applied, target.AppliedAt = true, a.CommitOf(last), last.DeployStartedAt.Time
			if rest := t.Reported().AtRest; a.GitSource() == nil && rest != nil {
				target.Applied = rest.Commit
			}
		}
		if err := readAsArgoCD(c, a, t.Reported().Operation, target); err != nil {
			return err
		}
		if target.Reading.UpdatedImages, err = updaters.imagesOf(ctx, a); err != nil {
			return err
		}
		return readAsChild(ctx, c, a, controller.ParentRef(t), target)
	}
	k, err := controller.Get(ctx, c, ref.Namespace, ref.Name, &kustomizev1.Kustomization{})
	if err != nil || k == nil {
		return err
	}
	target.Overrides = overridesIn(k)
	var source sourcev1.GitRepository
	sourceName := types.NamespacedName(t.Reported().Source.GitRepository)
	if err := c.Get(ctx, sourceName, &source); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read its GitRepository: %w", err)
	}
	copied, err := applierflux.ReadCopy(ctx, c, k)
	if err != nil {
		return err
	}
	readAsFlux(k, copied, sourceName, source.Spec, target)
	return nil
}

// readAsArgoCD adds the settings of an Application to a target. c reads its cluster, and last may be nil.
func readAsArgoCD(c client.Reader, a *argocd.Application, last *v1alpha1.Operation, target *mirror.Target) error {
	r, ref := &target.Reading, client.ObjectKeyFromObject(a)
	if a.MayHaveCharts() {
		target.Applications = c
	}
	target.ArgoCD = cmp.Or(target.ArgoCD, a.Status.ControllerNamespace) // in a trial or another cluster, no holder's Lease names it
	target.Fetcher = mirror.Fetcher{Resource: mirror.Applications, NamespacedName: ref}
	target.SecretsInInventory = secretsOfApplication(a)
	r.ClientSide = a.Spec.SyncPolicy == nil || !slices.Contains(a.Spec.SyncPolicy.SyncOptions, "ServerSideApply=true")
	target.Closed, r.Guard = closed(a), pruneGuard(a, last)
	if err := r.SetArgoCD(a); err != nil {
		return fmt.Errorf("read spec.source of Application %s: %w", ref, err)
	}
	return nil
}

// readAsFlux adds the settings of a Kustomization and of its GitRepository to a target. copied may be nil.
func readAsFlux(k *kustomizev1.Kustomization, copied *artifact.Copy, sourceName types.NamespacedName, source sourcev1.GitRepositorySpec, target *mirror.Target) {
	target.Fetcher = mirror.Fetcher{Resource: mirror.GitRepositories, NamespacedName: sourceName}
	target.Reading.SetFlux(k.Spec, copied, source)
	target.Closed = true
	if k.Spec.ServiceAccountName != "" {
		target.ApplierAccount = k.Namespace + "/" + k.Spec.ServiceAccountName
	}
	for _, ignore := range k.Spec.Ignore {
		rule := capture.DriftRule{Pointers: ignore.Paths}
		if s := ignore.Target; s != nil {
			rule.Group, rule.Kind, rule.Namespace, rule.Name = s.Group, s.Kind, s.Namespace, s.Name
			rule.Labels, rule.Annotations = s.LabelSelector, s.AnnotationSelector
		}
		target.Drift = append(target.Drift, rule)
	}
	if p := k.Spec.PostBuild; p != nil {
		target.InlineOnly = len(p.SubstituteFrom) == 0
	}
}

// pruneGuard returns whether an Application keeps its objects if a commit has no manifests. last may be nil.
func pruneGuard(a *argocd.Application, last *v1alpha1.Operation) writeback.PruneGuard {
	switch {
	case !a.RefusesEmpty(), len(a.Status.Resources) == 0:
		return writeback.GuardOff
	case last != nil && last.Result == v1alpha1.ReasonWouldPruneAll:
		return writeback.GuardTripped
	}
	return writeback.GuardOn
}

// closed reports whether an Application reads nothing of its repository but what its sources and their kustomizations name.
func closed(a *argocd.Application) bool {
	for _, source := range a.Spec.AllSources() {
		if source.Plugin != nil || source.Directory != nil && bytes.Contains(source.Directory.Raw, []byte(`"jsonnet"`)) {
			return false
		}
	}
	types := a.Status.SourceTypes
	if len(a.Spec.Sources) == 0 {
		types = []string{a.Status.SourceType}
	}
	return cmp.Or(types...) != "" && !slices.Contains(types, "Plugin")
}

// readAsChild adds to a target how the parent of its Application reads the folder. It does nothing if ref is nil.
func readAsChild(ctx context.Context, c client.Reader, a *argocd.Application, ref *v1alpha1.NamespacedReference, target *mirror.Target) error {
	if ref == nil {
		return nil
	}
	parent := &argocd.Application{}
	if err := c.Get(ctx, client.ObjectKey(*ref), parent); err != nil {
		return fmt.Errorf("read its parent: %w", err)
	}
	if a.GitSource() == nil {
		target.Fetcher.NamespacedName = client.ObjectKey(*ref)
	}
	target.Closed = target.Closed && closed(parent)
	return target.Reading.SetChild(a, parent)
}
