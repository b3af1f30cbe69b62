package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// InReview returns the message for an open pull request.
func InReview(r v1alpha1.PullRequest) string {
	text := fmt.Sprintf("%s has live edits in review", r)
	if r.ObjectCount == 0 {
		text = fmt.Sprintf("%s has no live edit any more", r)
	}
	return strings.Join(append([]string{text}, remarks(r)...), "; ")
}

// AllInReview is InReview for one request or more. The addresses come first, because a long message is cut.
func AllInReview(requests []v1alpha1.PullRequest) string {
	if len(requests) == 1 {
		return InReview(requests[0])
	}
	var names, details []string
	for _, r := range requests {
		names = append(names, cmp.Or(r.URL, r.Branch))
		name := "Branch " + r.Branch
		if r.Number != 0 {
			name = fmt.Sprint("Request ", r.Number)
		}
		if own := remarks(r); len(own) > 0 {
			details = append(details, " "+name+": "+strings.Join(own, "; ")+".")
		}
	}
	return fmt.Sprintf("live edits are in review in %d pull requests (%s).%s", len(requests), strings.Join(names, ", "), strings.Join(details, ""))
}

// DeletionWaits is the remark on a pull request that deletes an object.
const DeletionWaits = "it deletes an object, so a held app waits until the review ends"

// Deletes reports whether one of the objects in review is deleted.
func Deletes(objects []v1alpha1.ReviewedObject) bool {
	return slices.ContainsFunc(objects, func(o v1alpha1.ReviewedObject) bool { return o.Action == v1alpha1.EditDelete })
}

func remarks(r v1alpha1.PullRequest) (all []string) {
	if r.Message != "" {
		all = append(all, r.Message)
	}
	if Deletes(r.Objects) {
		all = append(all, DeletionWaits)
	}
	return all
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
func DeleteCommand(o v1alpha1.ObjectReference) string { return Kubectl("delete", o) }

// Kubectl returns the beginning of a command for one object, with its names quoted for a shell.
func Kubectl(verb string, o v1alpha1.ObjectReference) string {
	command := fmt.Sprintf("kubectl %s %s %s", verb, text.ShellWord(KindArgument(o)), text.ShellWord(o.Name))
	if o.Namespace != "" {
		command += " -n " + text.ShellWord(o.Namespace)
	}
	return command
}
