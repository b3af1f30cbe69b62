package argocd

import "github.com/holdfast-gitops/holdfast/sidecar/hold"

// NewlyBehind reports whether Argo CD has compared a commit that is not synced, and the status does not say so.
func NewlyBehind(seen Seen) bool { return seen.Trigger != nil && Observe(seen).NewlyBehind() }

// WithoutPassing returns an action of Decide without its status, if that only says that the Application has just fallen behind. After a
// webhook, Argo CD compares all Applications of a branch before gitmirror has said which of them skip the push.
func WithoutPassing(seen Seen, act hold.Action) hold.Action {
	left := hold.BehindWithin - seen.BehindFor
	if act.Status == nil || act.Verb != hold.Wait || act.Event != nil || left <= 0 || !Observe(seen).OnlyFallsBehind(*act.Status) {
		return act
	}
	act.Report, act.Status = nil, nil
	act.RecheckWithin(left)
	return act
}
