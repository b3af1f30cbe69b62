package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
	"github.com/holdfast-gitops/holdfast/test/bench/stats"
)

// folders compares the plan of an edit in a large folder with a kustomization.yaml with that in a small one.
func (b *bench) folders(context.Context) error {
	took := map[int]stats.Sample{}
	index := writeback.NewPlanner(10_000, kustomize.Build)
	rounds := b.roundsOr(50)
	for round := range rounds + 1 {
		for _, n := range []int{100, 1000} {
			files := manyApps(n)
			begin := time.Now()
			if err := scaleIn(index, files, 2+round); err != nil {
				return err
			}
			if round > 0 {
				took[n] = append(took[n], time.Since(begin))
			}
		}
	}
	b.table.add(compare("edit in a folder with images in its kustomization.yaml", named{"1,000 documents", took[1000]}, named{"100", took[100]}, 1.5))
	return nil
}

// texts are the files of a folder.
type texts map[string]string

func (t texts) Files() ([]render.File, error) {
	var files []render.File
	for path := range t {
		files = append(files, render.File{Path: path, Hash: path + t["size"]})
	}
	return files, nil
}

func (t texts) Below(string) ([]render.File, error) { return nil, nil }

func (t texts) Read(path string) ([]byte, error) { return []byte(t[path]), nil }

// manyApps returns a folder with n Deployments.
func manyApps(n int) texts {
	files := texts{"size": fmt.Sprint(n)}
	var list strings.Builder
	for i := range n {
		name := fmt.Sprintf("app-%d", i)
		files[name+".yaml"] = fmt.Sprintf("apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  replicas: 1\n", name)
		fmt.Fprintf(&list, "- %s.yaml\n", name)
	}
	files["kustomization.yaml"] = "images: [{name: web, newTag: '2'}]\nresources:\n" + list.String()
	return files
}

// scaleIn plans an edit of one Deployment.
func scaleIn(index *writeback.Planner, files texts, replicas int) error {
	edit := writeback.Intent{
		Object:  object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Name: "app-7"},
		Changes: []object.Change{{Path: object.Path{{Key: "spec"}, {Key: "replicas"}}, Value: replicas}},
	}
	plan, err := index.Plan(".", writeback.Reading{}, files, nil, []writeback.Intent{edit})
	if err == nil && len(plan.Written) != 1 {
		err = fmt.Errorf("the edit was not written: %+v", plan.Refused)
	}
	return err
}
