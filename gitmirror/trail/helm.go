package trail

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// An apply only gives values to helm-controller. So an edit of an object of a HelmRelease is applied when its release is deployed.

const (
	// followClosely is how long after an apply the releases are read each time. Later they are read every followEvery.
	followClosely = time.Minute
	followEvery   = 10 * time.Second
)

// Upgrade is what has become of the values that a HelmRelease has now. The zero Upgrade has not ended.
type Upgrade struct {
	Deployed   bool
	Failed     bool
	RolledBack bool   // after it has failed
	Remedy     string // of capture.RemedyFor
}

// failures are the values of HelmEdit.Failure.
const (
	failed     = "has failed"
	rolledBack = "has failed, and was rolled back"
)

// withApply returns an edit after the first apply of a commit that has it.
func withApply(edit v1alpha1.CommittedEdit, commit string) v1alpha1.CommittedEdit {
	if !edit.Helm.OfHelmRelease() {
		edit.AppliedWith = commit
		return edit
	}
	helm := *edit.Helm
	helm.AppliedWith, edit.Helm = commit, &helm
	return edit
}

// awaitsUpgrade reports whether helm-controller has the values of an edit, and has not deployed them.
func awaitsUpgrade(edit v1alpha1.CommittedEdit) bool {
	return edit.Helm != nil && edit.Helm.AppliedWith != "" && edit.AppliedWith == ""
}

// Upgrading returns the edits whose releases are to be read now. Call TakeUpgrade with the result for each.
func (t *Trail) Upgrading(now time.Time) []v1alpha1.CommittedEdit {
	if t.followed.applied != t.Applied {
		t.followed = following{applied: t.Applied, since: now}
	}
	if now.Sub(t.followed.since) > followClosely && now.Sub(t.followed.last) < followEvery {
		return nil
	}
	t.followed.last = now
	return slices.DeleteFunc(slices.Clone(t.Committed), func(edit v1alpha1.CommittedEdit) bool { return !awaitsUpgrade(edit) })
}

// following says when the releases were read.
type following struct {
	applied     string // the newest applied commit
	since, last time.Time
}

// TakeUpgrade notes what has become of the upgrade for an edit. It returns the edit as it is now, and whether it has changed.
func (t *Trail) TakeUpgrade(edit v1alpha1.CommittedEdit, u Upgrade) (_ v1alpha1.CommittedEdit, changed bool) {
	i := indexOf(t.Committed, edit)
	if i < 0 || !awaitsUpgrade(t.Committed[i]) {
		return edit, false
	}
	edit = t.Committed[i]
	helm := *edit.Helm
	switch {
	case u.Deployed:
		edit.AppliedWith, helm.Failure = helm.AppliedWith, ""
	case u.RolledBack && helm.Failure != rolledBack:
		helm.Failure = rolledBack
	case u.Failed && helm.Failure == "":
		helm.Failure = failed
	case u.Failed && helm.Remedy != u.Remedy:
	default:
		return edit, false
	}
	helm.Remedy = u.Remedy
	edit.Helm, t.Committed = &helm, slices.Clone(t.Committed)
	t.Committed[i] = edit
	return edit, true
}
