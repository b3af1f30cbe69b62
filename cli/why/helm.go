package why

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
)

// addRelease adds to a finding the HelmRelease whose values get the edits of the object, and their file.
func (q Question) addRelease(t *v1alpha1.GitTarget, f *Finding) {
	var release v1alpha1.NamespacedReference
	if q.Live != nil && t.Spec.Helm.WriteValues {
		release = capture.ReleaseOf(q.Live)
	}
	document := v1alpha1.ObjectReference{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease", Namespace: release.Namespace, Name: release.Name}
	if len(f.Edits) > 0 && f.Edits[0].Helm != nil {
		release, document = f.Edits[0].Helm.Release, f.Edits[0].Helm.Document
	}
	if release.Name != "" && f.File == "" {
		f.HelmRelease, f.File = release.Namespace+"/"+release.Name, Question{Object: document}.fileIn(t.Status.Files)
	}
}
