package argocd

import (
	"cmp"
	"encoding/json"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

// Automated sync that is off is the team's brake. The exception is an Application that has it off in order to get a stored hold.

// meaningOfSyncOff returns status.hold.syncOff. The meaning stays until automated sync is on again, so a switch between the holds
// neither ends a pause nor stops the deploys.
func (s State) meaningOfSyncOff(a *argocd.Application) v1alpha1.SyncOff {
	recorded := s.Trigger.Status.Hold
	switch {
	case a.Automates(), turnedOff(a) && a.HasAutomated():
		return ""
	case turnedOff(a):
		return v1alpha1.SyncOffPause
	case recorded != nil && recorded.SyncOff != "":
		return recorded.SyncOff
	case recorded == nil && s.WasHeld(): // an earlier release has begun the hold
		return v1alpha1.SyncOffHold
	}
	needsStoredHold := !s.asksForLocalHold() || s.Enforces()
	isNewToPolicy := !s.WasHeld() && s.Trigger.Labels[v1alpha1.PolicyLabel] != ""
	switch {
	case needsStoredHold && a.ParentTurnsSyncOff():
		return v1alpha1.SyncOffHold
	case s.asksForLocalHold(), isNewToPolicy, recorded.IsLocal() && a.HasParent():
		return v1alpha1.SyncOffPause
	}
	return v1alpha1.SyncOffHold // a user has asked for this hold by name
}

// observePause notes the pause of an Application whose automated sync its team has turned off, or Argo CD has paused after a
// rollback. It also notes the ways out of a rollback's pause.
func (s *State) observePause(a *argocd.Application) {
	had := s.recordedHold().Automated
	wasRemoved := had != nil && !a.HasAutomated()
	if s.syncOff == v1alpha1.SyncOffPause || wasRemoved {
		s.Trigger.PauseByApplier("the Application, whose automated sync is off", s.resumeCommand(a, had))
		return
	}
	if a.IsPausedByRollback(s.Seen.Settings) {
		s.Trigger.PauseByApplier("Argo CD, after a rollback of the Application", syncCommand(a))
		if a.Automates() { // else Argo CD does not look for the end of its pause
			s.Trigger.Pauses.OtherWays = "push a fix as the Application's condition AutoSyncPausedWarning says"
		}
		return
	}
	if s.isPausedByRollback() && s.obeysEnable(a) {
		s.Trigger.Pauses.OtherWays = "turn automated sync on"
	}
}

// resumeCommand returns the command that brings back the settings that automated sync had. If it had none, or a parent would undo
// that command, it returns the one for a single sync.
func (s State) resumeCommand(a *argocd.Application, had *v1alpha1.AutomatedSettings) string {
	wasAlwaysManual := had == nil && !turnedOff(a)
	if wasAlwaysManual || a.ParentTurnsSyncOff() {
		return syncCommand(a)
	}
	had = cmp.Or(had, &v1alpha1.AutomatedSettings{})
	staysStored := turnedOff(a) || s.syncOff == v1alpha1.SyncOffHold // with true, Argo CD could sync past the edits and the gate
	settings := argocd.Automated{Prune: had.Prune, SelfHeal: had.SelfHeal, AllowEmpty: had.AllowEmpty, Enabled: new(!staysStored)}
	text, _ := json.Marshal(settings) // it has only booleans
	return a.PatchCommand(string(text))
}

func syncCommand(a *argocd.Application) string {
	return "argocd app sync " + a.Namespace + "/" + a.Name
}

// isPausedByApplication reports whether the team has turned automated sync off, or Argo CD has paused it after a rollback.
func (s State) isPausedByApplication() bool { return s.Trigger.Pauses.ApplierBy != "" }

// pauseHasJustEnded reports whether the status still names a pause that is over. Automated sync that is on is then a user's way to
// end the pause, and no contest for the hold.
func (s State) pauseHasJustEnded() bool {
	return s.Trigger.Status.Pause != "" && !s.Seen.Trigger.Spec.Suspend
}
