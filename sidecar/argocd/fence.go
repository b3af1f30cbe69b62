package argocd

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// Argo CD deletes the objects of a deleted Application at once, so only the API server can stop that. A parent tries the
// deletion again when the trigger and the source are gone. So the annotation for the fence stays until a user releases the
// Application.

const (
	// Fence sets GatedAnnotation.
	Fence hold.Verb = "Fence"

	// Unfence removes it.
	Unfence hold.Verb = "Unfence"
)

// leave hands the Application back. Another trigger that names it does not inherit it, but adopts it anew.
func (s State) leave() hold.Action {
	s.Others = nil
	a, t := s.Seen.Application, s.Trigger
	if a == nil {
		return s.HandBack()
	}
	if s.Released() && a.Annotations[v1alpha1.GatedAnnotation] == t.Namespace+"/"+t.Name {
		return hold.Action{Verb: Unfence, Reason: v1alpha1.ReasonReleasing, Report: s.Report(), Again: true}
	}
	if s.Adopted() && s.recordedHold().Webhook != nil {
		return s.leaveWebhook()
	}
	if s.mustStayOff() {
		s.Applier.Owned = false
	}
	return s.GatedHandBack(hold.Refresh{Verb: Wake, Running: a.Annotations[refreshAnnotation] != ""}, hold.GiveUp)
}
