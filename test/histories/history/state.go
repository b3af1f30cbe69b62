package history

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	// Existence is the field that each object has, with the value Present.
	Existence = "existence"
	// Present is the value of Existence.
	Present = "present"
	// Absent is the value of a field that an object lacks.
	Absent = ""
)

// Fields are the values of an object by path, such as spec.replicas.
type Fields map[string]string

// State has objects by name. The repositories have no two objects with the same name.
type State map[string]Fields

// Change gives a field a value.
type Change struct{ Object, Field, Value string }

func (c Change) String() string { return fmt.Sprintf("%s %s=%q", c.Object, c.Field, c.Value) }

// covers reports whether c decides the field of other.
func (c Change) covers(other Change) bool {
	sameField := c.Field == other.Field || c.Field == Existence
	return c.Object == other.Object && sameField
}

var generatedName = regexp.MustCompile(`\bsettings-[a-z0-9]{10}\b`)

// Unhashed removes the hash of kustomize's generator from the names in a text.
func Unhashed(text string) string { return generatedName.ReplaceAllString(text, "settings") }

// Unhashed returns the state without the generator's hashes, so that a new value is no new object.
func (s State) Unhashed() State {
	plain := State{}
	for name, fields := range s {
		values := Fields{}
		for path, value := range fields {
			values[path] = Unhashed(value)
		}
		plain[Unhashed(name)] = values
	}
	return plain
}

// FieldsOf returns the spec and the data of an object. The values of a Secret are decoded, and its stringData counts as data.
func FieldsOf(object *unstructured.Unstructured) Fields {
	fields := Fields{Existence: Present}
	fields.add("spec", object.Object["spec"])
	fields.add("data", object.Object["data"])
	if object.GetKind() != "Secret" {
		return fields
	}
	for path, encoded := range fields {
		if strings.HasPrefix(path, "data.") {
			value, _ := base64.StdEncoding.DecodeString(encoded) // the API server takes nothing else
			fields[path] = string(value)
		}
	}
	fields.add("data", object.Object["stringData"])
	return fields
}

// add enters the leaves of a JSON value. A variable of a container is one leaf.
func (f Fields) add(path string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, child := range value {
			f.add(path+"."+key, child)
		}
	case []any:
		for i, element := range value {
			object, _ := element.(map[string]any)
			key, named := object["name"]
			if !named {
				key = i
			}
			if strings.HasSuffix(path, ".env") {
				text, _ := json.Marshal(element) // it came from JSON
				element = string(text)
			}
			f.add(fmt.Sprintf("%s[%v]", path, key), element)
		}
	default:
		f[path] = fmt.Sprint(value)
	}
}

// Diff returns the changes that make after of before. A creation or a deletion is one change.
func Diff(before, after State) []Change {
	var changes []Change
	for _, name := range keysOf(before, after) {
		paths := keysOf(before[name], after[name])
		if before[name] == nil || after[name] == nil {
			paths = []string{Existence}
		}
		for _, path := range paths {
			if before[name][path] != after[name][path] {
				changes = append(changes, Change{name, path, after[name][path]})
			}
		}
	}
	return changes
}

func keysOf[M ~map[string]V, V any](a, b M) []string {
	both := M{}
	maps.Copy(both, a)
	maps.Copy(both, b)
	return slices.Sorted(maps.Keys(both))
}
