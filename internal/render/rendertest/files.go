// Package rendertest has a repository in memory for tests.
package rendertest

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Files are the texts of a repository by path.
type Files map[string]string

// In returns a folder of the repository.
func (f Files) In(folder string) render.Tree { return tree{f, folder} }

// Commit returns the files after a plan.
func (f Files) Commit(changed map[string][]byte) Files {
	next := maps.Clone(f)
	for file, text := range changed {
		if next[file] = string(text); text == nil {
			delete(next, file)
		}
	}
	return next
}

// Kustomize returns what kustomize itself makes of a folder. The files must have no URL.
func (f Files) Kustomize(folder string) ([]*unstructured.Unstructured, error) {
	files := map[string][]byte{}
	for file, text := range f {
		files[file] = []byte(text)
	}
	built, err := kustomize.Build(folder, files)
	objects := make([]*unstructured.Unstructured, len(built))
	for i, text := range built {
		err = errors.Join(err, json.Unmarshal(text, &objects[i]))
	}
	return objects, err
}

type tree struct {
	files  Files
	folder string
}

func (t tree) Files() ([]render.File, error) { return t.Below(t.folder) }

func (t tree) Below(at string) (files []render.File, _ error) {
	for file, text := range t.files {
		if render.Within(at, file) {
			files = append(files, render.File{Path: file, Hash: text})
		}
	}
	slices.SortFunc(files, func(a, b render.File) int { return strings.Compare(a.Path, b.Path) })
	return files, nil
}

func (t tree) Read(file string) ([]byte, error) { return []byte(t.files[file]), nil }
