package argochart

import (
	"path"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/repourl"
)

// SharedFiles returns a function that reports whether several sources read a file as values, in the branch of own. all are the
// known Applications, with that of own.
func SharedFiles(own *argocd.Source, all []argocd.Application) func(file string) bool {
	var readers [][]string
	for i := range all {
		a := &all[i]
		sources := a.Spec.AllSources()
		if !slices.ContainsFunc(sources, func(s argocd.Source) bool { return mayShareBranch(own, &s) }) {
			continue
		}
		for _, source := range sources {
			files := a.ValueFilesOf(&source)
			if source.Path != "" && mayShareBranch(own, &source) {
				files = append(files, path.Join(".", source.Path, "values.yaml"))
			}
			readers = append(readers, files)
		}
	}
	return func(file string) bool {
		count := 0
		for _, patterns := range readers {
			if slices.ContainsFunc(patterns, func(pattern string) bool { return render.Matches(pattern, file) }) {
				count++
			}
		}
		return count > 1
	}
}

// mayShareBranch reports whether two sources may follow one branch. HEAD may be any.
func mayShareBranch(own, other *argocd.Source) bool {
	branch := func(s *argocd.Source) string { return strings.TrimPrefix(s.TargetRevision, "refs/heads/") }
	isHead := func(s *argocd.Source) bool { return s.TargetRevision == "" || s.TargetRevision == "HEAD" }
	return other.InGit() && repourl.Same(own.RepoURL, other.RepoURL) &&
		(branch(own) == branch(other) || isHead(other) || isHead(own) && !other.LooksPinned())
}
