package chart

import (
	"encoding/json"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
)

// RenderInstall is Render for the first revision of the release, whatever the Options say. It does not count as the first render.
func (c *Chart) RenderInstall(values map[string]any) ([]map[string]any, error) {
	return c.objects(request{Verb: verbInstall, Values: values})
}

func (l *loaded) renderInstall(values map[string]any) ([]json.RawMessage, *search.Refusal) {
	install := *l
	install.release.IsUpgrade, install.release.Revision = false, 1
	install.firstActions, install.repeating, install.missed = nil, nil, map[string]bool{}
	return install.render(values, firstDraw)
}
