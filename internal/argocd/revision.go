package argocd

import "regexp"

var pinned = regexp.MustCompile(`^(refs/tags/.*|v?\d+\.\d+\.\d+.*|[0-9a-f]{40})$`)

// LooksPinned reports whether targetRevision is most likely a tag or a commit. Only the repository can tell for certain.
func (s *Source) LooksPinned() bool { return pinned.MatchString(s.TargetRevision) }
