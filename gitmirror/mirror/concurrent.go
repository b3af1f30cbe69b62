package mirror

import (
	"context"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
)

// rendersAtOnce is how many targets may do the same job at a time, if that job renders their folders. So one slow target
// stops no other. More would cost memory, and their builds would only queue in front of the builds for edits.
const rendersAtOnce = 2

// serve handles each item of a queue in a goroutine of its own. Calls for the same item never overlap: if an item is added again
// during its call, one further call follows. serve returns when the queue is shut down and all calls have ended.
func serve[T comparable](queue *workqueue.Typed[T], handle func(T)) {
	var calls sync.WaitGroup
	for item, closed := queue.Get(); !closed; item, closed = queue.Get() {
		calls.Go(func() {
			defer queue.Done(item)
			handle(item)
		})
	}
	calls.Wait()
}

// repeat does a job for each of the targets once in each period, for rendersAtOnce targets at a time. Jobs for the same target
// never overlap. repeat returns when ctx is done and all jobs have ended.
//
// Most jobs find nothing to do, and would cost less than a goroutine of their own. So the workers stay.
func repeat[T comparable](ctx context.Context, period time.Duration, targets func() []T, job func(T)) {
	due := workqueue.NewTyped[T]()
	var workers sync.WaitGroup
	for range rendersAtOnce {
		workers.Go(func() {
			for target, closed := due.Get(); !closed; target, closed = due.Get() {
				if ctx.Err() == nil {
					job(target)
				}
				due.Done(target)
			}
		})
	}
	tick := time.NewTicker(period)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			due.ShutDown()
			workers.Wait()
			return
		case <-tick.C:
		}
		for _, target := range targets() {
			due.Add(target)
		}
	}
}
