package flux

import (
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// unfit returns why the trigger may not hold its Kustomization, even if it is the only trigger; or nil. The message names
// what to correct first.
func (s State) unfit() *hold.Refusal {
	spec, k, g := s.Seen.Trigger.Spec, s.Seen.Kustomization, s.Seen.GitRepository
	ref := spec.KustomizationRef
	if refusal := s.RefuseProvider(spec.KubeProviderRef.Name, s.Seen.KubeProvider, s.Seen.Admitted, "spec.kustomizationRef", ref.Namespace); refusal != nil {
		return refusal
	}
	if k == nil || s.Applier.Deleted {
		return hold.Refuse(v1alpha1.ReasonApplierNotFound,
			"spec.kustomizationRef names %s, which does not exist or is being deleted; create it, or create a new FluxTrigger that names another one", s.Applier.Name)
	}
	if s.Seen.Controller.Lockdown.Denies(k) {
		return hold.Refuse(v1alpha1.ReasonNotPermitted,
			"spec.sourceRef of %s names another namespace, and kustomize-controller runs with --no-cross-namespace-refs; name a GitRepository in namespace %s", s.Applier.Name, k.Namespace)
	}
	if s.Seen.Controller.Lockdown.DeniesCopy(k, s.Seen.Copy) {
		return hold.Refuse(v1alpha1.ReasonNotPermitted,
			"%s applies a copy from another namespace, and kustomize-controller runs with --no-cross-namespace-refs; copy from a GitRepository in namespace %s", s.Applier.Name, k.Namespace)
	}
	if refusal := RefuseSource(s.Applier.Name, k, s.Seen.Copy, g, hold.OrDeleteTrigger); refusal != nil {
		return refusal
	}
	if why := s.Seen.Destination.Problem; why != "" {
		return hold.Refuse(v1alpha1.ReasonUnsupportedSource, "the holder cannot find out which cluster spec.kubeConfig of %s names: %s", s.Applier.Name, why)
	}
	if s.Seen.Destination.Address == "" {
		if refusal := s.RefuseSelfManaged(ManagedPart(k, s.Seen.Controller.Namespace), spec.SelfManaged, s.suspended()); refusal != nil {
			return refusal
		}
	}
	if s.Contested {
		return s.ownedElsewhere()
	}
	return hold.RefuseBinding(s.Binding)
}

// RefuseSource returns why a Kustomization cannot be held, by its spec and that of its source; or nil. copied and g may be nil.
// orElse ends the advice for a source of another kind.
func RefuseSource(name string, k *kustomizev1.Kustomization, copied *artifact.Copy, g *sourcev1.GitRepository, orElse string) *hold.Refusal {
	unsupported := func(format string, args ...any) *hold.Refusal {
		return hold.Refuse(v1alpha1.ReasonUnsupportedSource, format, args...)
	}
	if refusal := refuseCopy(name, k, copied); refusal != nil {
		return refusal
	}
	repository, isGit := RepositoryOf(k, copied)
	switch {
	case k.Spec.SourceRef.Kind == "":
		return unsupported("%s has no spec.sourceRef; name the GitRepository it applies", name)
	case !isGit:
		return unsupported("spec.sourceRef of %s is a %s; name a GitRepository there%s", name, k.Spec.SourceRef.Kind, orElse)
	case g == nil:
		return hold.Refuse(v1alpha1.ReasonApplierNotFound,
			"spec.sourceRef of %s names GitRepository %s, which does not exist; create it or correct the reference", name, repository)
	case !followsBranch(g):
		pinned := unsupported("spec.ref of GitRepository %s/%s names a commit, semver, tag or another ref that is no branch; set ref.branch, or ref.name to refs/heads/BRANCH", g.Namespace, g.Name)
		pinned.Deploys = true
		return pinned
	case len(publicURL(g)) > maxURL:
		return unsupported("spec.url of GitRepository %s/%s is longer than %d bytes; shorten it", g.Namespace, g.Name, maxURL)
	}
	return nil
}

// ownedElsewhere returns the refusal of a Kustomization whose spec.suspend another manager applies.
func (s State) ownedElsewhere() *hold.Refusal {
	if s.Applier.Manager == v1alpha1.PauseFieldManager {
		return hold.Refuse(v1alpha1.ReasonSuspendOwnedElsewhere, "%s is still paused by an earlier flux suspend. To go on, run: %s", s.Applier.Name, s.fluxCommand("resume"))
	}
	message := fmt.Sprintf("field manager %s applies spec.suspend of %s; remove the field from what it applies", s.Applier.Manager, s.Applier.Name)
	if s.Applier.Suspend && s.Applier.Manager == writers.KustomizeController {
		message = "deploys are paused by suspend: true in Git: " + message
	}
	if k := s.Seen.Kustomization; s.Applier.Suspend {
		message += fmt.Sprintf(". If this Kustomization applies itself, push the change to Git, wait until its source has the commit, and run: flux resume kustomization %s -n %s", k.Name, k.Namespace)
	}
	return hold.Refuse(v1alpha1.ReasonSuspendOwnedElsewhere, "%s", message)
}

// ManagedPart is hold.ManagedPart for the inventory of k. Flux runs in namespace.
func ManagedPart(k *kustomizev1.Kustomization, namespace string) string {
	return hold.ManagedPart(ownership.Applied(k), namespace)
}
