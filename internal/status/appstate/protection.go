package appstate

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// shownKinds is how many uncovered kinds a sentence names.
const shownKinds = 8

// Protection says what Holdfast does for the next edit of an app. holdfast status prints it as JSON.
type Protection struct {
	// Commits says whether edits are committed, or proposed in a pull request. It is empty without a GitTarget that mirrors.
	Commits metav1.ConditionStatus `json:"commits,omitempty"`

	// Stays says whether an edit for which Git has no place stays live. It is empty without a trigger too.
	Stays metav1.ConditionStatus `json:"stays,omitempty"`

	// Uncovered are the kinds of the app whose edits are not committed. Only a HoldPolicy reports them.
	Uncovered []string `json:"uncovered,omitempty"`

	// Gaps has a sentence for each gap in the protection that no Problem names.
	Gaps []string `json:"gaps,omitempty"`
}

// protectionOf returns the protection of an app. With several GitTargets, the worst answer counts.
func protectionOf(seen Seen, state State) (p Protection) {
	isStale := seen.Trigger != nil && presence.Absence(seen.Trigger.Reported()) != nil
	for _, t := range seen.Targets {
		if t.Watches() {
			continue
		}
		p.addUncovered(remedy.UncoveredOf(t))
		reported := t.Status.Protection
		if reported == nil || isStale {
			p.Commits, p.Stays = worse(p.Commits, metav1.ConditionUnknown), worse(p.Stays, metav1.ConditionUnknown)
			continue
		}
		p.Commits = worse(p.Commits, statusOf(reported.NoCommits == ""))
		p.Stays = worse(p.Stays, statusOf(reported.NoStays == ""))
		if reported.NoCommits == v1alpha1.ReasonNoAuthors {
			p.Gaps = append(p.Gaps, "edits get no commit, because the cluster names no authors; turn pull requests on, or set up authors")
		}
		if len(reported.Overrides) > 0 {
			p.Gaps = append(p.Gaps, "a push may have no effect, because a user has changed "+strings.Join(reported.Overrides, ", ")+" of the app in the cluster")
		}
		if reported.NoStays != "" && state.IsHeld() {
			p.Gaps = append(p.Gaps, "a refused edit does not stay live: "+reported.NoStays)
		}
	}
	switch {
	case seen.Trigger == nil:
		p.Stays = ""
	case state == Unknown && p.Stays != "": // only a holder can have the fields of a new edit kept
		p.Stays = worse(p.Stays, metav1.ConditionUnknown)
	}
	p.Gaps = slices.Compact(slices.Sorted(slices.Values(p.Gaps)))
	return p
}

func (p *Protection) addUncovered(u remedy.Uncovered) {
	p.Uncovered = append(p.Uncovered, u.Kinds...)
	if len(u.Kinds) > 0 {
		p.Gaps = append(p.Gaps, "edits of these kinds are not committed: "+text.ListFirst(u.Kinds, shownKinds))
	}
}

func statusOf(isTrue bool) metav1.ConditionStatus {
	if isTrue {
		return metav1.ConditionTrue
	}
	return metav1.ConditionFalse
}

func worse(a, b metav1.ConditionStatus) metav1.ConditionStatus {
	order := []metav1.ConditionStatus{metav1.ConditionTrue, metav1.ConditionUnknown, metav1.ConditionFalse}
	if slices.Index(order, a) > slices.Index(order, b) {
		return a
	}
	return b
}
