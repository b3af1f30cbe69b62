package why

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// applier returns the applier of the GitTarget. It is empty if that is not known.
func (m Mirror) applier() v1alpha1.ApplierReference {
	switch {
	case m.Trigger != nil:
		return m.Trigger.Applier()
	case m.Target.Spec.ApplierRef != nil:
		return m.Target.Spec.ApplierRef.Applier()
	}
	return v1alpha1.ApplierReference{}
}

// addWatched corrects the finding of a GitTarget in the mode Watch, which takes no edit to Git. It leaves other findings alone.
func (q Question) addWatched(t *v1alpha1.GitTarget, f *Finding) {
	if !t.Watches() {
		return
	}
	for _, e := range t.Status.Watched {
		if render.SameObject(e.Object, q.Object) {
			f.Watched = append(f.Watched, e)
		}
	}
	if len(f.Watched) > 0 {
		f.Events = slices.DeleteFunc(f.Events, func(e Event) bool {
			return e.Reason == v1alpha1.ReasonEditWatched || e.Reason == v1alpha1.ReasonEditWatchedUndone
		})
	}
	hasFault := slices.Contains([]Code{GitTargetNotReady, WatchRuleNotReady, PushBlocked}, f.code())
	isWatched := f.State == editstate.Mirrored || f.State == editstate.Waiting || len(f.Watched) > 0
	if !isWatched {
		return
	}
	if hasFault {
		f.Notes = append(f.Notes, *f.Reason)
	}
	f.State, f.Reason = editstate.Watched, OnlyWatched.inState(v1alpha1.EditWatched)
}
