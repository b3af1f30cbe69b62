package render

import (
	"bytes"
	"errors"

	"github.com/fluxcd/pkg/ssa/utils"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/yaml"
)

// errNotRead stands for the errors of the readers, which quote the document.
var errNotRead = errors.New("the document cannot be read by Flux or Argo CD")

// Unpack returns the objects that Flux applies for one that kustomize has built. If that has a list in the top-level
// field items, they are the items, whatever its kind is. Argo CD does the same.
func Unpack(built map[string]any) ([]map[string]any, error) {
	text, err := yaml.Marshal(built)
	if err != nil {
		return nil, errNotRead
	}
	return readObjects(text)
}

// ReadDocument returns the objects that kustomize's reader and then Flux's make of the text of a document.
func ReadDocument(text []byte) (objects []map[string]any, err error) {
	defer func() {
		if recover() != nil { // kustomize panics on some metadata
			objects, err = nil, errNotRead
		}
	}()
	resources, err := resource.NewFactory(nil).SliceFromBytes(text)
	if err != nil {
		return nil, errNotRead
	}
	for _, r := range resources {
		built, err := r.AsYAML()
		if err != nil {
			return nil, errNotRead
		}
		more, err := readObjects(built)
		if err != nil {
			return nil, err
		}
		objects = append(objects, more...)
	}
	return objects, nil
}

func readObjects(text []byte) ([]map[string]any, error) {
	read, err := utils.ReadObjects(bytes.NewReader(text))
	if err != nil {
		return nil, errNotRead
	}
	objects := make([]map[string]any, len(read))
	for i, o := range read {
		objects[i] = o.Object
	}
	return objects, nil
}

// SkippedByArgoCD reports whether a file has the text that keeps Argo CD from reading it as a plain manifest.
func SkippedByArgoCD(file []byte) bool { return bytes.Contains(file, []byte(skipMark)) }
