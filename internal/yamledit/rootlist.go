package yamledit

import (
	"bytes"
	"errors"
	"slices"

	"go.yaml.in/yaml/v3"
)

// A document that is a list, such as a JSON patch, is read and edited below this key.
const listKey = "holdfast-list"

// wrapped is such a document as a mapping.
type wrapped struct {
	text        []byte
	open, close string
}

func wrap(document []byte) (wrapped, error) {
	document = bytes.TrimPrefix(document, bom)
	root, err := parseNode(document)
	if err != nil {
		return wrapped{}, err
	}
	if root == nil || root.Kind != yaml.SequenceNode {
		return wrapped{}, errors.New("the document is not a list")
	}
	lines := bytes.SplitAfter(document, []byte("\n"))
	first := min(root.Line-1, len(lines))
	w := wrapped{open: listKey + ":\n"}
	switch {
	case flows(root):
		w = wrapped{open: "{" + listKey + ": ", close: "\n}"}
	case bytes.HasSuffix(lines[0], []byte("\r\n")):
		w.open = listKey + ":\r\n"
	}
	w.text = slices.Concat(slices.Concat(lines[:first]...), []byte(w.open), slices.Concat(lines[first:]...), []byte(w.close))
	return w, nil
}

// DecodeList returns the list that a document means.
func DecodeList(document []byte) ([]any, error) {
	w, err := wrap(document)
	if err != nil {
		return nil, err
	}
	doc, err := Decode(w.text)
	list, _ := doc[listKey].([]any)
	return list, err
}

// RewriteList is Rewrite for a document that is a list. want is not empty.
func RewriteList(file []byte, index int, want []any) ([]byte, error) {
	return inDocument(file, index, func(text []byte) ([]byte, error) {
		w, err := wrap(text)
		if err != nil {
			return nil, err
		}
		text, err = rewrite(w.text, map[string]any{listKey: want})
		return bytes.TrimSuffix(bytes.Replace(text, []byte(w.open), nil, 1), []byte(w.close)), err
	})
}
