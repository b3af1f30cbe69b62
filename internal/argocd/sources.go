package argocd

import (
	"cmp"
	"strings"
)

// AllSources returns spec.sources, or else spec.source.
func (s Spec) AllSources() []Source {
	if len(s.Sources) > 0 || s.Source == nil {
		return s.Sources
	}
	return []Source{*s.Source}
}

// InGit reports whether a source is a Git repository, and no Helm repository or OCI registry.
func (s *Source) InGit() bool { return s.origin().InGit() }

// GitSource returns the first source that is a Git repository, or nil. All such sources of a held Application name one
// repository and branch.
func (a *Application) GitSource() *Source {
	for _, source := range a.Spec.AllSources() {
		if source.InGit() {
			return &source
		}
	}
	return nil
}

// Paths returns the folders that the sources in Git apply. An entry of spec.sources with a ref and no path applies none.
func (a *Application) Paths() (all []string) {
	for _, source := range a.Spec.AllSources() {
		onlyRef := len(a.Spec.Sources) > 0 && source.Ref != "" && source.Path == ""
		if source.InGit() && !onlyRef {
			all = append(all, cmp.Or(source.Path, "."))
		}
	}
	return all
}

// Origin is the part of a source that decides its revision.
type Origin struct {
	RepoURL        string `json:"repoURL"`
	Chart          string `json:"chart,omitempty"`
	TargetRevision string `json:"targetRevision,omitempty"`
}

// InGit is Source.InGit.
func (o Origin) InGit() bool { return o.Chart == "" && !strings.HasPrefix(o.RepoURL, "oci://") }

func (s *Source) origin() Origin {
	return Origin{RepoURL: s.RepoURL, Chart: s.Chart, TargetRevision: s.TargetRevision}
}

func (a *Application) origins() (all []Origin) {
	for _, source := range a.Spec.AllSources() {
		all = append(all, source.origin())
	}
	return all
}
