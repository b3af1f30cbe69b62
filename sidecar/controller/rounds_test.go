package controller

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

func consumersNamed(names ...string) flux.Consumers {
	c := flux.Consumers{AllHeld: len(names) == 0}
	for _, name := range names {
		c.Others = append(c.Others, v1alpha1.ObjectReference{Name: name})
	}
	return c
}

func TestManyTriggersReportNewNamesOfConsumersLater(t *testing.T) {
	none, two, one := consumersNamed(), consumersNamed("a", "b"), consumersNamed("b")
	for _, row := range []struct {
		says     string
		triggers int
		was, is  flux.Consumers
		after    time.Duration // from the last report
		stable   time.Duration // how long the new names have stayed the same
		left     time.Duration // 0: they report it now
	}{
		{"one trigger", 1, two, one, 0, 0, 0},
		{"many triggers", 101, two, one, time.Second, time.Second, 9 * time.Second},
		{"after the wait", 101, two, one, 10 * time.Second, 10 * time.Second, 0},
		{"names that still change", 101, two, one, time.Minute, time.Second, 9 * time.Second},
		{"names that never stop changing", 101, two, one, 200 * time.Second, 0, 0},
		{"the last consumer is held", 101, one, none, 0, 0, 0},
		{"a first consumer ends the prefetches", 101, none, one, 0, 0, 0},
	} {
		began := time.Now()
		l := &line{triggers: map[string]types.NamespacedName{}, consumers: row.was, changedAt: began}
		l.newest, l.newestAt = row.is, began.Add(row.after-row.stable)
		for i := range row.triggers {
			l.Join(fmt.Sprint(i), round.Member{}, began)
			l.triggers[fmt.Sprint(i)] = types.NamespacedName{}
		}
		var woken int
		var left time.Duration
		f := &Flux{
			WakeTrigger: func(types.NamespacedName, time.Duration) { woken++ },
			WakeSource:  func(_ types.NamespacedName, after time.Duration) { left = after },
		}
		f.noteConsumers(types.NamespacedName{}, l, row.is, began.Add(row.after))
		want, wantWoken := row.is, row.triggers
		if row.left > 0 {
			want, wantWoken = row.was, 0
		}
		if !l.consumers.Equal(want) || woken != wantWoken || left != row.left {
			t.Errorf("%s: %d triggers report %+v, and the source is woken after %s", row.says, woken, l.consumers, left)
		}
	}
}
