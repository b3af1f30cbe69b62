package mirror

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/util/workqueue"
)

const (
	// rendersAtOnce is how many targets may do the same job at a time, if that job renders their folders. So one slow target
	// stops no other. More would cost memory, and their builds would only queue in front of the builds for edits.
	rendersAtOnce = 2
	// noLimit lets serve handle all items at the same time.
	noLimit = -1
)

// serve handles each item of a queue in a goroutine of its own, up to limit items at a time. Calls for the same item never overlap:
// if an item is added again during its call, one further call follows. serve returns when the queue is shut down and all calls have ended.
func serve[T comparable](queue *workqueue.Typed[T], limit int, handle func(T)) {
	var calls errgroup.Group
	calls.SetLimit(limit)
	for {
		item, closed := queue.Get()
		if closed {
			break
		}
		calls.Go(func() error {
			defer queue.Done(item)
			handle(item)
			return nil
		})
	}
	_ = calls.Wait() // no call fails
}

// repeat does a job for each of the targets once in each period, for rendersAtOnce targets at a time. Jobs for the same target
// never overlap. repeat returns when ctx is done and all jobs have ended.
func repeat[T comparable](ctx context.Context, period time.Duration, targets func() []T, job func(T)) {
	due := workqueue.NewTyped[T]()
	var server sync.WaitGroup
	server.Go(func() {
		serve(due, rendersAtOnce, func(target T) {
			if ctx.Err() == nil {
				job(target)
			}
		})
	})
	tick := time.NewTicker(period)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			due.ShutDown()
			server.Wait()
			return
		case <-tick.C:
		}
		for _, target := range targets() {
			due.Add(target)
		}
	}
}
