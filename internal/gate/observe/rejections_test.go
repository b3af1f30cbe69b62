package observe

import (
	"errors"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestEachRejectedDocumentIsNamed(t *testing.T) {
	observe := func(name string) (*Change, error) {
		d := Document{Unstructured: &unstructured.Unstructured{}, File: name + ".yaml"}
		d.SetKind("Job")
		switch d.SetName(name); name {
		case "good":
			return &Change{}, nil
		case "down":
			return nil, errors.New("no answer")
		}
		return nil, d.Rejected(errors.New("invalid"))
	}
	for want, names := range map[string][]string{
		"a.yaml: Job a is rejected: invalid": {"good", "a"},
		"2 objects are rejected: a.yaml: Job a is rejected: invalid; b.yaml: Job b is rejected: invalid": {"a", "good", "b"},
		"no answer": {"a", "down"},
	} {
		if _, err := each(names, observe); err == nil || err.Error() != want {
			t.Errorf("%v: got %v, want %s", names, err, want)
		}
	}
}
