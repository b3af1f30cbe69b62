package render

import (
	"bytes"
	"path"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/resid"

	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
)

// Artifact says in what source-controller's artifact differs from the commit.
type Artifact struct {
	Packed   bool     // the tree is the artifact, so nothing more is left out
	Ignore   string   // as in a .sourceignore
	Sparse   []string // the only folders; empty: all
	Included []string // folders that come from other GitRepositories
	Copied   []string // the only folders and files that an ArtifactGenerator copies; empty: there is no generator
}

// SetFlux adds the fields of a Kustomization and of its GitRepository. copied is the ExternalArtifact between them, or nil.
func (s *Settings) SetFlux(k kustomizev1.KustomizationSpec, copied *artifact.Copy, source sourcev1.GitRepositorySpec) {
	s.Tool, s.IgnoreMissingComponents = Flux, k.IgnoreMissingComponents
	s.Decrypts = k.Decryption != nil
	s.Overrides = types.Kustomization{Namespace: k.TargetNamespace, NamePrefix: k.NamePrefix, NameSuffix: k.NameSuffix, Components: k.Components}
	for _, option := range k.BuildMetadata {
		s.Overrides.BuildMetadata = append(s.Overrides.BuildMetadata, string(option))
	}
	for _, i := range k.Images {
		s.Overrides.Images = append(s.Overrides.Images, types.Image{Name: i.Name, NewName: i.NewName, NewTag: i.NewTag, Digest: i.Digest})
	}
	for _, p := range k.Patches {
		patch := types.Patch{Patch: p.Patch}
		if t := p.Target; t != nil {
			patch.Target = &types.Selector{LabelSelector: t.LabelSelector, AnnotationSelector: t.AnnotationSelector,
				ResId: resid.ResId{Gvk: resid.Gvk{Group: t.Group, Version: t.Version, Kind: t.Kind}, Name: t.Name, Namespace: t.Namespace}}
		}
		s.Overrides.Patches = append(s.Overrides.Patches, patch)
	}
	if m := k.CommonMetadata; m != nil {
		s.Labels, s.Annotations = m.Labels, m.Annotations
	}
	if k.PostBuild != nil {
		s.Variables = k.PostBuild.Substitute
	}
	s.Artifact = Artifact{Sparse: source.SparseCheckout}
	if copied != nil {
		s.Artifact.Copied = copied.Copied
	}
	if source.Ignore != nil {
		s.Artifact.Ignore = *source.Ignore
	}
	for _, include := range source.Include {
		s.Artifact.Included = append(s.Artifact.Included, path.Join(".", include.GetToPath()))
	}
}

var ignoredByDefault = sourceignore.NewDefaultMatcher(nil, nil)

// notInArtifact returns why Flux does not get a file as the commit has it, or nil.
func (s *Snapshot) notInArtifact(file string) *Problem {
	if s.Settings.Tool != Flux || s.Settings.Artifact.Packed {
		return nil
	}
	a := s.Settings.Artifact
	switch {
	case slices.ContainsFunc(a.Included, func(folder string) bool { return folder != "." && Within(folder, file) }):
		return Remote.In(file, "%s comes by spec.include of the GitRepository; change it in that repository", file)
	case len(a.Sparse) > 0 && !slices.ContainsFunc(a.Sparse, func(folder string) bool { return strings.HasPrefix(file, strings.TrimPrefix(folder, "./")) }):
		return NotApplied.In(file, "%s is not applied, because spec.sparseCheckout of the GitRepository leaves it out", file)
	case len(a.Copied) > 0 && !slices.ContainsFunc(a.Copied, func(copied string) bool { return Within(copied, file) }):
		return NotApplied.In(file, "%s is not applied, because no rule of the ArtifactGenerator copies it", file)
	case s.ignored(file):
		return NotApplied.In(file, "%s is not applied, because source-controller ignores it; see .sourceignore, and spec.ignore of the GitRepository", file)
	}
	return nil
}

func (s *Snapshot) ignored(file string) bool {
	if patterns := slices.Concat(s.patternsIn(path.Dir(file)), s.specIgnore); len(patterns) > 0 {
		return sourceignore.NewMatcher(patterns).Match(strings.Split(file, "/"), false)
	}
	ignored, known := s.renderer.ignored.Get(file)
	if !known {
		ignored = ignoredByDefault.Match(strings.Split(file, "/"), false)
		s.renderer.ignored.Add(file, ignored)
	}
	// One pattern anywhere in the repository replaces all defaults.
	return ignored && !slices.ContainsFunc(s.list("."), func(f File) bool {
		return path.Base(f.Path) == sourceignore.IgnoreFile && len(s.patternsIn(path.Dir(f.Path))) > 0
	})
}

// patternsIn returns the patterns of the ignore files in a folder and around it.
func (s *Snapshot) patternsIn(folder string) []gitignore.Pattern {
	patterns, known := s.ignores[folder]
	if known {
		return patterns
	}
	var domain []string
	if folder != "." {
		patterns, domain = s.patternsIn(path.Dir(folder)), strings.Split(folder, "/")
	}
	if text, err := s.Read(path.Join(folder, sourceignore.IgnoreFile)); err == nil {
		patterns = slices.Concat(patterns, sourceignore.ReadPatterns(bytes.NewReader(text), domain))
	}
	s.ignores[folder] = patterns
	return patterns
}
