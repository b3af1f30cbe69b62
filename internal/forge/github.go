package forge

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/pullrequest"
)

// gitHub is the REST API of github.com and GitHub Enterprise.
type gitHub struct{ pulls }

func (g gitHub) find(ctx context.Context, branch, base string) ([]pullrequest.Request, error) {
	owner, _, _ := strings.Cut(g.site.project, "/")
	return g.search(ctx, url.Values{"state": {"all"}, "head": {owner + ":" + branch}, "base": {base}}, branch, base)
}

func (g gitHub) protection(ctx context.Context, branch string) (pullrequest.Protection, error) {
	byRulesets, err := g.rulesetProtection(ctx, branch)
	if err != nil || byRulesets != pullrequest.Unprotected {
		return byRulesets, err
	}
	var answer struct{ Protection struct{ Enabled bool } }
	if err := g.api.get(ctx, "/branches/"+url.PathEscape(branch), &answer); err != nil {
		return "", err
	}
	if answer.Protection.Enabled { // a classic rule, whose settings only administrators can read
		return pullrequest.PossiblyProtected, nil
	}
	return pullrequest.Unprotected, nil
}

// gitHubRule is an active rule of a ruleset.
type gitHubRule struct {
	Type    string `json:"type"`
	Ruleset int64  `json:"ruleset_id"`
}

// stopsPush reports whether the rule refuses every push of a new commit.
func (r gitHubRule) stopsPush() bool {
	return slices.Contains([]string{"pull_request", "update", "merge_queue", "required_status_checks", "required_deployments", "workflows"}, r.Type)
}

func (g gitHub) rulesetProtection(ctx context.Context, branch string) (pullrequest.Protection, error) {
	rules, err := list(ctx, g.api, "/rules/branches/"+url.PathEscape(branch), url.Values{}, gitHubRule.stopsPush)
	if err != nil && !hasStatus(err, http.StatusForbidden, http.StatusNotFound) { // some plans and old servers have no rulesets
		return "", err
	}
	protection := pullrequest.Unprotected
	for _, rule := range rules {
		var ruleset struct {
			Bypass string `json:"current_user_can_bypass"`
		}
		err := g.api.get(ctx, fmt.Sprintf("/rulesets/%d", rule.Ruleset), &ruleset)
		switch {
		case err != nil || ruleset.Bypass == "":
			protection = pullrequest.PossiblyProtected
		case ruleset.Bypass != "always" && ruleset.Bypass != "exempt":
			return pullrequest.Protected, nil
		}
	}
	return protection, nil
}
