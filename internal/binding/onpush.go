package binding

import "github.com/holdfast-gitops/holdfast/api/v1alpha1"

// RunsAtEachPush reports whether a Kustomization also runs for a push that changes none of its files. Without spec.onPush, it does if
// an Alert sets a commit status for it, because a required check would otherwise wait for ever.
func RunsAtEachPush(t *v1alpha1.FluxTrigger) bool {
	if t.Spec.OnPush != "" {
		return t.Spec.OnPush == v1alpha1.OnPushRun
	}
	return t.Status.Source != nil && t.Status.Source.CommitStatusAlert != ""
}
