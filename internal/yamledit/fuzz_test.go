package yamledit

import (
	"bytes"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// paths returns the path of every member of v, parents first.
func paths(v any, p object.Path) []object.Path {
	var out []object.Path
	switch v := v.(type) {
	case map[string]any:
		for _, k := range slices.Sorted(maps.Keys(v)) {
			at := p.With(object.Step{Key: k})
			out = append(append(out, at), paths(v[k], at)...)
		}
	case []any:
		for _, e := range v {
			if name := object.NameOf(e); name != "" {
				at := p.With(object.Step{Name: name})
				out = append(append(out, at), paths(e, at)...)
			}
		}
	}
	return out
}

// span returns the first line of the member at p, and the line on which the next one begins; counted from 1, 0: none.
func span(root *yaml.Node, p object.Path) (first, next int) {
	var order []*yaml.Node
	var list func(n *yaml.Node)
	list = func(n *yaml.Node) {
		order = append(order, n)
		for _, c := range n.Content {
			list(c)
		}
	}
	list(root)
	n, begin := root, root
	for _, step := range p {
		at, err := find(n, step)
		if err != nil || at < 0 {
			break
		}
		begin = n.Content[at]
		if n.Kind == yaml.MappingNode {
			begin = n.Content[at-1]
		}
		n = n.Content[at]
	}
	last := n
	for len(last.Content) > 0 {
		last = last.Content[len(last.Content)-1]
	}
	if i := slices.Index(order, last); i+1 < len(order) {
		next = order[i+1].Line
	}
	return begin.Line, next
}

func FuzzEdit(f *testing.F) {
	goldens, _ := filepath.Glob("testdata/edit/*/before.yaml")
	for i, g := range goldens {
		f.Add(file(f, g), byte(0), byte(i), byte(i), "text")
	}
	f.Add([]byte("kind: X\nspec:\n  a: |\n    x\n  b: 1\n"), byte(0), byte(3), byte(1), "two\nlines\n")
	f.Add([]byte("kind: X\na: &a {b: &b [1, 2]}\nc: [*a, *b]\nd:\n  <<: *a\n  e: *b\n"), byte(0), byte(1), byte(2), "text")
	f.Fuzz(func(t *testing.T, before []byte, index, pick, verb byte, text string) {
		if len(before) > 4096 || len(text) > 512 {
			return
		}
		chunks, err := Split(before)
		if err != nil || int(index) >= len(chunks) {
			return
		}
		chunk := bytes.TrimPrefix(chunks[index], bom)
		old, err := Decode(chunk)
		if err != nil {
			return
		}
		all := paths(old, nil)
		if len(all) == 0 {
			return
		}
		c := object.Change{Path: all[int(pick)%len(all)], Value: strings.ToValidUTF8(text, "?")}
		was, _ := object.Lookup(old, c.Path)
		switch verb % 6 {
		case 0:
			c.Value = int64(pick)
		case 1:
			c.Value = map[string]any{"k": c.Value, "l": []any{c.Value, int64(1)}}
		case 2:
			c.Value, c.Remove = nil, true
		case 3:
			c.Path = c.Path.With(object.Step{Key: "added"})
		case 4:
			c.Path = c.Path.With(object.Step{Name: "added"})
			c.Value = map[string]any{"name": "added", "v": c.Value}
		}
		after, err := Edit(before, int(index), []object.Change{c})
		if err != nil {
			return
		}
		got, err := Split(after)
		if err != nil || len(got) != len(chunks) {
			t.Fatalf("%v: %d documents of %d\n%s", err, len(got), len(chunks), after)
		}
		for i := range got {
			if i != int(index) && !bytes.Equal(got[i], chunks[i]) {
				t.Errorf("document %d changed", i)
			}
		}
		edited := bytes.TrimPrefix(got[index], bom)
		if err := checkByJSONPatch(chunk, edited, c); err != nil {
			t.Fatalf("%v\n%s", err, after)
		}
		if !hasAnchors(chunk) { // else aliases in other lines may have to change
			checkLines(t, string(chunk), string(edited), c, was)
		}
	})
}

// checkLines says that the lines before and after the member at c.Path are the same, byte for byte.
func checkLines(t *testing.T, before, after string, c object.Change, was any) {
	if strings.ContainsAny(strings.ReplaceAll(before, "\r\n", ""), "\r\u0085\u2028\u2029") {
		return // lines that strings.Split does not know
	}
	root, err := parseNode([]byte(before))
	if err != nil {
		t.Fatal(err)
	}
	member := c.Path
	if last := member[len(member)-1]; last.Key == "added" || last.Name == "added" || c.Remove {
		member = member[:len(member)-1] // an empty collection may be left, or filled
	}
	first, next := span(root, member)
	a, b := strings.Split(before, "\n"), strings.Split(after, "\n")
	if first > len(b) || !slices.Equal(a[:first-1], b[:first-1]) {
		t.Errorf("lines before line %d changed:\n%s", first, cmp.Diff(a, b))
	}
	if next > first {
		tail := a[next-1:]
		if len(tail) > len(b) || !slices.Equal(tail, b[len(b)-len(tail):]) {
			t.Errorf("lines from line %d on changed:\n%s", next, cmp.Diff(a, b))
		}
	}
	if _, isText := was.(string); !isText && was != nil && !isCollection(was) && !isCollection(c.Value) && !c.Remove && !strings.Contains(after, "|") {
		if changed := changedLines(a, b); changed > 1 {
			t.Errorf("one scalar, %d lines:\n%s", changed, cmp.Diff(a, b))
		}
	}
}

// changedLines counts lines that differ; all of them when their number does.
func changedLines(a, b []string) int {
	if len(a) != len(b) {
		return len(a)
	}
	n := 0
	for i := range a {
		if a[i] != b[i] {
			n++
		}
	}
	return n
}

func FuzzDiff(f *testing.F) {
	f.Add([]byte(`{"a":1,"l":[{"name":"x","v":1},{"name":"y"}]}`), []byte(`{"l":[{"name":"z"},{"name":"y","v":[1]}],"b":{}}`))
	f.Add([]byte(`{"a":{"b":null}}`), []byte(`{"a":[{"name":"x"}]}`))
	f.Add([]byte(`{"a":[{"name":"x"},{"name":"y"}]}`), []byte(`{"a":[{"name":"y"},{"name":"x"}]}`))
	f.Fuzz(func(t *testing.T, oldText, newText []byte) {
		var old, new map[string]any
		if json.Unmarshal(oldText, &old) != nil || json.Unmarshal(newText, &new) != nil || old == nil || new == nil {
			return
		}
		changes := object.Diff(old, new)
		if again := object.Diff(old, new); !cmp.Equal(changes, again) {
			t.Errorf("the order is not fixed:\n%s", cmp.Diff(changes, again))
		}
		if rest := object.Diff(new, new); len(rest) > 0 {
			t.Errorf("a state differs from itself: %v", rest)
		}
		plainly, _ := object.Copy(old).(map[string]any)
		merged, _ := object.Copy(old).(map[string]any)
		for _, c := range changes {
			if _, err := object.Apply(plainly, c); err != nil {
				t.Fatal(err)
			}
			for _, c := range object.Expand(merged, c) {
				if _, err := object.Apply(merged, c); err != nil {
					t.Fatal(err)
				}
			}
		}
		if !object.SameValue(plainly, new) {
			t.Errorf("%v made %v, want %v", changes, plainly, new)
		}
		if !object.SameMeaning(nil, merged, new) {
			t.Errorf("%v made %v of the same document, want %v", changes, merged, new)
		}
	})
}
