package argocd

import "strings"

// AllSources returns spec.sources, or else spec.source.
func (s Spec) AllSources() []Source {
	if len(s.Sources) > 0 || s.Source == nil {
		return s.Sources
	}
	return []Source{*s.Source}
}

// InGit reports whether a source is a Git repository, and no Helm repository or OCI registry.
func (s *Source) InGit() bool { return s.Chart == "" && !strings.HasPrefix(s.RepoURL, "oci://") }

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

// SyncedRevisions returns the revisions that live objects may come from: those of the last sync, and then those of the last
// full one. Each list has a commit or a chart's version for each of AllSources.
func (a *Application) SyncedRevisions() (all [][]string) {
	add := func(revision string, revisions []string) {
		if len(a.Spec.Sources) == 0 && revision != "" {
			revisions = []string{revision}
		}
		if len(revisions) == len(a.Spec.AllSources()) {
			all = append(all, revisions)
		}
	}
	if last := a.Status.OperationState; last != nil && last.SyncResult != nil {
		add(last.SyncResult.Revision, last.SyncResult.Revisions)
	}
	if n := len(a.Status.History); n > 0 {
		add(a.Status.History[n-1].Revision, a.Status.History[n-1].Revisions)
	}
	return all
}
