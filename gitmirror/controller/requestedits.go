package controller

import (
	"context"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/undo"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// planEdits returns what the edits that no run has dealt with mean for the tip. It adds their take-backs to the targets.
func planEdits(t v1alpha1.Trigger, of *targets, tip string, proven run.Proof) run.Plan {
	seen := run.Seen{
		Settings: binding.EffectiveSettings(t), Status: t.Reported(), Git: of.commits, Proven: proven, Asked: of.deploys,
		Commits: of.between("", tip), InReview: of.requests.Objects(),
	}
	_, seen.ArgoCD = t.(*v1alpha1.ArgoCDTrigger)
	for _, report := range of.bound {
		seen.Edits = append(seen.Edits, report.Undeployed...)
	}
	seen.Edits = append(seen.Edits, of.unmirrored...)
	for _, id := range of.takeBacks.Objects(false) {
		seen.Meant = append(seen.Meant, id.Reference())
	}
	of.takeBacks = append(of.takeBacks, undo.OfUndeployed(seen.Edits)...)
	return run.Decide(seen)
}

// between returns a range of commits, in which those of the targets are edits.
func (of targets) between(from, to string) run.Range {
	commits := run.Range{From: from, To: to, Writers: of.names}
	for _, report := range of.bound {
		commits.Listed = append(commits.Listed, report.Trail.Committed...)
	}
	return commits
}

// complete adds the edited objects to the request for a run.
func (r *RequestReconciler) complete(ask *v1alpha1.ApplyRequest, seen apply.Seen, st *v1alpha1.TriggerStatus, of targets, plan run.Plan) {
	correctsDrift := plan.Live && ask.Reason == v1alpha1.ApplyDrift
	if seen.ArgoCD && !correctsDrift {
		r.nameObjects(ask, of, st.AtRest.Commit)
	}
	plan.Complete(ask, st.Source != nil && st.Source.Spares && st.Due != v1alpha1.ApplySpecChanged && !seen.NotSpared)
	ask.HandOver = r.handOver(of, ask.HandOver)
}

// handOver completes the objects of a hand-over from the watches.
func (r *RequestReconciler) handOver(of targets, objects []v1alpha1.HandedObject) (all []v1alpha1.HandedObject) {
	for _, name := range of.boundNames {
		for _, o := range r.Mirror.HandOver(name, objects) {
			if !slices.ContainsFunc(all, func(known v1alpha1.HandedObject) bool { return known.UID == o.UID }) {
				all = append(all, o)
			}
		}
	}
	return all[:min(len(all), v1alpha1.MaxObjects)]
}

// releases reads HelmReleases in the cluster of the targets.
func (r *RequestReconciler) releases(ctx context.Context, of targets, names []v1alpha1.ObjectReference) []v1alpha1.EditedObject {
	if len(of.boundNames) == 0 {
		return nil
	}
	return r.Mirror.Releases(ctx, of.boundNames[0], names)
}

// wasRun reports whether the tip is applied, and not only live.
func wasRun(st *v1alpha1.TriggerStatus, tip string) bool {
	return apply.Settled(*st, tip) && !st.Request.NoRun
}

// wasNotKept reports whether the injector has failed the newest request. The next one may still spare the objects.
func wasNotKept(st *v1alpha1.TriggerStatus) bool {
	return st.Request != nil && st.Kept != nil && slices.ContainsFunc(st.Request.Keep, func(o v1alpha1.ObjectReference) bool {
		return slices.Contains(st.Kept.Failed, o)
	})
}

// nameObjects adds the edited objects to a request, if only live edits have changed the folder since the applied commit.
func (r *RequestReconciler) nameObjects(ask *v1alpha1.ApplyRequest, of targets, applied string) {
	edited, only := of.commits.Edited(of.names, applied, ask.Commit)
	mayDiffer := len(edited) > 0 || !only
	if mayDiffer && ask.Reason != v1alpha1.ApplyDrift { // if the files are the same, a push has reverted an edit that is still live
		ask.SameAs = ""
	}
	if ask.Reason == v1alpha1.ApplyRefusal {
		edited = append(edited, of.takeBacks.Objects(false)...)
	}
	if len(edited) > 0 { // a sync of only these objects would leave the dropped edits
		edited = append(edited, of.takeBacks.Objects(true)...)
	}
	var objects []v1alpha1.ObjectReference
	for _, id := range edited {
		if o := id.Reference(); !slices.Contains(objects, o) {
			objects = append(objects, o)
		}
	}
	only = only && !slices.ContainsFunc(edited, render.IsValuesFile) // a closed pull request names the file, and not its objects
	if only && len(objects) > 0 && len(objects) <= v1alpha1.MaxObjects {
		ask.EditedSince, ask.Objects = applied, objects
		ask.AllIfOutOfSync = of.commits.HasOpenRange(ask.Commit)
	}
}
