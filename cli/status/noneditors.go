package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/cli/why"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// nonEditorsShownFor is how long holdfast status names the write of a service account that is no editor.
const nonEditorsShownFor = 24 * time.Hour

// nonEditor is a service account that has changed mirrored objects lately, and is no editor.
type nonEditor struct {
	ServiceAccount string   `json:"serviceAccount"`
	Objects        []string `json:"objects"`
	Remedy         string   `json:"remedy"`
}

// nonEditorsOf returns the service accounts whose recent writes a GitTarget has left out, and that are still no editors.
func nonEditorsOf(t *v1alpha1.GitTarget, applier v1alpha1.ApplierReference, now time.Time) (all []nonEditor) {
	editors := capture.Editors{Listed: t.Spec.EditorsOrDefault()}
	for _, edit := range t.Status.Missed {
		account := capture.AccountOf(edit.Author)
		isLeftOut := edit.Cause == v1alpha1.MissedNotAnEditor && editors.ExcludesAccount(account) != ""
		if !isLeftOut || now.Sub(edit.At.Time) > nonEditorsShownFor {
			continue
		}
		i := slices.IndexFunc(all, func(known nonEditor) bool { return known.ServiceAccount == account })
		if i < 0 {
			i = len(all)
			all = append(all, nonEditor{ServiceAccount: account, Remedy: why.HowToAddEditor(t, applier, account)})
		}
		all[i].Objects = append(all[i].Objects, object.Referred(edit.Object).String())
	}
	return all
}

// applier returns the Kustomization or Application of a row. Its name is empty if the row has none.
func (r overviewRow) applier() v1alpha1.ApplierReference {
	kind, name, _ := strings.Cut(r.Applier, "/")
	namespace := cmp.Or(r.applierNamespace, r.Namespace)
	return v1alpha1.ApplierReference{Kind: kind, NamespacedReference: v1alpha1.NamespacedReference{Namespace: namespace, Name: name}}
}

// printNonEditors prints those service accounts below the table.
func printNonEditors(out io.Writer, rows []overviewRow) {
	for _, r := range rows {
		for _, e := range r.NonEditors {
			command.PrintLine(out, "")
			command.PrintLine(out, fmt.Sprintf("%s/%s: service account %s is no editor, so Git did not get its edits of %s",
				r.Namespace, r.Name, e.ServiceAccount, text.ListFirst(e.Objects, shownLeftOut)))
			command.PrintLine(out, "  to commit its later edits, "+e.Remedy)
		}
	}
}
