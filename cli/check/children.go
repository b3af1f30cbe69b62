package check

import (
	"path"

	"github.com/holdfast-gitops/holdfast/cli/adopt"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	holdargocd "github.com/holdfast-gitops/holdfast/sidecar/argocd"
)

// asChild lets the edits of an Application become inline values in the folder of its parent, if holdfast adopt would.
func (i *instance) asChild(known *adopt.Applications) {
	if i.app == nil || i.parent == nil || i.parent.app == nil || !known.WantsInlineValues(i.app) {
		return
	}
	parent := i.parent.app
	source := holdargocd.ChildSource(i.app, parent)
	if source == nil {
		if i.app.GitSource() == nil {
			i.obstacle = "it " + holdargocd.UnsupportedChild(i.app, parent)
		}
		return
	}
	if i.settings.SetChild(i.app, parent) != nil {
		return
	}
	i.here, i.skipped, i.obstacle, i.settings.From = true, "", "", path.Join(".", source.Path)
	i.layout = known.ChildLayout(i.app, parent)
	if i.parent.obstacle != "" {
		i.obstacle = "its values are in its own manifest, and its parent " + i.parent.settings.Applier + " cannot be held"
	}
}

// unsupported returns why an instance cannot be held if its Application is app, or "".
func (i instance) unsupported(app *argocd.Application) string {
	if i.layout.Parent != nil {
		return holdargocd.UnsupportedChild(app, i.parent.app)
	}
	return holdargocd.Unsupported(app)
}

// isTwinOf reports whether i is a child with the manifest of another instance.
func (i instance) isTwinOf(other instance) bool {
	return i.layout.Parent != nil && i.place == other.place
}
