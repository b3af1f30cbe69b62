package gitops

import (
	"cmp"
	"reflect"

	"github.com/pmezard/go-difflib/difflib"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
)

// Diff is what an apply changes in one object.
type Diff struct {
	Object string `json:"object"`
	Text   string `json:"diff"` // a unified diff, without the values of a Secret
}

// Diffs returns one Diff for each object that an apply would write or delete.
func (p Planned) Diffs() (all []Diff, _ error) {
	for _, c := range p.Changes {
		if !changed(c) {
			continue
		}
		text, err := diffOf(c)
		if err != nil {
			return nil, err
		}
		all = append(all, Diff{gate.Name(c.Object), text})
	}
	return all, nil
}

func diffOf(c observe.Change) (string, error) {
	before, after := shown(c.Live), shown(cmp.Or(c.After, c.Document.Unstructured))
	if c.Object.IsSecret() {
		hideValues(before, after)
	}
	var lines [2][]string
	for i, o := range []map[string]any{before, after} {
		if o == nil {
			continue
		}
		text, err := yaml.Marshal(o)
		if err != nil {
			return "", err
		}
		lines[i] = difflib.SplitLines(string(text[:len(text)-1]))
	}
	name := gate.Name(c.Object)
	return difflib.GetUnifiedDiffString(difflib.UnifiedDiff{A: lines[0], B: lines[1], FromFile: name + " (live)", ToFile: name + " (Git)", Context: 3})
}

// shown returns a copy of an object without what the API server or kubectl keep in it. o may be nil.
func shown(o *unstructured.Unstructured) map[string]any {
	if o == nil {
		return nil
	}
	fields := o.DeepCopy().Object
	delete(fields, "status")
	for _, key := range []string{"managedFields", "resourceVersion", "generation", "uid", "creationTimestamp"} {
		unstructured.RemoveNestedField(fields, "metadata", key)
	}
	unstructured.RemoveNestedField(fields, "metadata", "annotations", corev1.LastAppliedConfigAnnotation)
	return fields
}

// hideValues replaces the values of two states of a Secret, so that only their keys show, and which have changed. Some tools
// copy the values into an annotation, so those are hidden too.
func hideValues(before, after map[string]any) {
	for _, path := range [][]string{{"data"}, {"stringData"}, {"metadata", "annotations"}} {
		old, _, _ := unstructured.NestedFieldNoCopy(before, path...)
		next, _, _ := unstructured.NestedFieldNoCopy(after, path...)
		was, _ := old.(map[string]any)
		is, _ := next.(map[string]any)
		for key, value := range is {
			if known, had := was[key]; had && !reflect.DeepEqual(known, value) {
				is[key] = "*** (changed)"
			} else {
				is[key] = "***"
			}
		}
		for key := range was {
			was[key] = "***"
		}
	}
}
