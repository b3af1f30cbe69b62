package helm

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/warning/editable"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// DigestOf returns a digest of the settings and of what the folder has for a release, or "" if it does not have the release. A push
// to other files leaves it as it is. It counts only if the folder has no error afterwards.
func (r Releases) DigestOf(release editable.Release, settings v1alpha1.GitTargetHelm) string {
	var parts []any
	if release.OfApplication() {
		for _, source := range r.Folder.Releases {
			parts = append(parts, r.partsOf(source)...)
		}
	} else if r.InFolder(release.Key()) {
		parts = r.documentsOf(release)
	}
	if len(parts) == 0 {
		return ""
	}
	text, _ := json.Marshal(append(parts, settings)) // they have come from JSON
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// documentsOf returns a HelmRelease and the ConfigMaps with its values, as Git has them.
func (r Releases) documentsOf(release editable.Release) []any {
	others := slices.DeleteFunc(slices.Clone(r.Folder.Objects), func(o *render.Object) bool { return o.Kind != release.Name.Kind })
	_ = r.Folder.Prepare(others...) // one build for all releases; the folder keeps an error
	document := r.inGit(target.HelmRelease(release.Key()))
	parts := []any{document}
	h, err := parse(&unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"valuesFrom": object.MapOf(document["spec"])["valuesFrom"]}}})
	if err != nil {
		return parts
	}
	for _, ref := range h.configMaps() {
		parts = append(parts, r.inGit(object.Identity{Kind: "ConfigMap", Namespace: release.Name.Namespace, Name: ref.Name}))
	}
	return parts
}

// partsOf returns the settings, the files and the values of a chart of an Application.
func (r Releases) partsOf(source *render.ChartSource) []any {
	parts := []any{source.Chart, source.Helm, source.Environment, source.Problem}
	if source.Folder != "" {
		parts = append(parts, r.Folder.Below(source.Folder))
	}
	for _, v := range source.Values {
		if v.Document != nil {
			content, _ := r.Folder.Content(v.Document) // the render names the problem
			parts = append(parts, content)
		}
	}
	return parts
}
