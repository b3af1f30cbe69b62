// Package managed reads the managed fields of an object. It says which manager has which field, and never what that means.
package managed

import (
	"encoding/json"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EntryKey identifies an Entry within its object.
type EntryKey struct{ Manager, Operation, APIVersion, Subresource string }

// Entry is an element of managedFields.
type Entry struct {
	EntryKey
	Time string // RFC 3339, in UTC and whole seconds; there is none after a scale
	Set  Set
	Raw  map[string]any
}

// Of returns the entries of an object, in their order. They share the object's maps, because each watch event reads them often.
func Of(obj map[string]any) []Entry {
	list, _ := mapOf(obj["metadata"])["managedFields"].([]any)
	entries := make([]Entry, len(list))
	for i, element := range list {
		raw := mapOf(element)
		word := func(key string) string {
			text, _ := raw[key].(string)
			return text
		}
		key := EntryKey{word("manager"), word("operation"), word("apiVersion"), word("subresource")}
		entries[i] = Entry{key, word("time"), mapOf(raw["fieldsV1"]), raw}
	}
	return entries
}

// Owners returns the entries of a typed object that have the field at a path of keys. It skips those that cannot be read.
func Owners(o metav1.Object, path ...string) (owners []metav1.ManagedFieldsEntry) {
	for _, entry := range o.GetManagedFields() {
		var set Set
		mayHave := entry.FieldsV1 != nil && strings.Contains(entry.FieldsV1.GetRawString(), path[len(path)-1])
		if mayHave && json.Unmarshal(entry.FieldsV1.GetRawBytes(), &set) == nil && set.At(path...) != nil {
			owners = append(owners, entry)
		}
	}
	return owners
}

func mapOf(value any) map[string]any {
	m, _ := value.(map[string]any)
	return m
}
