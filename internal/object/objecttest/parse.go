// Package objecttest lets tests write objects and paths as text.
package objecttest

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Path reads a path as Path.String writes it.
func Path(t testing.TB, text string) object.Path {
	t.Helper()
	var p object.Path
	for text != "" {
		switch {
		case strings.HasPrefix(text, `["`):
			quoted, err := strconv.QuotedPrefix(text[1:])
			if err != nil {
				t.Fatalf("path %s: %v", text, err)
			}
			key, _ := strconv.Unquote(quoted)
			p, text = append(p, object.Step{Key: key}), text[len(quoted)+2:]
		case text[0] == '[':
			name, rest, _ := strings.Cut(text[1:], "]")
			p, text = append(p, object.Step{Name: name}), rest
		default:
			text = strings.TrimPrefix(text, ".")
			n := strings.IndexAny(text+".", ".[")
			p, text = append(p, object.Step{Key: text[:n]}), text[n:]
		}
	}
	return p
}

// Parse reads one object written in JSON, with single quotes for double ones.
// Parse reads JSON with single quotes.
func Parse(t testing.TB, text string) map[string]any {
	t.Helper()
	var v map[string]any
	if err := json.Unmarshal([]byte(strings.ReplaceAll(text, "'", `"`)), &v); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return v
}
