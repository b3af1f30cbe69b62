package editstate

import (
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/holdback"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Seen is a GitTarget as a reader has it. Its methods give the states and the next steps of the edits in its status.
type Seen struct {
	Target   *v1alpha1.GitTarget
	Commands Commands
}

// In returns a GitTarget with commands that work for each reader.
func In(t *v1alpha1.GitTarget) Seen {
	name := types.NamespacedName{Namespace: t.Namespace, Name: t.Name}
	return Seen{Target: t, Commands: Commands{GitTarget: name, InOtherCluster: !binding.MirroredCluster(t).IsHome()}}
}

// Undo returns the step that takes back the newest edit of an object. It is empty if gitmirror would refuse each undo of that object.
func (s Seen) Undo(o v1alpha1.ObjectReference) Step {
	if !s.takesRequests() || s.Target.Spec.Suspend || o.Group == rbacv1.GroupName {
		return Step{}
	}
	return Step{"to take the object's newest edit back, run", s.Commands.Undo(o)}
}

// UndoOf returns the step that takes back the edit that an object got at that time. It is empty if holdfast undo would take back a
// newer, committed edit in its place.
func (s Seen) UndoOf(o v1alpha1.ObjectReference, at metav1.Time) Step {
	for _, e := range s.Target.Status.Committed {
		isInForce := e.Undoes == "" && For(Of(e)).Stage != TakenBack
		if isInForce && e.At.After(at.Time) && render.SameObject(e.Object, o) {
			return Step{}
		}
	}
	return s.Undo(o)
}

// takesRequests reports whether holdfast undo and holdfast save can work for the GitTarget.
func (s Seen) takesRequests() bool {
	if namesNoAuthors(s.Target) {
		return false
	}
	return binding.MirroredCluster(s.Target).IsHome() || s.Target.Spec.AllowedCommitRequests != nil
}

// namesNoAuthors reports whether the cluster of a GitTarget seems not to tell gitmirror who makes a request. holdfast undo and holdfast
// save are refused there. A team may not read the KubeProvider, so the edits in the status decide.
func namesNoAuthors(t *v1alpha1.GitTarget) bool {
	var authors string
	for _, edit := range t.Status.Refused {
		if edit.Code == holdback.NoAuthors {
			return true
		}
		authors += edit.Author
	}
	for _, edit := range t.Status.Committed {
		authors += edit.Author
	}
	for _, edit := range t.Status.Waiting {
		if edit.State == v1alpha1.EditSeen { // its author may still arrive
			return false
		}
		authors += edit.Author
	}
	return authors == "" && !binding.MirroredCluster(t).IsHome()
}
