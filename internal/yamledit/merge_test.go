package yamledit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/objecttest"
)

// Each word is a line of a text and an element of a list.
func TestAnEditOfALineOrElementKeepsTheOthersOfTheDocument(t *testing.T) {
	for _, row := range []struct{ says, old, live, git, want string }{
		{"another line", "a b c", "A b c", "a b C", "A b C"},
		{"the line beside it", "a b c", "a B c", "A b c", "A B c"},
		{"a line more at the end", "a b c", "A b c", "a b c d", "A b c d"},
		{"a line less at the begin", "a b c", "a b C", "b c", "b C"},
		{"a line that the edit adds", "a b c", "a b c d", "A b c", "A b c d"},
		{"a line that the edit removes", "a b c", "a b", "A b c", "A b"},
		{"an edit that is in Git already stays as it is", "a b c", "A b c", "A b C", "A b C"},
		{"the line between two that the edit changes", "a b c", "A b C", "a B c", "A B C"},
		{"in the same line the edit wins", "a b c", "A b c", "x b C", "A b C"},
		{"where both add a line both stay", "a b", "a b c", "a b d", "a b d c"},
		{"a line that Git adds below the edited one", "a", "A", "a b", "A b"},
		{"and above it", "a", "A", "b a", "b A"},
		{"a line that the edit adds below one that Git changed", "a", "a b", "A", "A b"},
	} {
		t.Run(row.says, func(t *testing.T) {
			text := func(words string) any { return strings.ReplaceAll(words, " ", "\n") + "\n" }
			unended := func(words string) any { return strings.ReplaceAll(words, " ", "\n") }
			list := func(words string) any {
				var out []any
				for word := range strings.FieldsSeq(words) {
					out = append(out, word)
				}
				return out
			}
			for _, of := range []func(string) any{text, unended, list} {
				c := object.Change{Path: objecttest.Path(t, "spec.at"), Old: of(row.old), Value: of(row.live)}
				file, err := Marshal(map[string]any{"kind": "X", "spec": map[string]any{"at": of(row.git)}})
				if err != nil {
					t.Fatal(err)
				}
				for range 2 { // the second time is nothing
					if file, err = Edit(file, 0, []object.Change{c}); err != nil {
						t.Fatal(err)
					}
					doc, err := Decode(file)
					if err != nil {
						t.Fatal(err)
					}
					if got, _ := object.Lookup(doc, c.Path); fmt.Sprint(got) != fmt.Sprint(of(row.want)) || !c.In(doc) {
						t.Errorf("became %q, want %q", got, of(row.want))
					}
				}
			}
		})
	}
}
