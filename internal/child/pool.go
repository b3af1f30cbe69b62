package child

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// keepFor is how long a process waits for the next Session. Its start costs more than most builds, but at rest it costs memory.
const keepFor = 2 * time.Second

// SoleUser is the team of a program that serves one user. It may take all processes.
const SoleUser = ""

// Pool starts a process only if its memory fits. A team gets one process of a Task at a time, so that it cannot take them all.
type Pool struct {
	program string
	share   int64
	memory  *semaphore.Weighted // of the processes that work
	slots   sync.Map            // of a slotKey to its *semaphore.Weighted

	mu      sync.Mutex
	resting []*process
}

type slotKey struct{ task, team string }

// NewPool returns a Pool that keeps to its Share of a memory limit. program is the path of a program that calls ServeIfAsked.
func NewPool(program string, limit int64) *Pool {
	return &Pool{program: program, share: Share(limit), memory: semaphore.NewWeighted(Share(limit))}
}

// Open waits until the team may have a process. The end of ctx stops the process.
func (p *Pool) Open(ctx context.Context, task Task, team string) (*Session, error) {
	free, err := p.reserve(ctx, task, team)
	if err != nil {
		return nil, fmt.Errorf("wait for a process of %s: %w", task.argument, err)
	}
	taken, err := p.take(task)
	if err != nil {
		free()
		return nil, fmt.Errorf("start a process of %s: %w", task.argument, err)
	}
	ctx, cancel := context.WithTimeout(ctx, task.Within)
	spare := context.AfterFunc(ctx, func() { // other teams need not wait for a slow caller
		taken.end()
		free()
	})
	return &Session{process: taken, ctx: ctx, Close: sync.OnceFunc(func() {
		defer cancel()
		defer free()
		if spare() && task.reused && !taken.failed {
			p.rest(taken)
		} else {
			taken.end()
		}
	})}, nil
}

// reserve takes the slot of the team, then one of the task, and then the memory. free may be called twice.
func (p *Pool) reserve(ctx context.Context, task Task, team string) (free func(), _ error) {
	type claim struct {
		of     *semaphore.Weighted
		amount int64
	}
	slot := func(team string, all int64) claim {
		stored, _ := p.slots.LoadOrStore(slotKey{task.argument, team}, semaphore.NewWeighted(all))
		return claim{stored.(*semaphore.Weighted), 1}
	}
	var wanted, held []claim
	if team != SoleUser {
		wanted = append(wanted, slot(team, 1))
	}
	fitting := (p.share - task.leaves) / task.Memory
	wanted = append(wanted, slot(SoleUser, min(fitting, atOnce)), claim{p.memory, task.Memory})
	free = sync.OnceFunc(func() {
		for _, c := range held {
			c.of.Release(c.amount)
		}
	})
	for _, c := range wanted {
		if err := c.of.Acquire(ctx, c.amount); err != nil {
			free()
			return nil, err
		}
		held = append(held, c)
	}
	return free, nil
}

// take returns the process of the task that has worked last, or starts one. Resting processes end unless they fit beside it.
func (p *Pool) take(task Task) (*process, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, resting := range slices.Backward(p.resting) {
		if resting.task != task {
			continue
		}
		p.resting = slices.Delete(p.resting, i, i+1)
		if resting.expiry.Stop() {
			return resting, nil
		}
	}
	for _, resting := range p.resting {
		if p.memory.TryAcquire(resting.task.Memory) {
			defer p.memory.Release(resting.task.Memory) //nolint:gocritic // they must all fit together
		} else {
			resting.expiry.Stop()
			resting.end()
		}
	}
	return start(p.program, task)
}

func (p *Pool) rest(idle *process) {
	p.mu.Lock()
	defer p.mu.Unlock()
	idle.expiry = time.AfterFunc(keepFor, idle.end)
	p.resting = append(p.resting, idle)
}
