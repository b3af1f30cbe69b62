package child

import (
	"context"
	"sync"
)

// Background is the team of all work that no user waits for. If another team would have to wait, its Sessions end with
// context.Canceled. No namespace can have this name.
const Background = "(background)"

// guests are the Sessions of Background, with those that wait for a slot of their Task or for memory.
type guests struct {
	mu      sync.Mutex
	waiting int // callers of other teams
	present map[context.Context]context.CancelFunc
}

// admit returns the context of a new guest. That has ended already while another team waits.
func (g *guests) admit(ctx context.Context) (_ context.Context, leave func()) {
	ctx, cancel := context.WithCancel(ctx)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.waiting > 0 {
		cancel()
	}
	if g.present == nil {
		g.present = map[context.Context]context.CancelFunc{}
	}
	g.present[ctx] = cancel
	return ctx, func() {
		cancel()
		g.mu.Lock()
		defer g.mu.Unlock()
		delete(g.present, ctx)
	}
}

// keepOut ends all guests, and admits no new one until the call of done.
func (g *guests) keepOut() (done func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.waiting++
	for _, cancel := range g.present {
		cancel()
	}
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.waiting--
	}
}
