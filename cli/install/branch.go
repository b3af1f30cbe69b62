package install

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// TokenRemedy says what to do if gitmirror cannot use the API of a host.
const TokenRemedy = "https://github.com/holdfast-gitops/holdfast/blob/main/docs/guides/pull-requests.md names the token that each host needs. " +
	"If people are to open the requests, set spec.api.kind of the GitProvider to Other"

// BranchAnswer is what a Git host says about the branch of a GitTarget.
type BranchAnswer struct {
	Target     v1alpha1.GitTarget
	Protection pullrequest.Protection // "" if the GitTarget uses pull requests
	Err        error                  // why the host was not asked, or has not answered
}

// Problem returns what keeps edits from the branch. It is nil if nothing is known to do so.
func (a BranchAnswer) Problem() *Problem {
	const remedy = "let the credential push to the branch, or let edits become pull requests, with holdfast adopt --pull-requests or this command"
	target := a.Target
	name := "GitTarget " + target.Namespace + "/" + target.Name
	hasPushed := slices.ContainsFunc(target.Status.Committed, func(edit v1alpha1.CommittedEdit) bool { return edit.Review == nil })
	switch {
	case target.Spec.PullRequest != nil && (errors.Is(a.Err, pullrequest.ErrNoAPI) || errors.Is(a.Err, pullrequest.ErrRefused)):
		return Problemf("%s: %v", name, a.Err).Mend(TokenRemedy)
	case a.Protection == pullrequest.Protected:
		return Problemf("%s: branch %s is protected, so no edit can be pushed", name, target.Spec.Branch).
			Mend(remedy, SetPullRequest(target, v1alpha1.GitTargetPullRequest{}))
	case a.Protection == pullrequest.PossiblyProtected && !hasPushed:
		return Problemf("%s: branch %s has protection rules, and the host does not say whether they stop this credential", name, target.Spec.Branch).
			Mend("if they do, "+remedy, SetPullRequest(target, v1alpha1.GitTargetPullRequest{}))
	}
	return nil
}

// SetPullRequest returns the shell command that sets spec.pullRequest of a GitTarget.
func SetPullRequest(target v1alpha1.GitTarget, settings v1alpha1.GitTargetPullRequest) string {
	value, _ := json.Marshal(settings) // it has only strings
	patch := fmt.Sprintf(`{"spec":{"pullRequest":%s}}`, value)
	return fmt.Sprintf("kubectl -n %s patch gittarget.holdfast.dev %s --type=merge -p %s", target.Namespace, target.Name, status.ShellWord(patch))
}

// Gap words Err, which must not be nil, for a user who may not want pull requests at all.
func (a BranchAnswer) Gap() string {
	if errors.Is(a.Err, pullrequest.ErrNoAPI) {
		return "only GitHub, GitLab and Gitea can be asked, and only with a token"
	}
	return a.Err.Error()
}
