package branch

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestTwoRefusalsOfOneObjectAtOnceKeepBothReasons(t *testing.T) {
	var apps target
	now, w := time.Now(), &pending{}
	for _, field := range []string{"env", "annotation"} {
		r := writeback.Refusal{Reason: field + " has a secret"}
		r.Object, r.Changes = object.Identity{Kind: "Pod", Name: "web"}, []object.Change{{Path: object.Path{{Key: field}}, Value: "a"}}
		w.refused = append(w.refused, r)
	}
	apps.refuse(now, w)
	if len(apps.refused) != 1 || apps.refused[0].Reason != "annotation has a secret. Before that: env has a secret" {
		t.Errorf("%+v", apps.refused)
	}
	if got := unwritten(w); got != "2 of the edits cannot be written to Git; Pod web: env has a secret" {
		t.Errorf("a save says %q", got)
	}
}
