package kustomize

import (
	"encoding/json"
	"io/fs"
	"strings"
	"testing"
)

const web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {template: {spec: {containers: [{name: web, image: 'web:1'}]}}}\n"

func buildFolder(files map[string]string) (string, error) {
	objects, err := Build("apps", func(file string) ([]byte, error) {
		if text, ok := files[file]; ok {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	})
	text, _ := json.Marshal(objects)
	return string(text), err
}

func TestTheRootOfTheRepositoryCanBeBuilt(t *testing.T) {
	made, err := Build(".", func(file string) ([]byte, error) {
		if file == "kustomization.yaml" {
			return []byte("configMapGenerator: [{name: a, literals: [b=c]}]"), nil
		}
		return nil, fs.ErrNotExist
	})
	if err != nil || len(made) != 1 {
		t.Errorf("%v, %v", made, err)
	}
}

func TestBuild(t *testing.T) {
	for _, row := range []struct {
		says  string
		files map[string]string
		want  string // in the objects, or in the error
	}{
		{"images", map[string]string{"apps/kustomization.yaml": "resources: [web.yaml]\nimages: [{name: web, newTag: '2'}]", "apps/web.yaml": web}, `"image":"web:2"`},
		{"a patch comes after a component", map[string]string{
			"apps/kustomization.yaml": "resources: [base/]\ncomponents: [../more]\npatches: [{path: patch.yaml}]", "apps/base/Kustomization": "resources: [../web.yaml]", "apps/web.yaml": web,
			"apps/patch.yaml": "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 3}", "more/kustomization.yaml": "kind: Component\napiVersion: kustomize.config.k8s.io/v1alpha1\nreplicas: [{name: web, count: 4}]"}, `"replicas":3`},
		{"components", map[string]string{"apps/kustomization.yaml": "resources: [web.yaml]\ncomponents: [../more]", "apps/web.yaml": web,
			"more/kustomization.yaml": "kind: Component\napiVersion: kustomize.config.k8s.io/v1alpha1\nreplicas: [{name: web, count: 4}]"}, `"replicas":4`},
		{"a patch in the file itself", map[string]string{"apps/kustomization.yaml": "resources: [web.yaml]\npatchesStrategicMerge:\n- |\n  apiVersion: apps/v1\n  kind: Deployment\n  metadata: {name: web}\n  spec: {paused: true}", "apps/web.yaml": web}, `"paused":true`},
		{"generators", map[string]string{"apps/kustomization.yaml": "configMapGenerator: [{name: a, files: [x=text, text], envs: [env]}]", "apps/text": "hello", "apps/env": "k=v"}, `"data":{"k":"v","text":"hello","x":"hello"}`},
		{"a folder that looks like a URL is a folder", map[string]string{"apps/kustomization.yaml": "resources: [github.com/org/repo]", "apps/github.com/org/repo/kustomization.yaml": "resources: [web.yaml]", "apps/github.com/org/repo/web.yaml": web}, `"name":"web"`},
		{"a URL is refused", map[string]string{"apps/kustomization.yaml": "resources: ['https://127.0.0.1:1/web.yaml']"}, "is no file of the repository"},
		{"a URL below a key in other letters is refused", map[string]string{"apps/kustomization.yaml": "configMapGenerator: [{name: a, Files: ['x=http://127.0.0.1:1/']}]"}, "is no file of the repository"},
		{"a URL without a scheme is refused", map[string]string{"apps/kustomization.yaml": "resources: [github.com/org/repo]"}, "neither a file nor a folder"},
		{"a URL of a patch is refused", map[string]string{"apps/kustomization.yaml": "patches: [{path: 'http://127.0.0.1:1/'}]"}, "is no file of the repository"},
		{"a file outside the repository is refused", map[string]string{"apps/kustomization.yaml": "resources: [../../etc]"}, "is no file of the repository"},
		{"a cycle is refused", map[string]string{"apps/kustomization.yaml": "resources: [../apps]"}, "cycle"},
		{"a plugin is refused", map[string]string{"apps/kustomization.yaml": "generators: [x.yaml]"}, "generators: not supported"},
		{"a chart is refused", map[string]string{"apps/kustomization.yaml": "helmCharts: [{name: x}]"}, "helmCharts: not supported"},
		{"what is no kustomization is refused", map[string]string{"apps/kustomization.yaml": "{{"}, "apps/kustomization.yaml"},
	} {
		t.Run(row.says, func(t *testing.T) {
			got, err := buildFolder(row.files)
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, row.want) {
				t.Errorf("%s", got)
			}
		})
	}
}
