package app

import (
	"path"
	"regexp"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// A child is an Application whose edits become inline values in its manifest. It is held together with the parent that applies that.

// WantsInlineValues reports whether the edits of an Application belong in its manifest. They do if it has only charts, and one of
// them has inline values, which win over each file, or no values file of its own.
func (known *Applications) WantsInlineValues(app *argocd.Application) (wants bool) {
	for i, source := range app.Spec.AllSources() {
		if !isChart(app, i) {
			if source.Path != "" || len(app.Spec.Sources) == 0 {
				return false
			}
			continue
		}
		_, inline := source.SplitValues()
		wants = wants || inline != "" || known.ownFile(app, &source) == ""
	}
	return wants
}

// ChildLayout is LayoutOf for a child. The parent must have a folder. If it has several, the first one counts. That folder also
// covers the child's own valueFiles if they are close.
func (known *Applications) ChildLayout(app, parent *argocd.Application) Layout {
	l := Layout{Folder: path.Join(".", parent.Paths()[0]), OnlyValues: true, Parent: &v1alpha1.NamespacedReference{Namespace: parent.Namespace, Name: parent.Name}}
	var files []string
	for i, source := range app.Spec.AllSources() {
		if !isChart(app, i) {
			continue
		}
		l.Charts = append(l.Charts, source)
		if file := known.ownFile(app, &source); slices.Contains(app.ValueFilesOf(&source), file) {
			files = append(files, file)
			l.widen(binding.FolderOf(file), gitsource.ChildSource(app, parent))
		}
	}
	for _, file := range files {
		if binding.Contains(l.Folder, file) {
			l.ValuesFiles = append(l.ValuesFiles, file)
		} else {
			l.Outside = append(l.Outside, file)
		}
	}
	return l
}

// parentOf returns the other Application that applies app, or nil.
func (known *Applications) parentOf(app *argocd.Application) *argocd.Application {
	for i := range known.All {
		if parent := &known.All[i]; parent.AsResource() != app.AsResource() && parent.StatusOf(app) != "" {
			return parent
		}
	}
	return nil
}

// hasChild reports whether an Application applies a child.
func (known *Applications) hasChild(parent *argocd.Application) bool {
	return parent.HasChildren() && slices.ContainsFunc(known.All, func(app argocd.Application) bool {
		return parent.StatusOf(&app) != "" && gitsource.ChildSource(&app, parent) != nil && known.WantsInlineValues(&app)
	})
}

// WithoutParent has the fields of a child's Applier that differ if it is held alone.
type WithoutParent struct {
	Source                   binding.Source
	Layout                   Layout
	Obstacle, StoredObstacle *leftout.Cause
}

// asChild returns the applier of an Application as a child, if its edits belong in its manifest and can go there.
func (a Applier) asChild(app *argocd.Application, known *Applications) Applier {
	parent := known.parentOf(app)
	if parent == nil || !known.WantsInlineValues(app) {
		return a
	}
	verdict, isChild := a.AsChild(app, parent)
	if !isChild {
		a.Verdict = verdict
		return a
	}
	a.Parent = Reference(Application, parent.Namespace, parent.Name)
	a.parentProject = parent.Spec.Project
	a.Alone = &WithoutParent{Source: a.Source, Layout: a.Layout, Obstacle: a.Obstacle}
	if a.ParentDecides {
		a.Alone.StoredObstacle = parentProblem(a, regexp.QuoteMeta(a.Name))
	}
	a.Source, a.Layout = *gitsource.ChildSource(app, parent), known.ChildLayout(app, parent)
	a.Verdict = verdict
	if len(a.Applied) == 0 {
		a.Obstacle = &leftout.Cause{Code: leftout.NotAppliedYet}
	}
	return a
}
