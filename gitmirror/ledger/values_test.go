package ledger

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

func TestAValueHasOneNameWhereverItIs(t *testing.T) {
	for place, c := range map[string]object.Change{
		"the first values of a HelmRelease": {Path: object.Through("spec", "values"), Value: map[string]any{"image": map[string]any{"tag": "b"}}},
		"a values file":                     {Path: object.Through("values", "image"), Remove: true, Old: map[string]any{"tag": "a"}},
		"a ConfigMap":                       {Path: object.Through("data", "values.yaml"), Old: "replicas: 1\nimage: {tag: a}\n", Value: "replicas: 1\nimage: {tag: b}\n"},
	} {
		if got := strings.Join(object.ChangedPaths(ValueChanges(c)).Names(), " "); got != "values.image.tag" {
			t.Errorf("%s: got %q", place, got)
		}
	}
}
