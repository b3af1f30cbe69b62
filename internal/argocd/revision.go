package argocd

import (
	"regexp"
	"strings"
)

var pinned = regexp.MustCompile(`^(refs/tags/.*|v?\d+\.\d+\.\d+.*|[0-9a-f]{40})$`)

// abbreviated matches the beginning of a commit, and also a branch such as 20240101.
var abbreviated = regexp.MustCompile(`^[0-9a-f]{7,39}$`)

// LooksPinned reports whether targetRevision is most likely a tag or a commit. Only the repository can tell for certain.
func (s *Source) LooksPinned() bool { return pinned.MatchString(s.TargetRevision) }

// LooksPinned reports whether the Application most likely follows a tag or a commit. An abbreviated commit counts once Argo CD has resolved it.
func (a *Application) LooksPinned() bool {
	source := a.GitSource()
	if source == nil {
		return false
	}
	isAbbreviated := abbreviated.MatchString(source.TargetRevision) && strings.HasPrefix(a.ComparedCommit(), source.TargetRevision)
	return isAbbreviated || source.LooksPinned()
}
