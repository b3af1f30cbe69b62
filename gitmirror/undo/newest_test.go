package undo

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
)

func TestOfARefusedAndAPushedEditInOneWindowTheNewerIsUndone(t *testing.T) {
	for _, refusedAfter := range []time.Duration{time.Second, -time.Second} {
		pushed := ledger.Record{State: v1alpha1.EditCommitted, Commit: v1alpha1.CommittedEdit{Commit: "c1"}}
		pushed.Seen = time.Now()
		refused := ledger.Record{State: v1alpha1.EditRefused}
		refused.Seen = pushed.Seen.Add(refusedAfter)
		c := Choice{Records: map[v1alpha1.ObjectReference][]ledger.Record{{}: {refused, pushed}}, Standing: []ledger.Record{refused}}
		if got := c.refusedLast(v1alpha1.ObjectReference{}) != nil; got != (refusedAfter > 0) {
			t.Errorf("refused %s after the other: chosen is %t", refusedAfter, got)
		}
	}
}
