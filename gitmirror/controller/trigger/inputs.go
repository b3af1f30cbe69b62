package trigger

import (
	"cmp"
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// observed is all that one reconcile knows of a trigger. Its methods make the inputs of the two cores.
type observed struct {
	now     time.Time
	trigger v1alpha1.Trigger // its status has the commit that it skips
	skipKey string           // see binding.SkipKey
	targets targets
	branch  apply.Branch
	parent  apply.Parent
	holder  apply.HolderClaim
	memory  *remembered
	claimed run.Claimable // nil unless Argo CD keeps the fields itself

	mayBeListed bool

	annotated []v1alpha1.IgnoredFields // for status.ignoredByAnnotation
}

// observe reads the GitTargets of a trigger, and brings the memory of the trigger up to date.
func (r *Reconciler) observe(ctx context.Context, t v1alpha1.Trigger) (observed, error) {
	now := r.Clock.Now().UTC() // an edit that comes while the targets are read must count as newer than the request
	skipKey, err := r.joinSkips(ctx, t)
	if err != nil {
		return observed{}, err
	}
	targets, err := r.targets(ctx, t)
	if err != nil {
		return observed{}, err
	}
	st := t.Reported()
	memory := r.recall(t)
	branch := apply.Fold(targets.bound, targets.others, now.Add(-t.Common().MaxWait.Duration)).Follow(targets.unfetchedFor(t))
	if len(targets.bound) > 0 {
		memory.targets = targets.names
	} else { // a hand-back waits for the edits of GitTargets that were just deleted
		branch.Busy = branch.Busy || slices.ContainsFunc(memory.targets, r.Mirror.HasEdits)
		branch.Blind = targets.starting
	}
	lease := r.Lease(st.Holder)
	memory.Memory = memory.Moved(branch, targets.commits.Same).Saw(*st, branch.Tip, lease, now)

	parent := parentOf(t, targets, branch.Tip)
	switch {
	case parent.Outrun:
		memory.repairOwed = true
	case !branch.Blind && !branch.Busy && wasRun(st, branch.Tip):
		memory.repairOwed = false
	}
	if memory.repairOwed || !memory.AppliedSince(targets.rewoundAt) {
		targets.repairPending = true
		targets.repairSince = cmp.Or(targets.repairSince, targets.rewoundAt, branch.MovedAt)
	}
	holder := memory.Holder(*st, lease, now)
	seen := observed{now: now, trigger: t, skipKey: skipKey, targets: targets, branch: branch, parent: parent, holder: holder, memory: memory}
	if seen.mayBeListed, err = r.mayBeListed(ctx, seen); err != nil {
		return observed{}, err
	}
	if st.Source.KeepsByClaims() {
		seen.claimed = r.Mirror.Claimable(ctx, targets.boundNames)
	}
	switch {
	case st.Source == nil, st.Source.Claims == nil:
	case branch.Blind:
		seen.annotated = st.IgnoredByAnnotation
	default:
		seen.annotated = r.Mirror.IgnoredByAnnotation(targets.boundNames)
	}
	return seen, nil
}

// edits returns the input of run.Decide.
func (o observed) edits() run.Seen {
	_, isArgoCD := o.trigger.(*v1alpha1.ArgoCDTrigger)
	isPushing := apply.Fold(o.targets.bound, o.targets.others, o.now).Busy // with this time, no stuck edit makes a branch busy
	return run.Seen{
		HandsOver:  binding.HandsOver(o.trigger),
		Status:     o.trigger.Reported(),
		ArgoCD:     isArgoCD,
		Git:        o.targets.commits,
		Commits:    o.targets.between("", o.branch.Tip),
		Fetched:    o.targets.fetched(),
		Proven:     o.memory.proof,
		Edits:      o.targets.edits,
		ShortStays: o.targets.shortStays,
		TakeBacks:  o.targets.takeBacks,
		UserWaits:  o.targets.deploys,
		Rewound:    !o.memory.AppliedSince(o.targets.rewoundAt),
		Targets:    o.targets.all,
		MustWait:   isPushing || o.branch.Suspended,
		Overdue:    o.branch.Stuck,
		HasReview:  o.branch.Review.Request != "",
		FetchFails: o.branch.FetchErr != "",
		Blind:      o.branch.Blind,

		Claimed:      o.claimed,
		NeededAtEdit: o.isNeededAtEdit(),
	}
}

func (o observed) isNeededAtEdit() bool {
	st := o.trigger.Reported()
	return st.Due == v1alpha1.ApplyDependency && st.AtRest != nil && o.targets.commits.EndsWithEdit(st.AtRest.Commit, o.branch.Tip)
}

// timing returns the input of apply.Decide. newID is the id that a new request gets.
func (o observed) timing(plan run.Plan, newID string) apply.Seen {
	t, spec, st := o.trigger, o.trigger.Common(), o.trigger.Reported()
	flux, isFlux := t.(*v1alpha1.FluxTrigger)
	branch := o.branch.WithReviewOf(plan.Protection)
	branch.TakeBack = plan.TakeBacks.Due(apply.Settled(*st, branch.Tip))
	return apply.Seen{
		Now:               o.now,
		Branch:            branch,
		Held:              apply.TakesCommits(*st) && t.GetDeletionTimestamp().IsZero(),
		Started:           apply.Started(t),
		Due:               st.Due,
		Missing:           status.HolderMissing(conditions.Trigger(t, o.holder, o.now)) != nil,
		Operation:         st.Operation,
		Recreated:         apply.Recreated(*st),
		QuietPeriod:       spec.QuietPeriod.Duration,
		PushDelay:         spec.PushDelay,
		MaxWait:           spec.MaxWait.Duration,
		ArgoCD:            !isFlux,
		RunIfTouched:      isFlux && !binding.RunsAtEachPush(flux),
		MayBeListed:       o.mayBeListed,
		DeployAnyway:      status.ApplyCommand(v1alpha1.KindOf(t), t.GetNamespace(), t.GetName()),
		Request:           st.Request,
		HasPush:           st.Request != nil && o.targets.commits.HasPush(st.Request.Commit, branch.Tip),
		Handled:           st.LastHandledRequest,
		Memory:            o.memory.Memory,
		RepairSince:       o.targets.repairSince,
		RewoundAt:         o.targets.rewoundAt,
		Hurry:             o.targets.hurry || bringsValues(st, o.targets, branch.Tip),
		Parent:            o.parent,
		Saving:            o.targets.saving,
		NewID:             newID,
		SameAs:            plan.SameAs,
		LiveSince:         plan.LiveSince,
		Owed:              plan.Owed(),
		RevertNeedsHolder: plan.RevertNeedsHolder(),
		Protection:        plan.Protection,
		NotSpared:         plan.SkipFailed(),
		ManualNotSpared:   isNotSkipped(st.LastHandledManual) || isNotSkipped(st.LastHandledReconcile),
	}
}

func isNotSkipped(answer *v1alpha1.HandledRequest) bool { return answer != nil && answer.NotSpared }

// between returns a range of commits, in which those of the targets are edits.
func (of targets) between(from, to string) run.Range {
	commits := run.Range{From: from, To: to, Writers: of.names}
	for _, report := range of.bound {
		commits.Listed = append(commits.Listed, report.Trail.Committed...)
	}
	return commits
}

// unfetchedFor returns what Branch.Follow needs, or nil if gitmirror can fetch the branch. The source's commit counts only once the
// hold has begun.
func (of targets) unfetchedFor(t v1alpha1.Trigger) *apply.Unfetched {
	if of.unfetched != nil && t.Reported().AtRest == nil {
		return &apply.Unfetched{Err: of.unfetched.Err}
	}
	return of.unfetched
}

// fetched returns the newest commit that gitmirror has fetched for the bound GitTargets, or "".
func (of targets) fetched() string {
	if len(of.bound) == 0 {
		return ""
	}
	return of.bound[len(of.bound)-1].Tip
}

// untilUnfetchable returns how long the fetches must still fail before the commit of the applier's source counts. It is 0 if no
// such moment is ahead. No event tells of that moment.
func (o observed) untilUnfetchable() (wait time.Duration) {
	for _, report := range o.targets.bound {
		if report.FetchFails {
			wait = apply.Sooner(wait, max(report.ErrSince.Add(core.FetchPatience).Sub(o.now), 0))
		}
	}
	return wait
}

// wasRun reports whether a run has applied the tip. It reports false if the tip is live without a run.
func wasRun(st *v1alpha1.TriggerStatus, tip string) bool {
	return apply.Settled(*st, tip) && !st.Request.NoRun
}

// liveObjects implements run.Cluster for one reconcile, with the GitTargets that bind the trigger.
type liveObjects struct {
	ctx     context.Context
	mirror  Mirror
	targets []types.NamespacedName
}

func (l liveObjects) HandOver(objects []v1alpha1.HandedObject) (all []v1alpha1.HandedObject) {
	for _, name := range l.targets {
		for _, o := range l.mirror.HandOver(name, objects) {
			if !slices.ContainsFunc(all, func(known v1alpha1.HandedObject) bool { return known.UID == o.UID }) {
				all = append(all, o)
			}
		}
	}
	return all[:min(len(all), v1alpha1.MaxObjects)]
}

func (l liveObjects) Releases(names []v1alpha1.ObjectReference) []v1alpha1.EditedObject {
	if len(l.targets) == 0 {
		return nil
	}
	return l.mirror.Releases(l.ctx, l.targets[0], names)
}
