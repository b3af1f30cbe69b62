package status

import (
	"fmt"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// InReview returns the message for an open pull request.
func InReview(r v1alpha1.PullRequest) string {
	text := fmt.Sprintf("%s has live edits in review", r)
	if r.ObjectCount == 0 {
		text = fmt.Sprintf("%s has no live edit any more", r)
	}
	if r.Message != "" {
		text += "; " + r.Message
	}
	return text
}

// PullRequestFailed returns the message for a pull request that cannot be opened, read or updated.
func PullRequestFailed(r v1alpha1.PullRequest, cause string) string {
	return fmt.Sprintf("%s; the edits of %s stay live, and gitmirror tries again", cause, r)
}

// KindArgument returns the kind of an object for a command of kubectl or holdfast, such as service.serving.knative.dev. It leaves
// out a group without a dot, such as apps: that is built in, and both commands prefer it.
func KindArgument(o v1alpha1.ObjectReference) string {
	kind := strings.ToLower(o.Kind)
	if strings.Contains(o.Group, ".") {
		return kind + "." + o.Group
	}
	return kind
}

// DeleteCommand returns the command that deletes a live object.
func DeleteCommand(o v1alpha1.ObjectReference) string {
	command := fmt.Sprintf("kubectl delete %s %s", ShellWord(KindArgument(o)), ShellWord(o.Name))
	if o.Namespace != "" {
		command += " -n " + ShellWord(o.Namespace)
	}
	return command
}
