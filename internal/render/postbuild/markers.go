package postbuild

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/fluxcd/pkg/envsubst/parse"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// maxCopied bounds the work of Flux's parser, which copies the whole text for each $$.
const maxCopied = 1 << 31

// markers stand for variables whose values are not known. A marker replaces the whole expression, because a function such
// as ${PASSWORD:0:1} would cut up a value.
type markers struct {
	prefix string
	found  *regexp.Regexp
	names  map[string]string // of the variable, by marker
}

// newMarkers returns markers that none of the documents has as a text. They depend on the documents, so a user cannot
// type one in advance.
func newMarkers(docs ...map[string]any) markers {
	text, _ := json.Marshal(docs) // they came from JSON
	prefix := "v" + shortHash(string(text))
	return markers{prefix: prefix, found: regexp.MustCompile(prefix + "[0-9a-f]{16}"), names: map[string]string{}}
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:8])
}

// fill returns what Flux makes of a document, with a marker for each variable. As in Flux, the parser gets the whole text.
func (m markers) fill(doc map[string]any) (map[string]any, error) {
	if len(doc) == 0 || SubstitutionOf(v1alpha1.SubstitutionAlways, doc) == "" {
		return doc, nil
	}
	text, err := yaml.Marshal(doc)
	if err != nil {
		return nil, err
	}
	if int64(bytes.Count(text, []byte("$$")))*int64(len(text)) > maxCopied {
		return nil, errors.New("it has too many $$")
	}
	tree, err := parse.Parse(string(text))
	if err != nil {
		return nil, err
	}
	var filled bytes.Buffer
	m.write(&filled, tree.Root)
	return yamledit.Decode(filled.Bytes())
}

func (m markers) write(out *bytes.Buffer, node parse.Node) {
	switch node := node.(type) {
	case *parse.TextNode:
		out.WriteString(node.Value)
	case *parse.ListNode:
		for _, part := range node.Nodes {
			m.write(out, part)
		}
	case *parse.FuncNode:
		expression := []string{node.Param, node.Name}
		for _, argument := range node.Args {
			if text, isText := argument.(*parse.TextNode); isText {
				expression = append(expression, strings.Fields(text.Value)...) // YAML folds a long line at any space
			} else {
				m.write(out, argument)
			}
		}
		marker := m.prefix + shortHash(strings.Join(expression, " "))
		m.names[marker] = node.Param
		out.WriteString(marker)
	}
}

// in returns the markers in a text.
func (m markers) in(text string) []string { return m.found.FindAllString(text, -1) }

// named returns a text with the variables in the place of their markers.
func (m markers) named(text string) string {
	return m.found.ReplaceAllStringFunc(text, func(marker string) string { return "${" + m.names[marker] + "}" })
}
