package run

import (
	"cmp"
	"errors"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// needsKeepingAgainstHelm reports whether the injector must keep all fields of an edit against helm-controller, which Holdfast
// does not hold. Example: alice has scaled a Deployment of a chart, and her value is in Git but not deployed. The drift
// correction of helm-controller would scale it back. The first case that matches wins.
func (p Plan) needsKeepingAgainstHelm(edit ledger.Undeployed, next nextRun) bool {
	release := p.releaseOf(edit)
	isLive := edit.State == v1alpha1.EditWaiting || edit.State == v1alpha1.EditNotDeployed || edit.State == v1alpha1.EditCommitted
	switch {
	case edit.HelmRelease == nil:
		return false
	case cannotBePushed(edit), isBeingProposed(edit), isRefused(edit): // their verdicts name the fields to keep
		return false
	case isLive && p.isNewerThanRunInFlight(edit): // the upgrade of that run may still be waiting for a hook
		return true
	case p.awaitsRepair(edit, next):
		return false
	case edit.Proposed && p.mayKeepThroughUpgrade(edit, p.seen.after(cmp.Or(edit.Base, p.unwritten().From))):
		return true
	case isInReview(edit), edit.State == v1alpha1.EditSuperseded: // until a push has run, drift correction would bring an older value back
		return release == releasePushed && !p.mayUpgrade(next.request)
	case isLive && !p.mayUpgrade(next.request): // drift correction goes on while a push waits for its run
		return !p.pushHasReplacedValue(edit)
	case p.upgradeFillsVariable(edit, next):
		return false
	case release == releasePushed: // the upgrade must be able to set what the push says
		return isLive && p.onlyEditsHaveChangedRelease(edit) && p.mayKeepThroughUpgrade(edit, p.unwritten())
	case edit.TakenBack(): // holdfast undo has restored the object, and the release still has the values of the edit
		return edit.Restored
	}
	return isLive && release != releaseTakenBack // the upgrade for a take-back may have to change the same field
}

// isNewerThanRunInFlight reports whether a run is in flight, and its commit lacks the edit.
func (p Plan) isNewerThanRunInFlight(edit ledger.Undeployed) bool {
	op := p.seen.Status.Operation
	if !op.InFlight() || op.Commit == "" {
		return false
	}
	if edit.Commit == "" {
		return edit.State == v1alpha1.EditWaiting
	}
	return !p.seen.Git.Includes(op.Commit, edit.Commit)
}

// awaitsRepair reports whether a field of an edit may have a wrong live value, which the next upgrade must be able to change.
func (p Plan) awaitsRepair(edit ledger.Undeployed, next nextRun) bool {
	repairs := p.seen.isOpen(next.request) && next.request.Reason == v1alpha1.ApplyRepair
	if repairs || p.servesManualApply(next) {
		return true
	}
	return slices.ContainsFunc(p.seen.Edits, func(other ledger.Undeployed) bool {
		return other.UID == edit.UID && other.State == v1alpha1.EditOvertaken && shareField(other.Fields, edit.Fields)
	})
}

// servesManualApply reports whether the run for holdfast apply is in flight, or may begin.
func (p Plan) servesManualApply(next nextRun) bool {
	if op := p.seen.Status.Operation; op.InFlight() {
		return op.Reason == v1alpha1.ApplyManual
	}
	return next.cleared
}

// mayUpgrade reports whether a run is about to give new values to helm-controller, or may have done so before it failed.
func (p Plan) mayUpgrade(request *v1alpha1.ApplyRequest) bool {
	asked := p.seen.isOpen(request) && !request.NoRun
	mayHaveWritten := p.Proof.failedEarly && p.seen.Status.AtRest.ReadyReason != buildFailed
	return asked || p.seen.Status.Operation.InFlight() || mayHaveWritten
}

// pushHasReplacedValue reports whether a push is known to have changed a value of a committed edit. If a user resumes the
// Kustomization, that run must be able to deploy the push.
func (p Plan) pushHasReplacedValue(edit ledger.Undeployed) bool {
	if p.releaseOf(edit) != releasePushed || !isOnBranch(edit) {
		return false
	}
	manifest, _ := p.seen.atTip(edit.InGit())
	return manifest != nil && !hasAll(manifest, p.valuesOf(edit))
}

// valuesOf returns the changes of Helm values that belong to an edit, or nil if they are not known. A status stores only their names, so
// after a restart they are read from the commit that has brought the edit to the branch.
func (p Plan) valuesOf(edit ledger.Undeployed) []object.Change {
	if len(edit.Values) > 0 || len(edit.ValueNames) == 0 || edit.Commit == "" {
		return edit.Values
	}
	changes, err := p.seen.Git.Pushed(Range{From: p.seen.Git.Parent(edit.Commit), To: edit.Commit}, object.Referred(edit.InGit()))
	if err != nil {
		return nil
	}
	var own []object.Change
	for _, change := range changes {
		names := object.ChangedPaths(ledger.ValueChanges(change)).Names()
		if !replacesObject(change) && slices.ContainsFunc(names, edit.ValueNames.Overlaps) {
			own = append(own, change)
		}
	}
	return own
}

// onlyEditsHaveChangedRelease reports whether the release of an edit counts as pushed only because of edits that need a run, such as
// one of a tag that two workloads share. Drift correction goes on until that run has written the HelmRelease.
func (p Plan) onlyEditsHaveChangedRelease(edit ledger.Undeployed) bool {
	commits := p.unwritten()
	commits.WithEffects = true
	return !p.isPushedIn(commits, target.HelmRelease(*edit.HelmRelease))
}

// mayKeepThroughUpgrade reports whether the commit or the merge of a Helm edit counts as a push, and its kept fields hide nothing of the
// upgrade for some commits. That is in doubt after a push to the chart or to a neighbouring value, such as the repository
// of an edited tag. If the edit was reset meanwhile, its kept fields would keep the old values through that upgrade.
func (p Plan) mayKeepThroughUpgrade(edit ledger.Undeployed, commits Range) bool {
	if edit.WasReset || edit.TakenBack() || p.releaseOf(edit) != releasePushed {
		return false
	}
	values := p.valuesOf(edit)
	if manifest, _ := p.seen.atTip(edit.InGit()); len(values) == 0 || manifest == nil || !hasAll(manifest, values) {
		return false
	}
	pushes, err := p.pushedToRelease(edit, commits)
	if err != nil {
		return false
	}
	own := ledger.ValueChanges(values...)
	hasParts := slices.ContainsFunc(edit.Changes, object.Change.HasParts) || len(edit.Changes) == 0
	for _, pushed := range pushes {
		mayShareField := hasNeighbour(own, pushed) || hasParts
		isOtherValue := mayShareField && !slices.ContainsFunc(own, pushed.Touches)
		if mayChangeChart(pushed) || isOtherValue {
			// A third value wins at the write. If a new chart brings the replaced value, the next correction of drift sets that.
			spec, err := p.specOf(target.HelmRelease(*edit.HelmRelease))
			return err == nil && spec.correctsDrift() && len(blindlyKept(edit, true)) == 0
		}
	}
	return true
}

// pushedToRelease returns the ValueChanges of the pushes to the HelmRelease of an edit, and to the document that has its values.
func (p Plan) pushedToRelease(edit ledger.Undeployed, commits Range) ([]object.Change, error) {
	ofValues, errValues := p.seen.Git.Pushed(commits, object.Referred(edit.InGit()))
	ofRelease, errRelease := p.seen.Git.Pushed(commits, target.HelmRelease(*edit.HelmRelease))
	return ledger.ValueChanges(slices.Concat(ofValues, ofRelease)...), errors.Join(errValues, errRelease)
}

// needsUpgradeToLast reports whether only an upgrade protects a committed edit. Example: alice edits a custom resource whose kind the
// injector does not serve. helm-controller would take her value for drift until its release has that value.
func (p Plan) needsUpgradeToLast(edit ledger.Undeployed) bool {
	if edit.HelmRelease == nil || !isOnBranch(edit) || !p.seen.keepFailed(edit.ObjectReference) {
		return false
	}
	spec, err := p.specOf(target.HelmRelease(*edit.HelmRelease))
	writesByItself := spec.correctsDrift() || spec.followsEachCommit()
	return err == nil && writesByItself
}

// hasAll reports whether a manifest has the new value of each change.
func hasAll(manifest map[string]any, changes []object.Change) bool {
	return !slices.ContainsFunc(changes, func(c object.Change) bool { return !c.In(manifest) })
}
