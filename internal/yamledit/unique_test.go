package yamledit

import (
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestKeysRepeatAsForKustomizesReader(t *testing.T) {
	for _, text := range []string{
		"a: 1\nb: 1\n", "a: 1\na: 2\n", "a: 1\n'a': 2\n", "a: [{b: 1, b: 2}]\n", "a: [{b: 1}, {b: 2}]\n", "a: a\nb: a\n",
		"a: &a {b: 1}\nc: {<<: *a, b: 2}\n",
	} {
		root, err := parseNode([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		got, want := checkUniqueKeys(root), yaml.Unmarshal([]byte(text), &map[string]any{})
		if (got == nil) != (want == nil) {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}
