package artifact

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/apis/meta"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	watcherv1 "github.com/fluxcd/source-watcher/api/v2/v1beta1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Copy is an ExternalArtifact, as a part of a GitRepository. If Problem is set, only Name counts besides.
type Copy struct {
	Name types.NamespacedName

	// Problem says why the artifact cannot be traced, and what to change. It continues a sentence that has named the artifact.
	Problem string

	Generator  types.NamespacedName
	Repository types.NamespacedName
	Layout

	// Artifact is what kustomize-controller downloads. Nil: there is none yet.
	Artifact *meta.Artifact

	// Revision is the revision of Repository that Artifact was copied from. It is empty while source-watcher makes a new copy.
	Revision string

	// Failure says why source-watcher has not made the last copy. It is empty if that has succeeded.
	Failure string
}

// Refused returns the Copy of an artifact that cannot be traced.
func Refused(name types.NamespacedName, format string, args ...any) *Copy {
	return &Copy{Name: name, Problem: fmt.Sprintf(format, args...)}
}

// GeneratorOf returns the ArtifactGenerator that an artifact names, and reports whether there is one. source-watcher makes
// artifacts only in the namespace of their generator.
func GeneratorOf(e *sourcev1.ExternalArtifact) (types.NamespacedName, bool) {
	ref := e.Spec.SourceRef
	if ref == nil || ref.Kind != watcherv1.ArtifactGeneratorKind || cmp.Or(ref.Namespace, e.Namespace) != e.Namespace {
		return types.NamespacedName{}, false
	}
	return types.NamespacedName{Namespace: e.Namespace, Name: ref.Name}, true
}

// Declared returns the Copy that the spec of a generator declares under a name. It has no Artifact.
func Declared(name types.NamespacedName, g *watcherv1.ArtifactGenerator) *Copy {
	generator := types.NamespacedName{Namespace: g.Namespace, Name: g.Name}
	refused := func(format string, args ...any) *Copy {
		return Refused(name, "ArtifactGenerator %s %s", generator, fmt.Sprintf(format, args...))
	}
	if g.Spec.PathPattern != "" {
		return refused("makes it by spec.pathPattern; list the artifact with its own folders")
	}
	i := slices.IndexFunc(g.Spec.OutputArtifacts, func(a watcherv1.OutputArtifact) bool { return a.Name == name.Name })
	if i < 0 {
		return refused("does not list it in spec.artifacts; add it there")
	}
	output := g.Spec.OutputArtifacts[i]
	alias, layout, err := layoutOf(output.Copy)
	if err != nil {
		return refused("makes it with %v", err)
	}
	i = slices.IndexFunc(g.Spec.Sources, func(s watcherv1.SourceReference) bool { return "@"+s.Alias == alias })
	if i < 0 || g.Spec.Sources[i].Kind != sourcev1.GitRepositoryKind {
		return refused("copies it from %s, which is no GitRepository; copy it from one", alias)
	}
	if cmp.Or(output.OriginRevision, output.Revision) != alias {
		return refused("does not note the commit that it copies; set originRevision of the artifact to %q", alias)
	}
	source := g.Spec.Sources[i]
	repository := types.NamespacedName{Namespace: cmp.Or(source.Namespace, g.Namespace), Name: source.Name}
	return &Copy{Name: name, Generator: generator, Repository: repository, Layout: layout}
}

// Of returns the Copy of a live artifact. g is the generator that it names.
func Of(e *sourcev1.ExternalArtifact, g *watcherv1.ArtifactGenerator) *Copy {
	c := Declared(types.NamespacedName{Namespace: e.Namespace, Name: e.Name}, g)
	if c.Problem != "" {
		return c
	}
	c.Artifact = e.Status.Artifact
	ready := apimeta.FindStatusCondition(g.Status.Conditions, meta.ReadyCondition)
	if ready == nil || ready.ObservedGeneration != g.Generation || ready.Status == metav1.ConditionUnknown {
		return c
	}
	if ready.Status == metav1.ConditionFalse {
		c.Failure = fmt.Sprintf("ArtifactGenerator %s: %s: %s", c.Generator, ready.Reason, ready.Message)
	}
	if c.Artifact != nil {
		c.Revision = cmp.Or(c.Artifact.Metadata[watcherv1.ArtifactOriginRevisionAnnotation], c.Artifact.Revision)
	}
	return c
}

// Traced reports whether c is a part of a GitRepository. c may be nil.
func (c *Copy) Traced() bool { return c != nil && c.Problem == "" }

// Lags reports whether the artifact is not the copy of what its GitRepository has now. It is false if c is not Traced, or g is nil.
func (c *Copy) Lags(g *sourcev1.GitRepository) bool {
	return c.Traced() && g != nil && g.Status.Artifact != nil && c.Revision != g.Status.Artifact.Revision
}

// IsDigest reports whether a revision of an artifact names its content, and not a commit.
func IsDigest(revision string) bool {
	return strings.HasPrefix(revision, "latest@") && !strings.HasPrefix(revision, "latest@sha1:")
}
