package child

import (
	"context"
	"errors"
	"os"
	"testing"
)

func TestNoTeamWaitsForTheBackground(t *testing.T) {
	for _, row := range []struct {
		says       string
		limit      int64
		background []Task
		next       Task
		endsIt     bool
	}{
		{"a chart that fits beside it", 1536, []Task{Helm}, Helm, false},
		{"a chart that needs its slot", 1280, []Task{Helm}, Helm, true},
		{"a build that needs its slot", 256, []Task{Kustomize}, Kustomize, true},
		{"a build that needs its memory", 1536, []Task{Helm, Kustomize}, Kustomize, true},
	} {
		t.Run(row.says, func(t *testing.T) {
			pool := NewPool(os.Args[0], row.limit*mib)
			var last *Session
			for _, task := range row.background {
				var err error
				last, err = pool.Open(t.Context(), task, Background)
				if err != nil {
					t.Fatal(err)
				}
				defer last.Close()
			}
			open(t, pool, row.next, "a").Close()
			if err := last.ctx.Err(); errors.Is(err, context.Canceled) != row.endsIt {
				t.Errorf("the background gets %v", err)
			}
		})
	}
}

func TestTheBackgroundGetsNoProcessWhileATeamWaits(t *testing.T) {
	pool := NewPool(os.Args[0], 0)
	done := pool.guests.keepOut()
	if _, err := pool.Open(t.Context(), Helm, Background); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	done()
	open(t, pool, Helm, Background)
}
