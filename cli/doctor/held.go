package doctor

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/adopt"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status/appstate"
)

// HeldCheck is the name of the check that warns of the apps that are not held.
const HeldCheck = "held"

// NotHeld follows the name of a Kustomization or an Application that is not held, in a problem of the check "held".
const NotHeld = " is not held"

// readUnheld notes each Kustomization and Application that is not held, with the reason.
func (g gatherer) readUnheld(ctx context.Context) error {
	var policies v1alpha1.HoldPolicyList
	_ = g.client.List(ctx, &policies) // the cluster may lack the kind, which another check reports
	for _, list := range []v1alpha1.TriggerList{&v1alpha1.FluxTriggerList{}, &v1alpha1.ArgoCDTriggerList{}} {
		if err := g.client.List(ctx, list); client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) {
			return fmt.Errorf("list the triggers: %w", err)
		}
		for _, t := range list.Triggers() {
			g.noteTrigger(t, policies.Items)
		}
	}
	for _, t := range g.Targets {
		if ref := t.Spec.ApplierRef; ref != nil {
			g.noteUnheld(ref.Applier(), *remedy.Problemf("it is only watched").Mend("to hold it, run holdfast adopt without --watch"))
		}
	}
	unheld, err := adopt.FindUnheld(ctx, g.client, "", nil)
	for _, u := range unheld {
		if u.SelfManaged {
			g.SelfManaged = append(g.SelfManaged, u.String())
		} else if !u.OnlyParent && !u.NothingToMirror {
			g.noteUnheld(u.ApplierReference, u.Why)
		}
	}
	return err
}

// noteTrigger notes why a trigger does not hold its applier, or what a HoldPolicy or a gate reports although it does. The other
// problems of a held app are no matter of the install, and holdfast status shows them.
func (f *Facts) noteTrigger(t v1alpha1.Trigger, policies []v1alpha1.HoldPolicy) {
	app := appstate.Of(appstate.Seen{Trigger: t, Policies: policies, Gates: f.Sources})
	switch {
	case app.State == appstate.Unknown:
		f.Unheld = append(f.Unheld, *remedy.Problemf("%s: no running holder says whether it is held", t.Applier()))
	case !app.State.IsHeld() && len(app.Problems) > 0:
		f.noteUnheld(t.Applier(), *remedy.Problemf("its %s says: %s", v1alpha1.KindOf(t), app.Problems[0].Message))
	default:
		for _, p := range app.Problems {
			if p.Policy != "" || p.Reason == v1alpha1.ReasonUnknownKind {
				f.Unheld = append(f.Unheld, *remedy.Problemf("%s: %s", t.Applier(), p.Message))
			}
		}
	}
}

func (f *Facts) noteUnheld(applier v1alpha1.ApplierReference, why remedy.Problem) {
	why.Message = applier.String() + NotHeld + ": " + why.Message
	f.Unheld = append(f.Unheld, why)
}

// held warns of the appliers that are not held. Some are left out on purpose, so that fails no install. An applier that manages
// Flux or Argo CD itself is named, and causes no warning.
func (f Facts) held() (c Check) {
	if f.isWatchOnly() {
		return skipped(needsNoHolder)
	}
	if len(f.SelfManaged) > 0 {
		c.Summary = appstate.SelfManagedIsUsual + ": " + strings.Join(f.SelfManaged, ", ")
	}
	for _, problem := range f.Unheld {
		c.warn(&problem)
	}
	if len(c.Problems) > 0 && c.Summary != "" { // a check with problems shows no summary
		c.add(&remedy.Problem{Message: c.Summary})
	}
	return c
}
