package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/program/child"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
	"github.com/holdfast-gitops/holdfast/test/bench/stats"
)

// folders compares the plan of a commit in an overlay with a build of that overlay by kubectl.
func (b *bench) folders(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	planner := writeback.Planner{Renderer: render.New(10_000, kustomize.Isolated(ctx, child.NewPool(self, 0), child.SoleUser))}
	for _, n := range []int{100, 1000} {
		for _, layout := range []struct{ name, field string }{{"images", ""}, {"images and a prefix", "namePrefix: p-\n"}} {
			files := manyApps(n, layout.field)
			var plans, builds stats.Sample
			for round := range b.roundsOr(3) + 1 {
				begin := time.Now()
				if files, err = scaleIn(planner, files, layout.field != "", 2+round); err != nil {
					return err
				}
				plan := time.Since(begin)
				build, err := b.kustomize(ctx, files)
				if err != nil {
					return err
				}
				if round > 0 { // the first also builds the commit before it
					plans, builds = append(plans, plan), append(builds, build)
				}
			}
			b.table.add(compare(fmt.Sprintf("10 edits in an overlay of %d objects with %s", n, layout.name), named{"plan", plans}, named{"kubectl kustomize", builds}, 1.3))
		}
	}
	return nil
}

// manyApps returns a base with n Deployments, and the overlay prod with one more field.
func manyApps(n int, field string) rendertest.Files {
	files := rendertest.Files{"base/kustomization.yaml": "resources:\n", "prod/kustomization.yaml": field + "resources: [../base]\nimages: [{name: web, newTag: v2}]\n"}
	for i := range n {
		name := fmt.Sprint("app-", i)
		files["base/"+name+".yaml"] = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: " + name + "}\nspec: {replicas: 1, template: {spec: {containers: [{name: web, image: web}]}}}\n"
		files["base/kustomization.yaml"] += "- " + name + ".yaml\n"
	}
	return files
}

// scaleIn commits an edit of ten Deployments.
func scaleIn(planner writeback.Planner, files rendertest.Files, prefixed bool, replicas int) (rendertest.Files, error) {
	var edits []writeback.Intent
	for i := range 10 {
		id := object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Name: fmt.Sprint("app-", i+replicas)}
		if prefixed {
			id.Name = "p-" + id.Name
		}
		edits = append(edits, writeback.Intent{Object: id, Changes: []object.Change{{Path: object.Path{{Key: "spec"}, {Key: "replicas"}}, Value: replicas}}})
	}
	plan, err := planner.Plan("prod", writeback.Reading{}, files.In("prod"), nil, edits)
	if err == nil && len(plan.Written) != len(edits) {
		err = fmt.Errorf("an edit was not written: %+v", plan.Refused)
	}
	return files.Commit(plan.Files), err
}

// kustomize returns how long kubectl takes to build the overlay.
func (b *bench) kustomize(ctx context.Context, files rendertest.Files) (time.Duration, error) {
	dir, err := os.MkdirTemp("", "overlay")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			return 0, err
		}
	}
	begin := time.Now()
	err = exec.CommandContext(ctx, b.world.KubectlPath(), "kustomize", filepath.Join(dir, "prod")).Run()
	return time.Since(begin), err
}
