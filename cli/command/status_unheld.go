package command

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/adopt"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// unheldRows returns a row for each applier of a namespace that none of the rows is about. An empty namespace means all.
func unheldRows(ctx context.Context, c client.Client, namespace string, rows []overviewRow) ([]overviewRow, error) {
	unheld, err := adopt.FindUnheld(ctx, c, namespace, func(applier v1alpha1.ApplierReference) bool {
		return slices.ContainsFunc(rows, func(r overviewRow) bool { return r.isAbout(ctx, c, applier) })
	})
	var added []overviewRow
	for _, u := range unheld {
		added = append(added, overviewRow{
			Kind: u.Kind, Namespace: u.Namespace, Name: u.Name, Applier: u.Kind + "/" + u.Name,
			Held: metav1.ConditionFalse, HeldReason: v1alpha1.ReasonNotHeld,
			Problems: []overviewProblem{{Reason: v1alpha1.ReasonNotHeld, Message: inOneLine(u.Why)}},
		})
	}
	return added, err
}

// isAbout reports whether the trigger or the watch of a row names an applier. A row lacks the applier's namespace, and many
// tenants can have a Kustomization of the same name.
func (r overviewRow) isAbout(ctx context.Context, c client.Client, applier v1alpha1.ApplierReference) bool {
	if r.Applier != applier.Kind+"/"+applier.Name {
		return false
	}
	if r.Watches {
		return r.watchedNamespace == applier.Namespace
	}
	trigger := access.TriggerOfKind(r.Kind)
	err := c.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: r.Name}, trigger)
	return err == nil && trigger.Applier() == applier
}

// inOneLine returns a problem with its remedy. It leaves out a remedy's lines unless they are one command.
func inOneLine(p remedy.Problem) string {
	parts := []string{p.Message}
	switch {
	case len(p.Lines) == 1:
		parts = append(parts, p.Remedy+": "+p.Lines[0])
	case len(p.Lines) > 1:
		parts = append(parts, "holdfast adopt --dry-run prints what to change")
	case p.Remedy != "":
		parts = append(parts, p.Remedy)
	}
	return strings.Join(parts, "; ")
}
