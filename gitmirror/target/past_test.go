package target

import (
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestOldStatesOfObjectsAreForgotten(t *testing.T) {
	for _, row := range []struct {
		rule           string
		edits, objects int
		every          time.Duration
		want           int
	}{
		{"a burst of edits keeps each state", 20, 1, time.Second, 20},
		{"old edits keep as many as the status lists", 20, 1, time.Hour, v1alpha1.MaxEditsPerObject},
		{"each object has that many", 20, 2, time.Hour, 2 * v1alpha1.MaxEditsPerObject},
		{"all objects share one bound", 200, 200, time.Second, maxBeforeEdits},
	} {
		var past pastObjects
		now := time.Now()
		for i := range row.edits {
			old := &unstructured.Unstructured{}
			old.SetUID(types.UID(strconv.Itoa(i % row.objects)))
			old.SetName(strconv.Itoa(i))
			now = now.Add(row.every)
			past = past.with(old, now)
		}
		if oldest := past[0].GetName(); len(past) != row.want || oldest != strconv.Itoa(row.edits-row.want) {
			t.Errorf("%s: %d states, the oldest from edit %s", row.rule, len(past), oldest)
		}
	}
}
