package yamledit

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	yamlv2 "go.yaml.in/yaml/v2"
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
	if _, err := parseNode(doc); err != nil {
		return nil, err
	}
	asJSON, err := yaml.YAMLToJSON(doc)
	if err != nil {
		return nil, err
	}
	var merged any
	if bytes.Contains(doc, []byte("<<")) && yamlv2.Unmarshal(doc, &merged) == nil && hasTwinKeys(merged) {
		return nil, errors.New("a merged key is there with and without quotes; quote it everywhere")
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

// hasTwinKeys reports whether a mapping has keys such as 8 and "8". In JSON, one of them wins by chance.
func hasTwinKeys(value any) bool {
	list, _ := value.([]any)
	fields, _ := value.(map[any]any)
	names := map[string]bool{}
	for key, below := range fields {
		names[fmt.Sprint(key)], list = true, append(list, below)
	}
	return len(names) < len(fields) || slices.ContainsFunc(list, hasTwinKeys)
}

// checkUniqueKeys returns an error if a mapping has a key twice, as kustomize's reader does. That one compares each pair of keys,
// which takes seconds for a large file of values. A key may override a merged one. node may be nil.
func checkUniqueKeys(node *yamlv3.Node) error {
	if node == nil {
		return nil
	}
	type key struct {
		kind yamlv3.Kind
		text string
	}
	lines := map[key]int{}
	for i, below := range node.Content {
		if node.Kind == yamlv3.MappingNode && i%2 == 0 {
			if line, known := lines[key{below.Kind, below.Value}]; known {
				return fmt.Errorf("line %d: mapping key %q already defined at line %d", below.Line, below.Value, line)
			}
			lines[key{below.Kind, below.Value}] = below.Line
		}
		if err := checkUniqueKeys(below); err != nil {
			return err
		}
	}
	return nil
}

// maxExpanded bounds the bytes of a document with each alias replaced by what it stands for.
const maxExpanded = 4 << 20

// extent is the size and the depth of a node, with its aliases expanded.
type extent struct{ bytes, depth int }

func checkBounds(root *yamlv3.Node) error {
	switch e := expanded(root, map[*yamlv3.Node]extent{}); {
	case e.bytes > maxExpanded:
		return fmt.Errorf("its aliases stand for more than %d bytes", maxExpanded)
	case e.depth > maxDepth:
		return fmt.Errorf("it has more than %d levels", maxDepth)
	}
	return nil
}

func expanded(n *yamlv3.Node, anchors map[*yamlv3.Node]extent) extent {
	if n.Alias != nil {
		return anchors[n.Alias]
	}
	if n.Anchor != "" {
		anchors[n] = extent{bytes: maxExpanded} // for an alias in itself
	}
	e := extent{bytes: len(n.Value) + 1}
	for _, c := range n.Content {
		below := expanded(c, anchors)
		e = extent{min(e.bytes+below.bytes, 2*maxExpanded), max(e.depth, below.depth+1)}
	}
	if n.Anchor != "" {
		anchors[n] = e
	}
	return e
}
