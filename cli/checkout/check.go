package checkout

import (
	"cmp"
	"slices"
	"sync"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// ahead is how many appliers are checked at once. Their results are reported in order.
const ahead = 4

// Reporter follows a check.
type Reporter interface {
	// Begin is called before each applier or folder. number counts from 1. total grows if a folder has overlays.
	Begin(name string, number, total int)
	// Done is called after it.
	Done(judged Applier)
}

// Check judges the folder of c. At the root of a checkout it finds the appliers. If none applies it, it also takes each overlay for one.
func (c Checkout) Check(r *render.Renderer, report Reporter) error {
	if c.Folder != "." {
		return c.checkFolders(r, report)
	}
	all, err := c.find(r)
	if err != nil {
		return err
	}
	distinct := distinctOf(all)
	checks := make([]func() (Applier, error), len(distinct))
	for i, one := range distinct {
		checks[i] = sync.OnceValues(func() (Applier, error) { return c.checkApplier(r, one) })
	}
	started := 0
	for i, one := range distinct {
		for ; started < min(i+ahead, len(checks)); started++ {
			check := checks[started]
			go func() { _, _ = check() }() // the loop gets the same result
		}
		report.Begin(one.settings.Applier, i+1, len(distinct))
		judged, err := checks[i]()
		if err != nil {
			return err
		}
		if one.here {
			judged.SharedWith = sharers(one, all)
		}
		report.Done(judged)
	}
	if !slices.ContainsFunc(all, func(one instance) bool { return one.here }) {
		return c.checkFolders(r, report)
	}
	return nil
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

// checkFolders judges the folder, and then each of its overlays.
func (c Checkout) checkFolders(r *render.Renderer, report Reporter) error {
	folders := []string{c.Folder}
	for i := 0; i < len(folders); i++ {
		report.Begin(folders[i], i+1, len(folders))
		judged := Applier{Folder: folders[i]}
		s, err := c.judge(r, render.Settings{Loose: folders[i] == "."}, &judged)
		if err != nil {
			return err
		}
		if s != nil {
			folders = slices.Insert(folders, i+1, s.Overlays...)
		}
		report.Done(judged)
	}
	return nil
}

func (c Checkout) checkApplier(r *render.Renderer, one instance) (Applier, error) {
	judged := Applier{Name: one.settings.Applier, File: one.file, Folder: one.settings.From, Obstacle: one.obstacle}
	if !one.here {
		judged.Skipped = cmp.Or(one.skipped, "its folder is not in this checkout")
		if one.skipped == "" && c.has(one.settings.From) {
			judged.Skipped = "it reads another repository"
		}
		return judged, nil
	}
	s, err := c.judge(r, one.settings, &judged)
	if s != nil {
		judged.Condition = selfManaged(s)
	}
	return judged, err
}

// judge adds the objects of its folder to an applier. If a build is slow, it adds that cause, and the snapshot may be nil.
func (c Checkout) judge(r *render.Renderer, settings render.Settings, a *Applier) (*render.Snapshot, error) {
	s, err := r.Render(a.Folder, settings, c.in(a.Folder))
	if err == nil {
		err = a.addObjects(s)
	}
	if c.isSlow(err) {
		a.Omitted = append(a.Omitted, Cause{Code: TooSlow, File: a.Folder, Message: "kustomize did not end in time; check this folder again on an idle machine"})
		return s, nil
	}
	return s, err
}

// selfManaged says what a trigger needs if its Kustomization applies a part of Flux; else "".
func selfManaged(s *render.Snapshot) string {
	var objects []v1alpha1.ObjectReference
	for _, o := range s.Objects {
		objects = append(objects, o.Reference())
	}
	if part := hold.ManagedPart(objects, "flux-system"); part != "" && s.Settings.Tool == render.Flux {
		return "with spec.selfManaged: Allow, because it manages " + part
	}
	return ""
}
