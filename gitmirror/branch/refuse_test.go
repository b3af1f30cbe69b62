package branch

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestTwoRefusalsOfOneObjectAtOnceKeepBothReasons(t *testing.T) {
	p, records := newPlay(), ledger.Open(v1alpha1.GitTargetStatus{})
	now, w := time.Now(), &pending{}
	p.state.targets[w.Target] = &target{}
	for _, field := range []string{"env", "annotation"} {
		r := writeback.Refusal{Reason: field + " has a secret"}
		r.Object, r.Changes = object.Identity{Kind: "Pod", Name: "web"}, []object.Change{{Path: object.Path{{Key: field}}, Value: "a"}}
		w.done.Refused = append(w.done.Refused, r)
	}
	p.state.report(now, w, "")
	for _, o := range p.state.TakeOutcomes() {
		records.NoteOutcome(o)
	}
	if news := records.DrainNews(); len(news) != 1 || news[0].Refusal.Reason != "annotation has a secret. Before that: env has a secret" {
		t.Errorf("%+v", news)
	}
	if got := unwritten(w); got != "2 of the edits cannot be written to Git; Pod web: env has a secret" {
		t.Errorf("a save says %q", got)
	}
}
