package flux

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/apis/meta"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

// fetchPrefix starts every token with which a holder asks for a fetch. The id of the request follows, so a later pass
// recognises the fetch.
const fetchPrefix = "holdfast-fetch-"

// serve takes the next request, brings the GitRepository to its commit, and records the operation. It has no other effect in
// the pass that records.
func (s State) serve() hold.Action {
	ask, act := s.nextAsk()
	if ask == nil {
		return act
	}
	commit := status.CommitOf(s.Applier.Tip)
	switch {
	case commit != "" && commit == ask.Commit:
	case !s.hasFetched(ask):
		return s.fetch(ask)
	case ask.Judged != "" && commit != ask.Judged:
		return s.AwaitJudgement(ask)
	case !ask.Tip && (!ask.OrNewer || s.protectsEdits(ask)):
		return s.Answer(ask, v1alpha1.OutcomeStale, "the branch is at "+s.Applier.Tip)
	case s.Satisfies(ask, commit):
		return s.Answer(ask, v1alpha1.OutcomeCurrent, s.Applier.Applied+" is applied already")
	}
	if s.copyLags() {
		return s.awaitCopy()
	}
	spare := slices.Concat(ask.Spare, s.Seen.Changed)
	if why := s.cannotSkip(); len(spare) > 0 && why != "" {
		return s.refuseSkipping(ask, commit, why)
	}
	if len(spare) > v1alpha1.MaxObjects {
		return s.refuseSkipping(ask, commit, fmt.Sprintf("it would have to skip over %d objects", v1alpha1.MaxObjects))
	}
	if why := s.cannotPin(); len(ask.Keep) > 0 && !s.Local && why != "" {
		return s.refuseSkipping(ask, commit, why)
	}
	if act, waits := s.AwaitKept(ask); waits {
		return act
	}
	if !s.Seen.Turn.May(round.Start) {
		return s.awaitTurn()
	}
	if act, waits := s.AwaitEdits(ask); waits {
		return act
	}
	op := s.OperationFor(ask, commit)
	op.Message = "the apply is about to begin"
	op.SourceRef, op.SelfContained = s.repository().String(), ask.SelfContained && commit == ask.Commit
	op.Generation, op.Controller = s.Seen.Kustomization.Generation, s.Seen.Controller.Leader
	if len(spare) > 0 {
		op.Sparing = s.skipping(spare)
	}
	if s.freezesSourceItself(ask, op) {
		op.FreezeToken = s.FreshToken + "-freeze"
	}
	if s.Seen.ChangedErr != nil {
		return s.retryChangedOrRecord(ask, op)
	}
	return s.WarnIfBlind(s.record(ask, op))
}

// freezesSourceItself reports whether op keeps its source suspended until its end. Under a local hold it does so only if it must pin
// its commit, and a stored hold on the same source keeps the round from doing that.
func (s State) freezesSourceItself(ask *hold.Ask, op v1alpha1.Operation) bool {
	if !s.Local {
		return s.Seen.Controller.CancelsHealthChecks
	}
	pins := s.needsStillSource(op) || s.willNeedStillSource(ask)
	return pins && s.Seen.Turn.Serial
}

// nextAsk returns what needs a run. Flux alone runs for each push, and so does a held Kustomization if its trigger
// asks for that, unless it applies a copy. A commit of others' live edits is no push.
func (s State) nextAsk() (*hold.Ask, hold.Action) {
	ask, act := s.NextAsk()
	if ask == nil {
		return nil, act
	}
	if s.runsWithoutFetch(ask) {
		ask.Commit = status.CommitOf(s.Applier.Tip)
	}
	maySkip := ask.Reason != v1alpha1.ApplyForeignCommit || !binding.RunsAtEachPush(s.Seen.Trigger) || s.runsOnlyForOwnFiles()
	if maySkip && s.Satisfies(ask, ask.SameAs) {
		return nil, s.Answer(ask, v1alpha1.OutcomeCurrent, "the folder says the same as at "+ask.SameAs+", which is applied")
	}
	return ask, act
}

// fetchToken returns the token of the fetch for ask.
func fetchToken(ask *hold.Ask) string { return fetchPrefix + ask.ID + ask.Clearance }

// hasFetched reports whether the source has a commit that is not older than ask.
func (s State) hasFetched(ask *hold.Ask) bool {
	own := s.Seen.GitRepository.Status.LastHandledReconcileAt == fetchToken(ask) && s.fetchFailure() == ""
	shared := s.Seen.Turn.Fetched && s.Seen.Turn.Commit == status.CommitOf(s.Applier.Tip) // else the Line has read the source at another time
	return s.Applier.Tip != "" && (own || shared)
}

// fetch asks source-controller to fetch the branch, once for each request, and answers if that failed. It
// waits for the fetch of another holder, because that holder would not recognise another token.
func (s State) fetch(ask *hold.Ask) hold.Action {
	g := s.Seen.GitRepository
	token, newest, handled := fetchToken(ask), g.Annotations[meta.ReconcileRequestAnnotation], g.Status.LastHandledReconcileAt
	if handled == token {
		return s.Answer(ask, v1alpha1.OutcomeRequestFailed, s.fetchFailure())
	}
	if !s.Seen.Turn.May(round.Fetch) || ownership.Round(g) != "" {
		return s.awaitTurn()
	}
	what := "commit " + ask.Commit
	if ask.Tip {
		what = "the newest commit of the branch"
	}
	r := s.Report()
	r.Progress = fmt.Sprintf("waiting for source-controller to fetch %s into GitRepository %s/%s", what, g.Namespace, g.Name)
	act := hold.Action{Reason: v1alpha1.ReasonProgressing, Report: r}
	if newest == token || strings.HasPrefix(newest, fetchPrefix) && newest != handled {
		return act
	}
	act.Verb, act.Token, act.Guarded = hold.Fetch, token, true
	return act
}

// fetchFailure returns why the last fetch brought nothing, or "". A round freezes a source only between fetches.
func (s State) fetchFailure() string {
	g := s.Seen.GitRepository
	name := "GitRepository " + g.Namespace + "/" + g.Name
	switch failure := sourceFailure(g); {
	case g.Spec.Suspend && ownership.Round(g) == "":
		return name + " is suspended and fetches nothing; resume it (spec.suspend)"
	case failure != "":
		return failure
	case s.Applier.Tip == "":
		return name + " has no artifact"
	}
	return ""
}
