package yamledit

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// DecodeAt returns what document number index of a file means.
func DecodeAt(file []byte, index int) (map[string]any, error) {
	chunks, err := Split(file)
	if err != nil {
		return nil, err
	}
	if index >= len(chunks) {
		return nil, fmt.Errorf("the file has no document %d", index+1)
	}
	return Decode(chunks[index])
}

// Decode returns the mapping a document means to a Kubernetes client.
func Decode(doc []byte) (map[string]any, error) {
	if root, err := ParseNode(doc); err != nil || root != nil && expanded(root, map[*yamlv3.Node]int{}) > maxExpanded {
		return nil, cmp.Or(err, errors.New("its aliases stand for too much"))
	}
	asJSON, err := yaml.YAMLToJSON(doc)
	if err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(asJSON))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	m, ok := object.Copy(v).(map[string]any)
	if !ok {
		return nil, errors.New("the document is not a mapping")
	}
	return m, nil
}

const maxExpanded = 16 << 20

// expanded returns how many bytes n has with each alias replaced by what it stands for.
func expanded(n *yamlv3.Node, known map[*yamlv3.Node]int) int {
	if size, ok := known[n]; ok {
		return size
	}
	known[n] = maxExpanded // an alias of itself
	size := len(n.Value) + 1
	if n.Alias != nil {
		size = expanded(n.Alias, known)
	}
	for _, c := range n.Content {
		size = min(size+expanded(c, known), 2*maxExpanded)
	}
	known[n] = size
	return size
}
