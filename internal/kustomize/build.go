// Package kustomize runs kustomize on files in memory, in this process or within bounds in another.
//
// kustomize fetches URLs and runs git, whatever file system it gets. So only package render and the post-renderers of a
// Helm release make these files.
package kustomize

import (
	"encoding/json"
	"sync"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/openapi/kubernetesapi"
)

// building lets one build run at a time, because kustomize has global state.
var building sync.Mutex

// Build returns the objects that kustomize makes of a folder of these files. It has no bounds.
func Build(folder string, files map[string][]byte) ([]json.RawMessage, error) {
	building.Lock()
	defer building.Unlock()
	defer forgetSchema()
	options := krusty.MakeDefaultOptions()
	options.LoadRestrictions = types.LoadRestrictionsNone
	made, err := krusty.MakeKustomizer(options).Run(newReadOnlyFiles(files), "/"+folder)
	if err != nil {
		return nil, err
	}
	objects := make([]json.RawMessage, made.Size())
	for i, r := range made.Resources() {
		if objects[i], err = r.MarshalJSON(); err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// forgetSchema drops the schema that a folder has named in its field openapi. kustomize would use it for the next folder too.
// The default schema stays, because it takes longer to parse than most builds.
func forgetSchema() {
	if openapi.GetSchemaVersion() != kubernetesapi.DefaultOpenAPI {
		openapi.ResetOpenAPI()
	}
}
