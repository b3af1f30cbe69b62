package why

import (
	"fmt"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// explainMissed returns the state of an object whose newest edit Git will not get.
func explainMissed(edit *v1alpha1.MissedEdit, m Mirror) (editstate.State, *Reason) {
	account := capture.AccountOf(edit.Author)
	switch {
	case edit.Cause == v1alpha1.MissedReset:
		return editstate.WasReset, &Reason{Code: Code(edit.Code), Message: editstate.Reset.Meaning, Remedy: editstate.Reset.Remedy}
	case edit.Cause == v1alpha1.MissedEditorUnproven:
		return editstate.NotMirrored, &Reason{
			Code:    Code(capture.EditorUnproven),
			Message: "this edit is not committed, because its author is not known, and its field manager may be that of a program",
			Remedy:  "make the change in Git",
		}
	case account == "":
		return editstate.NotMirrored, &Reason{
			Code:    Code(capture.NotAnEditor),
			Message: "this edit is not committed, because spec.editors.excludedUsers of the GitTarget has its author",
			Remedy:  "make the change in Git",
		}
	}
	return editstate.NotMirrored, &Reason{
		Code:    Code(capture.NotAnEditor),
		Message: fmt.Sprintf("this edit is not committed, because service account %s is no editor", account),
		Remedy:  "make the change in Git. To commit the later edits of that account, " + HowToAddEditor(m.Target, m.applier(), account),
	}
}

// HowToAddEditor says how a service account, as namespace/name, becomes an editor of a GitTarget. applier may be empty.
func HowToAddEditor(t *v1alpha1.GitTarget, applier v1alpha1.ApplierReference, account string) string {
	flag := " --editor " + text.ShellWord(account)
	switch {
	case t.Labels[v1alpha1.PolicyLabel] == policy.NameForAll: // for another policy, the command names the selection that it needs
		return "run: holdfast adopt -n " + t.Namespace + " --all" + flag
	case applier.Name != "":
		return "run: " + status.AdoptCommand(applier) + flag
	}
	return "add it to spec.editors.serviceAccounts of the GitTarget"
}
