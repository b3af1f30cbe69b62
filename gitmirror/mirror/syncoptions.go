package mirror

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// SyncOptions returns the documents of a commit that set Force or Replace, which Argo CD's comparison does not show.
// It returns nil if Argo CD does not apply the target. It leaves out what cannot be rendered, such as a chart.
func (m *Mirror) SyncOptions(name types.NamespacedName, commit string) *v1alpha1.DocumentSyncOptions {
	r := m.running(name)
	if r == nil {
		return nil
	}
	t := r.target.Load()
	if t.Reading.Settings.Tool != render.ArgoCD {
		return nil
	}
	snapshot, err := r.commits(t).Render(commit)
	if err != nil || snapshot.Prepare(snapshot.Objects...) != nil {
		return nil
	}
	var documents []*unstructured.Unstructured
	for _, o := range snapshot.Objects {
		if content, err := snapshot.Content(o); err == nil {
			documents = append(documents, &unstructured.Unstructured{Object: content})
		}
	}
	return argocd.OptionsOf(documents)
}
