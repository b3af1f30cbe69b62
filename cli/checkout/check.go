package checkout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"

	"github.com/holdfast-gitops/holdfast/internal/render"
	holdflux "github.com/holdfast-gitops/holdfast/sidecar/flux"
)

// maxAppliers bounds the appliers of a checkout. One can declare itself under ever new names.
const maxAppliers = 5000

// Check judges the folder of d, and calls report for each applier. At the root of a checkout it finds the appliers. If
// there are none, it takes each overlay for one.
func (d Disk) Check(r *render.Renderer, report func(Applier)) error {
	if d.Folder == "." {
		declared, err := d.declarations(r)
		if err != nil {
			return err
		}
		if all := d.appliersOf(declared, nil); slices.ContainsFunc(all, func(a applier) bool { return a.skipped == "" && d.isHere(a, all) }) {
			return d.checkAppliers(r, declared, all, report)
		}
	}
	s, err := r.Render(d.Folder, render.Settings{Loose: d.Folder == "."}, d)
	if err != nil {
		return err
	}
	judged := Applier{Folder: d.Folder}
	if err := judged.judge(s); err != nil {
		return err
	}
	report(judged)
	for _, folder := range s.Overlays {
		if err := d.in(folder).Check(r, report); err != nil {
			return err
		}
	}
	return nil
}

// checkAppliers judges each applier as its parent applies it, or else as it is written.
func (d Disk) checkAppliers(r *render.Renderer, declared []declaration, written []applier, report func(Applier)) error {
	snapshot := func(a applier) (*render.Snapshot, error) {
		if a.skipped != "" || !d.isHere(a, written) {
			return nil, nil
		}
		return r.Render(a.settings.From, a.settings, d.in(a.settings.From))
	}
	parents := map[place]int{}
	for _, a := range written {
		s, err := snapshot(a)
		if err != nil {
			return err
		}
		for i := 0; s != nil && i < len(s.Objects); i++ {
			if at := (place{s.Objects[i].File, s.Objects[i].Source.Index}); at != a.place {
				parents[at] = 1
			}
		}
	}
	slices.SortStableFunc(written, func(a, b applier) int { return parents[a.place] - parents[b.place] })
	done, applied := map[[2]string]bool{}, map[place]bool{}
	for _, first := range written {
		if applied[first.place] {
			continue
		}
		for queue := []applier{first}; len(queue) > 0; queue = queue[1:] {
			a := queue[0]
			key := [2]string{a.settings.Key(), a.file}
			if done[key] {
				continue
			}
			if done[key] = true; len(done) > maxAppliers {
				return fmt.Errorf("with %s, there are more than %d appliers", a.file, maxAppliers)
			}
			s, err := snapshot(a)
			if err != nil {
				return err
			}
			judged := Applier{Name: a.settings.Applier, File: a.file, Folder: a.settings.From, Obstacle: a.obstacle}
			if s == nil {
				judged.Skipped = cmp.Or(a.skipped, "its folder is not in this checkout")
				if a.skipped == "" && d.has(a.settings.From) {
					judged.Skipped = "it reads another repository"
				}
				report(judged)
				continue
			}
			if err := judged.judge(s); err != nil {
				return err
			}
			judged.Condition = selfManaged(s)
			report(judged)
			for _, child := range d.appliersOf(declarationsIn(s), declared) {
				if child.place != first.place {
					applied[child.place], queue = true, append(queue, child)
				}
			}
		}
	}
	return nil
}

// selfManaged says what a trigger needs if its Kustomization applies a part of Flux; else "".
func selfManaged(s *render.Snapshot) string {
	k := &kustomizev1.Kustomization{Status: kustomizev1.KustomizationStatus{Inventory: &kustomizev1.ResourceInventory{}}}
	for _, o := range s.Objects {
		k.Status.Inventory.Entries = append(k.Status.Inventory.Entries, kustomizev1.ResourceRef{ID: strings.Join([]string{o.Namespace, o.Name, o.Group, o.Kind}, "_")})
	}
	if part := holdflux.ManagedPart(k, "flux-system"); part != "" && s.Settings.Tool == render.Flux {
		return "with spec.selfManaged: Allow, because it manages " + part
	}
	return ""
}
