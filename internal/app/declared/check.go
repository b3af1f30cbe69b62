package declared

import (
	"cmp"
	"path"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// ahead is how many appliers or overlays are checked at once. Their results are reported in order.
const ahead = 4

// Reporter follows a check.
type Reporter interface {
	// Search is called before a chart is rendered to find the appliers in it.
	Search(chart string)
	// Begin is called before each applier or folder. number counts from 1. total grows if a folder has overlays.
	Begin(name string, number, total int)
	// Done is called after it.
	Done(judged Applier)
}

// Check judges the folder of c, which must come from WithCharts.
// At the root of a checkout it finds the appliers. If none applies it, it also takes each overlay for one.
// A chart that no Application names is judged with its own values.
func (c Checkout) Check(r *render.Renderer, report Reporter) (err error) {
	var all []instance
	if c.Folder == "." {
		all, err = c.find(r, report.Search)
	}
	if err != nil {
		return err
	}
	unnamed, err := c.unnamedCharts(r, all)
	if err != nil {
		return err
	}
	distinct := append(distinctOf(all), unnamed...)
	result := checkAhead(distinct, func(one instance) (Applier, error) {
		one.syncsChildren = slices.ContainsFunc(all, one.hasValuesOf)
		return c.checkApplier(r, one)
	})
	for i, one := range distinct {
		report.Begin(cmp.Or(one.name(), one.layout.Folder), i+1, len(distinct))
		judged, err := result(i)
		if err != nil {
			return err
		}
		if one.here && !one.unnamed {
			judged.SharedWith = sharers(one, all)
		}
		report.Done(judged)
	}
	if !slices.ContainsFunc(all, func(one instance) bool { return one.here }) && !isApplied(c.Folder, unnamed) {
		return c.checkFolders(r, report, unnamed)
	}
	return nil
}

// checkAhead returns a function that waits for the check of the item at an index. Each call also begins the checks of the next items.
func checkAhead[T any](items []T, check func(T) (Applier, error)) func(int) (Applier, error) {
	checks := make([]func() (Applier, error), len(items))
	for i, item := range items {
		checks[i] = sync.OnceValues(func() (Applier, error) { return check(item) })
	}
	started := 0
	return func(i int) (Applier, error) {
		for ; started < min(i+ahead, len(checks)); started++ {
			check := checks[started]
			go func() { _, _ = check() }() // a later call gets the same result
		}
		return checks[i]()
	}
}

// distinctOf returns the first instance of each key.
func distinctOf(all []instance) (distinct []instance) {
	seen := map[string]bool{}
	for _, one := range all {
		if !seen[one.key()] {
			seen[one.key()] = true
			distinct = append(distinct, one)
		}
	}
	return distinct
}

// checkFolders judges the folder, and then each of its overlays. The charts have been judged already.
func (c Checkout) checkFolders(r *render.Renderer, report Reporter, charts []instance) error {
	report.Begin(c.Folder, 1, 1)
	judged, overlays, err := c.checkFolder(r, c.Folder, charts)
	if err != nil {
		return err
	}
	report.Done(judged)
	result := checkAhead(overlays, func(overlay string) (Applier, error) {
		judged, _, err := c.checkFolder(r, overlay, charts)
		return judged, err
	})
	for i, overlay := range overlays {
		report.Begin(overlay, i+2, len(overlays)+1)
		if judged, err = result(i); err != nil {
			return err
		}
		report.Done(judged)
	}
	return nil
}

// checkFolder judges a folder that no applier names. Only the root can have overlays.
func (c Checkout) checkFolder(r *render.Renderer, folder string, charts []instance) (judged Applier, overlays []string, _ error) {
	judged.Folder = folder
	s, err := c.judge(r, instance{applier: applier{settings: render.Settings{Loose: folder == "."}}}, &judged)
	if s != nil {
		overlays = s.Overlays
	}
	judged.Omitted = slices.DeleteFunc(judged.Omitted, func(cause Cause) bool { return cause.Code == render.Chart && isApplied(path.Dir(cause.File), charts) })
	return judged, overlays, err
}

func (c Checkout) checkApplier(r *render.Renderer, one instance) (Applier, error) {
	judged := Applier{Name: one.name(), File: one.file, Folder: one.layout.Folder, Obstacle: one.obstacle()}
	if !one.here {
		judged.Skipped = cmp.Or(one.skipped, "its folder is not in this checkout")
		if one.skipped == "" && c.has(one.settings.From) {
			judged.Skipped = "it reads another repository"
		}
		return judged, nil
	}
	_, err := c.judge(r, one, &judged)
	if judged.Obstacle == "" && !one.unnamed {
		one.verdict.Manages = managedPart(one, judged.Objects)
		judged.Condition, judged.SelfManaged = one.verdict.Condition(), one.verdict.Manages != ""
		judged.OnlyParent = judged.Condition == "" && !one.syncsChildren && isOnlyParent(judged)
	}
	return judged, err
}

// judge adds the objects of its folder to an applier. If a build is slow, it adds that cause, and the snapshot may be nil.
func (c Checkout) judge(r *render.Renderer, one instance, a *Applier) (*render.Snapshot, error) {
	one.settings.Keyring = render.Keyless{}
	s, err := r.Render(a.Folder, one.settings, c.in(a.Folder))
	if err == nil {
		err = cmp.Or(a.addObjects(s, c.releasesOf(s, one, a)), c.ctx.Err())
	}
	if c.isSlow(err) {
		a.Omitted = append(a.Omitted, Cause{Code: TooSlow, File: a.Folder, Message: "kustomize did not end in time; check this folder again on an idle machine"})
		return s, nil
	}
	return s, err
}

// managedPart returns the first object of an applier that is a part of Holdfast, Flux or Argo CD, or "".
func managedPart(one instance, objects []Object) string {
	var references []v1alpha1.ObjectReference
	for _, o := range objects {
		references = append(references, v1alpha1.ObjectReference{Group: o.Group, Kind: o.Kind, Namespace: o.Namespace, Name: o.Name})
	}
	if one.app != nil {
		return binding.ManagedPart(references, one.app.Namespace)
	}
	return binding.ManagedPart(references, "flux-system")
}

// isOnlyParent reports whether holdfast adopt skips an applier with the code leftout.OnlyParent.
func isOnlyParent(a Applier) bool {
	var applied []app.AppliedKind
	for _, o := range a.Objects {
		kind := schema.GroupKind{Group: o.Group, Kind: o.Kind}
		if app.WhyLeftOutByDefault(kind, o.Namespace == "") == "" {
			return false
		}
		applied = append(applied, app.AppliedKind{GroupKind: kind})
	}
	return len(a.Omitted) == 0 && app.IsParent(applied)
}
