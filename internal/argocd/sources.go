package argocd

import (
	"cmp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/git/repourl"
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

// PullAddress returns the address from which gitmirror pulls a chart that is not on the branch.
func (s *Source) PullAddress() string {
	if s.InGit() {
		return repourl.OverHTTP(s.RepoURL)
	}
	return s.RepoURL
}

// GitSource returns the source whose repository and branch get the edits of the Application, or nil. That is the first source in
// Git, unless a chart in Git takes its values from another repository.
func (a *Application) GitSource() *Source {
	if values := a.valuesOfGitChart(); values != nil {
		return values
	}
	for _, source := range a.Spec.AllSources() {
		if source.InGit() {
			return &source
		}
	}
	return nil
}

// valuesOfGitChart returns the source from whose repository a chart in another Git repository takes its last values file, or nil.
// Example: for valueFiles: [$values/prod.yaml], that is the source with ref: values.
func (a *Application) valuesOfGitChart() *Source {
	for _, chart := range a.Spec.Sources {
		if !chart.isChartInGit() {
			continue
		}
		for _, entry := range slices.Backward(chart.ValueFiles()) {
			ref, _, _ := strings.Cut(entry, "/")
			for _, other := range a.Spec.Sources {
				if other.Ref != "" && ref == "$"+other.Ref && other.InGit() && !isSameRepository(other.RepoURL, chart.RepoURL) {
					return &other
				}
			}
		}
	}
	return nil
}

func (s *Source) isChartInGit() bool { return s.InGit() && s.Helm != nil && s.Path != "" }

func isSameRepository(a, b string) bool { return a == b || repourl.Same(a, b) }

// isReadOnly reports whether a source is in another Git repository than the values of a chart in Git.
func (a *Application) isReadOnly(o Origin) bool {
	values := a.valuesOfGitChart()
	return values != nil && o.InGit() && !isSameRepository(o.RepoURL, values.RepoURL)
}

// IsGitChart reports whether a source is a chart in another Git repository than GitSource. Holdfast only reads that repository, and
// its commit counts as the version of the chart.
func (a *Application) IsGitChart(s *Source) bool { return s.isChartInGit() && a.isReadOnly(s.origin()) }

// IsOnBranch reports whether a source is in Git, and is no GitChart. All such sources of a held Application name one repository and branch.
func (a *Application) IsOnBranch(s *Source) bool { return s.InGit() && !a.IsGitChart(s) }

// Paths returns the folders that the sources on the branch apply. An entry of spec.sources with a ref and no path applies none.
func (a *Application) Paths() (all []string) {
	for _, source := range a.Spec.AllSources() {
		onlyRef := len(a.Spec.Sources) > 0 && source.Ref != "" && source.Path == ""
		if a.IsOnBranch(&source) && !onlyRef {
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
