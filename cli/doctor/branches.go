package doctor

import (
	"cmp"
	"fmt"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/install"
	"github.com/holdfast-gitops/holdfast/internal/pullrequest"
)

// branches judges what the Git hosts say. A refused token is only a warning, because a host may refuse the user's machine and
// accept gitmirror.
func (f Facts) branches() Check {
	var c Check
	var answered int
	var firstGap string
	for _, answer := range f.Branches {
		target := answer.Target
		reported := pullRequestFailure(target)
		problem := cmp.Or(reported, answer.Problem())
		switch {
		case problem != nil:
			c.add(withReaders(problem, v1alpha1.ReasonPushFailed, target.Namespace))
			c.Verdict = cmp.Or(c.Verdict, Warning)
			if reported != nil || answer.Protection == pullrequest.Protected {
				c.Verdict = Failed
			}
		case answer.Err == nil:
			answered++
		case firstGap == "":
			firstGap = fmt.Sprintf("no answer for GitTarget %s/%s: %s", target.Namespace, target.Name, answer.Gap())
		}
	}
	if answered == 0 && len(c.Problems) == 0 {
		return skipped(firstGap)
	}
	c.Summary = fmt.Sprintf("the Git hosts have answered for %d of %d GitTargets, and name no obstacle", answered, len(f.Branches))
	if firstGap != "" {
		c.Summary += "; " + firstGap
	}
	return c
}

// pullRequestFailure returns what gitmirror reports of a failed call to the host's API, or nil.
func pullRequestFailure(target v1alpha1.GitTarget) *install.Problem {
	for _, condition := range target.Status.Conditions {
		if v1alpha1.Reason(condition.Reason) == v1alpha1.ReasonPullRequestFailed {
			return install.Problemf("GitTarget %s/%s: %s", target.Namespace, target.Name, condition.Message).Mend(install.TokenRemedy + afterOutage)
		}
	}
	return nil
}
