package doctor

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// keeping only warns, because a run skips the objects whose fields are not kept, or waits.
func (f Facts) keeping() Check {
	if !f.Injector.runs() {
		return skipped("the injector does not run")
	}
	c := Check{Summary: "the injector can protect edited fields during an apply"}
	if !f.KeepWebhook {
		missing := remedy.Problemf("the webhook %s is missing or has no certificate, so no edited field is kept", keep.Webhook)
		c.warn(f.putBack(missing, "injector.keepFields=true"))
		return c
	}
	for _, t := range f.Keeping {
		if kept := t.Reported().Kept; kept != nil && len(kept.Failed) > 0 {
			c.warn(remedy.Problemf("%s %s/%s: %s", v1alpha1.KindOf(t), t.GetNamespace(), t.GetName(), kept.Message).Mend(
				"let the API server reach the injector, and let Flux or Argo CD patch the object. Or get the edit into Git: nothing is kept with force, " +
					"in a kind that the rules of the webhook " + keep.Webhook + " lack, or in kube-system, Holdfast, Flux, Argo CD or another cluster"))
		}
	}
	return c
}
