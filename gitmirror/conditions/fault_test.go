package conditions

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAFaultThatLastsChangesNoCondition(t *testing.T) {
	for _, passing := range []bool{false, true} {
		fault := Fault{Reason: v1alpha1.ReasonPushFailed, Message: "the host is down", Passing: passing}
		first := on(nil, 1, noon).ready(fault, "")
		later := on(first, 1, noon.Add(time.Minute)).ready(fault, "")
		if diff := cmp.Diff(first, later); diff != "" || len(first) != 2 {
			t.Errorf("passing %t: %d conditions, -first +later:\n%s", passing, len(first), diff)
		}
	}
}
