package watch

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// listOf returns objects from a text such as "a 5 1, b 7 2", which has the uid, the resourceVersion and the generation of each.
func listOf(t *testing.T, text string) (objects []*unstructured.Unstructured) {
	for entry := range strings.SplitSeq(text, ", ") {
		var uid, version string
		var generation int64
		if _, err := fmt.Sscan(entry, &uid, &version, &generation); err != nil {
			t.Fatal(err)
		}
		obj := &unstructured.Unstructured{}
		obj.SetUID(types.UID(uid))
		obj.SetResourceVersion(version)
		obj.SetGeneration(generation)
		objects = append(objects, obj)
	}
	return objects
}

func TestWhichListShowsThatTheClusterHasGoneBack(t *testing.T) {
	for _, row := range []struct {
		rule, objects, version string
		rewound                bool
	}{
		{"changes, creations and deletions are no restore", "a 21 3, c 22 1", "30", false},
		{"a lower version of an object shows a restore", "a 9 2, b 21 1", "30", true},
		{"a lower generation shows it after a write of the status", "a 21 1, b 15 1", "30", true},
		{"a deleted object that is back shows it", "a 10 2, b 15 1, c 12 1", "30", true},
		{"a lower version of the list shows it", "a 10 2", "12", true},
		{"versions that are no numbers show nothing", "a x 2, c y 1", "z", false},
	} {
		s := states{known: map[types.UID]*unstructured.Unstructured{}}
		s.replace(listOf(t, "a 10 2, b 15 1"), "20")
		events := s.replace(listOf(t, row.objects), row.version)
		if len(events) == 0 {
			t.Errorf("%s: there is no event", row.rule)
		}
		for _, e := range events {
			if e.Rewound != row.rewound {
				t.Errorf("%s: got %+v", row.rule, e)
			}
		}
	}
}
