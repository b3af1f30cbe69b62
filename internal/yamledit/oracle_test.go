package yamledit

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// checkByJSONPatch returns an error unless the document after is the document before with c made. The YAML reader of
// Kubernetes and a JSON patch give the expected value. What a JSON patch cannot express goes to checkByValues.
func checkByJSONPatch(before, after []byte, c object.Change) error {
	var old, got, want any
	if yaml.Unmarshal(before, &old) != nil {
		return checkByValues(before, after, c)
	}
	pointer, at, exists := "", old, true
	for _, step := range c.Path {
		if !exists || at == nil {
			return checkByValues(before, after, c) // a JSON patch makes no parents
		}
		if members, ok := at.(map[string]any); ok {
			at, exists = members[step.Key]
			pointer += "/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(step.Key)
			continue
		}
		list, _ := at.([]any)
		position := func(name string) int {
			return slices.IndexFunc(list, func(e any) bool { m, _ := e.(map[string]any); return m["name"] == name })
		}
		i := position(step.Name)
		if at, exists = nil, i >= 0; exists {
			at = list[i]
		} else if i = position(c.After) + 1; i == 0 && c.After != "" {
			i = len(list)
		}
		pointer += fmt.Sprint("/", i)
	}
	op := "replace"
	switch {
	case c.Remove:
		op = "remove"
	case !exists:
		op = "add"
	case isListOrMap(at) && isListOrMap(c.Value), isBlank(at) && isBlank(c.Value), fmt.Sprint(at) == fmt.Sprint(c.Value):
		return checkByValues(before, after, c)
	}
	value, _ := json.Marshal(c.Value)
	path, _ := json.Marshal(pointer)
	patch, err := jsonpatch.DecodePatch(fmt.Appendf(nil, `[{"op":%q,"path":%s,"value":%s}]`, op, path, value))
	if err != nil {
		return err
	}
	text, _ := json.Marshal(old)
	if text, err = patch.Apply(text); err != nil {
		return err
	}
	if err := json.Unmarshal(text, &want); err != nil {
		return err
	}
	if err := yaml.Unmarshal(after, &got); err != nil {
		return err
	}
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("%s %s (-want +got):\n%s", op, pointer, diff)
	}
	return nil
}

// checkByValues compares the edit of the text with this package's own edit of the decoded values.
func checkByValues(before, after []byte, c object.Change) error {
	want, err := Decode(before)
	if err != nil {
		return err
	}
	for _, c := range object.Expand(want, c) {
		if _, err := object.Apply(want, c); err != nil {
			return err
		}
	}
	got, err := Decode(after)
	if diff := cmp.Diff(want, got); err == nil && diff != "" {
		return fmt.Errorf("-want +got:\n%s", diff)
	}
	return err
}

func isListOrMap(v any) bool { _, list := v.([]any); return list || isMap(v) }

func isBlank(v any) bool { return slices.Contains([]string{"<nil>", "", "[]", "map[]"}, fmt.Sprint(v)) }
