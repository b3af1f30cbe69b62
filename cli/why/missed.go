package why

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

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
