package flux

import (
	"cmp"
	"fmt"
	"net/url"
	"path"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// SourceOf returns the name of k's source. Without a namespace in the reference, Flux takes the one of k.
func SourceOf(k *kustomizev1.Kustomization) types.NamespacedName {
	ref := k.Spec.SourceRef
	return types.NamespacedName{Namespace: cmp.Or(ref.Namespace, k.Namespace), Name: ref.Name}
}

// Lockdown has the flags by which kustomize-controller keeps a tenant from the sources of other tenants.
type Lockdown struct {
	NoCrossNamespaceRefs bool
}

// Denies reports whether Flux refuses to give k its source. The holder then must not read or write that source for k.
func (l Lockdown) Denies(k *kustomizev1.Kustomization) bool {
	return l.NoCrossNamespaceRefs && SourceOf(k).Namespace != k.Namespace
}

// DeniesCopy reports whether the ExternalArtifact of k comes from a GitRepository that Flux would not give to k. copied may be nil.
func (l Lockdown) DeniesCopy(k *kustomizev1.Kustomization, copied *artifact.Copy) bool {
	return l.NoCrossNamespaceRefs && copied.Traced() && copied.Repository.Namespace != k.Namespace
}

// PathOf returns the folder that k applies, from the root of its artifact; "." is the root itself. As in Flux, it cannot
// leave the artifact.
func PathOf(k *kustomizev1.Kustomization) string {
	return cmp.Or(path.Clean("/" + k.Spec.Path)[1:], ".")
}

// BranchOf returns the branch that the GitRepository follows, and whether it follows one. Flux prefers a commit, name,
// semver or tag to the branch. Without a reference, it follows master.
func BranchOf(g *sourcev1.GitRepository) (branch string, ok bool) {
	ref := g.Spec.Reference
	switch {
	case ref == nil:
		return "master", true
	case ref.Commit == "" && strings.HasPrefix(ref.Name, "refs/heads/"):
		return strings.TrimPrefix(ref.Name, "refs/heads/"), true
	case ref.Commit != "" || ref.Name != "" || ref.SemVer != "" || ref.Tag != "":
		return "", false
	}
	return cmp.Or(ref.Branch, "master"), true
}

func followsBranch(g *sourcev1.GitRepository) bool {
	_, ok := BranchOf(g)
	return ok
}

// artifactRevision returns the revision that can be applied now, or "" if there is none.
func artifactRevision(g *sourcev1.GitRepository) string {
	if g == nil || g.Status.Artifact == nil {
		return ""
	}
	return g.Status.Artifact.Revision
}

// maxURL is the maximum length of a source's URL in the trigger's status, in bytes.
const maxURL = 2048

// publicURL returns the URL of g without credentials: without a password, and over HTTP also without the user, which may be
// a token.
func publicURL(g *sourcev1.GitRepository) string {
	u, err := url.Parse(g.Spec.URL)
	switch {
	case err != nil || u.User == nil:
		return g.Spec.URL
	case strings.HasPrefix(u.Scheme, "http"):
		u.User = nil
	default:
		u.User = url.User(u.User.Username())
	}
	return u.String()
}

// publishedSource returns what k applies, for the trigger's status; nil if g is nil.
func publishedSource(k *kustomizev1.Kustomization, copied *artifact.Copy, g *sourcev1.GitRepository) *v1alpha1.TriggerSource {
	if g == nil {
		return nil
	}
	branch, _ := BranchOf(g)
	return &v1alpha1.TriggerSource{
		GitRepository: v1alpha1.NamespacedReference{Namespace: g.Namespace, Name: g.Name},
		URL:           publicURL(g),
		Branch:        branch,
		Path:          FolderOf(k, copied),
		Namespace:     k.Spec.TargetNamespace,
		Substitution:  Substitution(k.Spec.PostBuild),
		Verified:      g.Spec.Verification != nil && g.Spec.Verification.VerifyHEAD(),
	}
}

// Substitution returns whether kustomize-controller replaces variables. It does as soon as there is one.
func Substitution(p *kustomizev1.PostBuild) v1alpha1.Substitution {
	switch {
	case p == nil:
		return ""
	case len(p.Substitute) > 0, p.SubstituteStrategy == kustomizev1.SubstituteStrategyAlways:
		return v1alpha1.SubstitutionAlways
	case len(p.SubstituteFrom) > 0:
		return v1alpha1.SubstitutionMaybe
	}
	return ""
}

// sourceFailure returns why g could not fetch or verify the newest commit, or "".
func sourceFailure(g *sourcev1.GitRepository) string {
	ready := apimeta.FindStatusCondition(g.Status.Conditions, meta.ReadyCondition)
	if ready == nil || ready.Status != metav1.ConditionFalse {
		return ""
	}
	return fmt.Sprintf("GitRepository %s/%s: %s: %s", g.Namespace, g.Name, ready.Reason, strings.ReplaceAll(ready.Message, g.Spec.URL, publicURL(g)))
}

// paused returns why g fetches nothing, if a user has suspended it; else "".
func paused(g *sourcev1.GitRepository) string {
	if g == nil || !g.Spec.Suspend || ownership.Suspend(g) {
		return ""
	}
	return fmt.Sprintf("no new commit arrives, because GitRepository %s/%s is suspended; resume it with: flux resume source git %s -n %s", g.Namespace, g.Name, g.Name, g.Namespace)
}

// If kustomize-controller cancels its health checks when the Kustomization changes, the suspend at the start of a run would
// cancel them too. Then the holder freezes the source during the operation, and suspends the Kustomization at the end of the
// run. The record has the freeze before it happens, so every holder that follows the operation ends the freeze.

// mustFreeze reports whether the source is not frozen yet for op.
func (s State) mustFreeze(op v1alpha1.Operation) bool {
	g := s.Seen.Frozen
	return op.FreezeToken != "" && g != nil &&
		(!g.Spec.Suspend || g.Annotations[meta.ReconcileRequestAnnotation] != op.FreezeToken || g.Status.LastHandledReconcileAt != op.FreezeToken)
}

// freeze freezes the source of op, or waits until source-controller has handled that.
func (s State) freeze(op v1alpha1.Operation) hold.Action {
	act, g := s.ReportProgress(op), s.Seen.Frozen
	if !g.Spec.Suspend || g.Annotations[meta.ReconcileRequestAnnotation] != op.FreezeToken {
		act.Verb, act.Token, act.Guarded = hold.Freeze, op.FreezeToken, true
	}
	return act
}

// mustThaw reports whether the source is still frozen for op.
func (s State) mustThaw(op v1alpha1.Operation) bool {
	return op.FreezeToken != "" && s.Seen.Frozen != nil && ownership.Suspend(s.Seen.Frozen)
}
