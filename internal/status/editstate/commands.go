package editstate

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Commands makes the commands that messages offer for the edits of one GitTarget.
type Commands struct {
	GitTarget types.NamespacedName

	// InOtherCluster lets each command name the GitTarget. Holdfast cannot know the name of the user's context. With the wrong one, such
	// a command fails, and changes no object of the same name. It also needs no right in Holdfast's cluster.
	InOtherCluster bool
}

// Keep returns the command that commits the temporary edit of an object.
func (c Commands) Keep(o v1alpha1.ObjectReference) string {
	command := "holdfast save" + withNamespace("-n", o) + " --keep " + argumentFor(o)
	if c.InOtherCluster {
		command += withNamespace("--from", o) + " " + c.GitTarget.String()
	}
	return command
}

// Undo returns the command that takes back the newest edit of an object.
func (c Commands) Undo(o v1alpha1.ObjectReference) string {
	command := "holdfast undo " + argumentFor(o) + withNamespace("-n", o)
	if c.InOtherCluster {
		command += withNamespace("--from", o) + " --target " + c.GitTarget.String()
	}
	return command
}

// withNamespace returns a flag with the namespace of an object, or "" for a cluster-scoped one.
func withNamespace(flag string, o v1alpha1.ObjectReference) string {
	if o.Namespace == "" {
		return ""
	}
	return " " + flag + " " + status.ShellWord(o.Namespace)
}

func argumentFor(o v1alpha1.ObjectReference) string {
	return status.ShellWord(status.KindArgument(o) + "/" + o.Name)
}
