package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// addRelease adds to a finding the HelmRelease whose values get the edits of the object, and their file.
func (q Question) addRelease(m Mirror, f *Finding) {
	t := m.Target
	var release v1alpha1.NamespacedReference
	if q.Live != nil && t.Spec.Helm.WritesValues() {
		release = capture.ReleaseOf(q.Live)
	}
	document := helmReleaseNamed(release)
	if len(f.Edits) > 0 && f.Edits[0].Helm.OfHelmRelease() {
		release, document = f.Edits[0].Helm.Release, f.Edits[0].Helm.Document
	}
	if release.Name != "" && f.File == "" {
		f.HelmRelease, f.File = release.Namespace+"/"+release.Name, Question{Object: document}.fileIn(t.Status.ObjectFiles())
	}
	if release.Name != "" {
		f.Events = append(f.Events, hiddenIn(m, release)...)
		slices.SortStableFunc(f.Events, func(a, b Event) int { return b.At.Compare(a.At.Time) })
	}
	if remedy, failed := q.failedUpgrade(release, t.Status.Committed); failed {
		note := UpgradeFailed.because("the newest upgrade of the release has failed, so the object may differ from the values in Git")
		note.Remedy = cmp.Or(remedy, note.Remedy)
		f.Notes = append(f.Notes, *note)
	}
}

func helmReleaseNamed(name v1alpha1.NamespacedReference) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease", Namespace: name.Namespace, Name: name.Name}
}

// hiddenIn returns the Events about pushes to a HelmRelease that a patch of a live edit hides.
func hiddenIn(m Mirror, release v1alpha1.NamespacedReference) []Event {
	events := Question{Object: helmReleaseNamed(release)}.eventsIn(m)
	return slices.DeleteFunc(events, func(e Event) bool { return e.Reason != v1alpha1.ReasonChangeHidden })
}

// valuesFiles returns the files with the values for an object that a chart of the GitTarget's Application makes, or "".
func (q Question) valuesFiles(m Mirror, f Finding) string {
	if len(f.Edits) > 0 && f.Edits[0].Helm != nil && !f.Edits[0].Helm.OfHelmRelease() {
		return f.Edits[0].Helm.Document.Name
	}
	if q.Live == nil || m.applier().Name == "" || !capture.TrackedBy(q.Live, m.applier().NamespacedReference) {
		return ""
	}
	var files []string
	for _, entry := range m.Target.Status.ObjectFiles() {
		if entry.Object.Kind == v1alpha1.ValuesFileKind {
			files = append(files, entry.File)
		}
	}
	return strings.Join(files, " or ")
}

// failedUpgrade reports whether the newest upgrade of a release has failed, with its capture.RemedyFor. The HelmRelease also knows
// the upgrade for a push; a status only those for edits.
func (q Question) failedUpgrade(release v1alpha1.NamespacedReference, edits []v1alpha1.CommittedEdit) (remedy string, failed bool) {
	if q.HelmRelease != nil && release.Name != "" {
		for _, c := range object.MapsOf(object.MapOf(q.HelmRelease.Object["status"])["conditions"]) {
			if c["type"] == "Released" && c["status"] == "False" {
				return capture.RemedyFor(release, fmt.Sprint(c["message"])), true
			}
		}
	}
	for _, e := range edits {
		if e.Helm != nil && e.Helm.Release == release && e.Helm.Failure != "" {
			return e.Helm.Remedy, true
		}
	}
	return "", false
}

// undoWouldFail reports whether a failed upgrade has a remedy of its own.
func (f Finding) undoWouldFail() bool {
	return slices.ContainsFunc(f.Notes, func(note Reason) bool { return note.Code == UpgradeFailed && note.Remedy != remedies[UpgradeFailed] })
}
