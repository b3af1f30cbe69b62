package object

import "github.com/holdfast-gitops/holdfast/api/v1alpha1"

// ControlsOf returns the fields of a kind that give commands to its controller: those that restart, pause and promote write in a
// Rollout of Argo Rollouts. They steer one release, so their changes are no edits. If a manifest sets such a field, the applier
// still applies that value.
func ControlsOf(group, kind string) []v1alpha1.UndoneField {
	if group != "argoproj.io" || kind != "Rollout" {
		return nil
	}
	return []v1alpha1.UndoneField{
		{Path: []v1alpha1.FieldStep{{Key: "spec"}, {Key: "restartAt"}}},
		{Path: []v1alpha1.FieldStep{{Key: "spec"}, {Key: "paused"}}},
	}
}
