package main

import (
	"context"
	"sync"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/histories/history"
)

// batch has the teams that share a fault. They take their first steps while the previous batch is checked.
type batch struct {
	barrier
	previous *batch // its teams must have ended before the fault; nil if there is none
	comeback cluster.Comeback
	gap      *cluster.Gap // only the acts of meetings use it

	playing sync.WaitGroup // teams that have steps left
	running sync.WaitGroup // teams that have not ended
}

func newBatch(teams int, previous *batch, comeback cluster.Comeback) *batch {
	b := &batch{barrier: barrier{teams: teams}, previous: previous, comeback: comeback}
	b.playing.Add(teams)
	b.running.Add(teams)
	return b
}

func (b *batch) awaitPrevious() {
	if b.previous != nil {
		b.previous.running.Wait()
	}
}

// prepare does the slow part of a fault, unless that is done. The fault itself can then follow a step at once.
func (b *batch) prepare(ctx context.Context, gitmirrors *cluster.Gitmirrors, fault history.Action) (err error) {
	b.awaitPrevious()
	if fault.HitsLeader() && b.gap == nil {
		b.gap, err = gitmirrors.PrepareGap(ctx)
	}
	return err
}

func (b *batch) beginGap(ctx context.Context, gitmirrors *cluster.Gitmirrors, fault history.Action) error {
	if err := b.prepare(ctx, gitmirrors, fault); err != nil {
		return err
	}
	switch fault {
	case history.StopGitmirror:
		return b.gap.Leader.Stop()
	case history.KillGitmirror, history.LoseGitmirror:
		return b.gap.Leader.Kill()
	default:
		return b.gap.Leader.Freeze()
	}
}

func (b *batch) endGap(ctx context.Context) error {
	gap := b.gap
	if gap == nil {
		return nil
	}
	b.gap = nil
	return gap.End(ctx, b.comeback)
}

// member is a team's place in a batch. Slots limit how many teams load the machine, so a team that waits for its batch has none.
type member struct {
	batch   *batch
	slots   chan struct{}
	hasSlot bool
	played  bool
}

func (m *member) takeSlot() {
	if !m.hasSlot {
		m.slots <- struct{}{}
		m.hasSlot = true
	}
}

func (m *member) freeSlot() {
	if m.hasSlot {
		<-m.slots
		m.hasSlot = false
	}
}

func (m *member) meet(act func() error) error {
	m.freeSlot()
	return m.batch.meet(act)
}

// endSteps says that the team's faults are over, and that it comes to no further meeting.
func (m *member) endSteps() {
	if !m.played {
		m.played = true
		m.batch.leave()
		m.batch.playing.Done()
	}
}

func (m *member) end() {
	m.endSteps()
	m.freeSlot()
	m.batch.running.Done()
}
