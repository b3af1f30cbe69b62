package capture

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// owns reports whether an entry of managedFields has the key of the labels or annotations.
func owns(entry map[string]any, kind, key string) bool {
	_, found, _ := unstructured.NestedFieldNoCopy(entry, "fieldsV1", "f:metadata", "f:"+kind, "f:"+key)
	return found
}

// gained reports whether new has a field that old lacks. Both are sets of fields, in the form of fieldsV1.
func gained(old, new any) bool {
	was, _ := old.(map[string]any)
	is, _ := new.(map[string]any)
	for field, below := range is {
		before, ok := was[field]
		if !ok || gained(before, below) {
			return true
		}
	}
	return false
}

// removeFields returns value without a set of fields, in the form of fieldsV1, or nil if nothing is left. It changes value. A nil set
// is the whole value. An empty set is the whole value too, except for a map: a manager can own a map and none of its fields.
func removeFields(value, fields any) any {
	set, _ := fields.(map[string]any)
	_, isMap := value.(map[string]any)
	if fields == nil || len(set) == 0 && !isMap {
		return nil
	}
	switch value := value.(type) {
	case map[string]any:
		for field, below := range set {
			name := strings.TrimPrefix(field, "f:")
			if value[name] = removeFields(value[name], below); value[name] == nil {
				delete(value, name)
			}
		}
		if len(value) == 0 {
			return nil
		}
	case []any:
		for field, below := range set {
			i := elementAt(value, field)
			if i < 0 {
				continue
			}
			if value[i] = removeFields(value[i], below); value[i] == nil {
				value = slices.Delete(value, i, i+1)
			}
		}
		if len(value) == 0 {
			return nil
		}
		return value
	}
	return value
}

// elementAt returns the index of a list element, or -1 if there is none. The element is named by its keys, as in fieldsV1
// (k:{"name":"web"}), or by its index (f:0).
func elementAt(list []any, element string) int {
	text, byKeys := strings.CutPrefix(element, "k:")
	if !byKeys {
		i, err := strconv.Atoi(strings.TrimPrefix(element, "f:"))
		if err != nil || i >= len(list) {
			return -1
		}
		return i
	}
	var keys map[string]any
	if json.Unmarshal([]byte(text), &keys) != nil {
		return -1
	}
	return slices.IndexFunc(list, func(e any) bool {
		m, _ := e.(map[string]any)
		for key, value := range keys {
			if m[key] != value {
				return false
			}
		}
		return true
	})
}

// has reports whether an entry of live's managedFields has the field at p or one below it.
func has(live *unstructured.Unstructured, entry map[string]any, p object.Path) bool {
	set, found := fieldsAt(entry["fieldsV1"], live.Object, p)
	if !found || set != nil || len(p) == 0 {
		return found
	}
	// The entry names a map above p, and none of its keys. It has them all, unless other managers have taken its last one.
	return has(live, entry, p[:len(p)-1]) && !hasOwnedKeys(live, p[:len(p)-1])
}

// hasOwnedKeys reports whether managedFields name a field below p, so that the map at p is not atomic.
func hasOwnedKeys(live *unstructured.Unstructured, p object.Path) bool {
	for _, entry := range entries(live) {
		if below, _ := fieldsAt(entry["fieldsV1"], live.Object, p); len(below) > 0 {
			return true
		}
	}
	return false
}

// fieldsAt returns what a set of fields of value has below p, and whether it has that field.
func fieldsAt(fields, value any, p object.Path) (map[string]any, bool) {
	set, _ := fields.(map[string]any)
	for _, step := range p {
		if len(set) == 0 {
			return nil, set != nil // an element without fields is owned as a whole
		}
		next, ok := set["f:"+step.Key]
		if m, isMap := value.(map[string]any); isMap {
			value = m[step.Key]
		}
		if list, isList := value.([]any); isList && step.Name != "" {
			next, ok = nil, false
			for field, below := range set {
				if i := elementAt(list, field); i >= 0 && list[i].(map[string]any)["name"] == step.Name {
					next, ok, value = below, true, list[i]
					break
				}
			}
		}
		if !ok {
			return nil, false
		}
		set, _ = next.(map[string]any)
	}
	return set, true
}

// listKeys returns the keys that the schema gives the list at p, or nil. The API server names elements by them in
// managedFields, for custom resources too.
func listKeys(live *unstructured.Unstructured, p object.Path) []string {
	keys := map[string]any{}
	for _, entry := range entries(live) {
		elements, _ := fieldsAt(entry["fieldsV1"], live.Object, p)
		for element := range elements {
			if text, byKeys := strings.CutPrefix(element, "k:"); byKeys {
				_ = json.Unmarshal([]byte(text), &keys) // the API server has checked it
			}
		}
	}
	return slices.Sorted(maps.Keys(keys))
}
