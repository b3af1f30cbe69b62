package controller

import (
	"context"
	"fmt"
	"sync"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

// unhurried is how long news waits that only changes the status of an idle trigger. So the status writes of a hundred
// triggers do not delay the one that has something to apply.
const unhurried = 3 * time.Second

// rounds has the line of each GitRepository. Each pass of a trigger updates its member there. Under the lock, only the
// cache is read. The zero value is ready for use.
type rounds struct {
	mu     sync.Mutex
	lines  map[types.NamespacedName]*line // by GitRepository
	places map[types.NamespacedName]place // by trigger
}

// line is a round.Line with what else the holder knows about its source.
type line struct {
	round.Line
	triggers  map[string]types.NamespacedName // by member
	copies    map[string]*artifact.Copy       // by member, for those that apply one
	charts    charts
	consumers flux.Consumers
	changedAt time.Time // of consumers

	newest   flux.Consumers // as the last step has found them
	newestAt time.Time      // when they last changed
}

// place is where a trigger is a member.
type place struct {
	source types.NamespacedName
	member string // its Kustomization
}

// Wake has an object reconciled after a delay. It must not block.
type Wake func(name types.NamespacedName, after time.Duration)

func (w Wake) call(name types.NamespacedName, after time.Duration) {
	if w != nil {
		w(name, after)
	}
}

// line returns the line of a source, and makes it if necessary. The caller holds the lock.
func (rs *rounds) line(source types.NamespacedName) *line {
	if rs.lines == nil {
		rs.lines, rs.places = map[types.NamespacedName]*line{}, map[types.NamespacedName]place{}
	}
	if rs.lines[source] == nil {
		rs.lines[source] = &line{triggers: map[string]types.NamespacedName{}, copies: map[string]*artifact.Copy{}}
	}
	return rs.lines[source]
}

// with calls use with the line of a source, under the lock.
func (rs *rounds) with(source types.NamespacedName, use func(*line)) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	use(rs.line(source))
}

// isBystander reports whether the trigger shares its source with others, and has nothing to apply.
func (rs *rounds) isBystander(trigger types.NamespacedName) bool {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	at, known := rs.places[trigger]
	return known && rs.line(at.source).Len() > 1 && rs.line(at.source).Phase(at.member) == round.Idle
}

// withCopies returns the triggers that apply copies of a source.
func (rs *rounds) withCopies(source types.NamespacedName) (all []reconcile.Request) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if l := rs.lines[source]; l != nil {
		for member := range l.copies {
			all = append(all, reconcile.Request{NamespacedName: l.triggers[member]})
		}
	}
	return all
}

// noteCopy keeps the ExternalArtifact of a member, for all members that share it. copied may be nil.
func (l *line) noteCopy(member string, copied *artifact.Copy) {
	delete(l.copies, member)
	if copied == nil {
		return
	}
	l.copies[member] = copied
	for other, known := range l.copies {
		if known.Name == copied.Name {
			l.copies[other] = copied
		}
	}
}

// join updates the trigger's member in the line of its source, and adds its turn to s.
func (f *Flux) join(ctx context.Context, r *Reconciler, trigger types.NamespacedName, s *flux.Seen) error {
	if s.GitRepository == nil {
		f.leave(trigger)
		return nil
	}
	at := place{client.ObjectKeyFromObject(s.GitRepository), client.ObjectKeyFromObject(s.Kustomization).String()}
	var before place
	f.rounds.with(at.source, func(l *line) { s.Turn, before = l.Turn(at.member), f.rounds.places[trigger] })
	member, holds := flux.MemberOf(*s)
	if !holds || before != at {
		f.leave(trigger)
	}
	if !holds {
		return nil
	}
	var err error
	f.rounds.with(at.source, func(l *line) {
		f.rounds.places[trigger], l.triggers[at.member] = at, trigger
		l.noteCopy(at.member, s.Copy)
		changed := l.Join(at.member, member, s.Now)
		waits := member.Ask != ""
		waitsAmongFew := waits && l.Pace() == 0
		if changed || waitsAmongFew { // after a change, the turn of the last step may be that of another request
			_, _, err = f.step(ctx, r, at.source, l)
		}
		if changed || waits {
			f.WakeSource.call(at.source, l.Pace())
		}
		s.Turn, s.Consumers = l.Turn(at.member), l.consumers
	})
	return err
}

// leave takes the trigger out of its line.
func (f *Flux) leave(trigger types.NamespacedName) {
	f.rounds.mu.Lock()
	defer f.rounds.mu.Unlock()
	at, known := f.rounds.places[trigger]
	delete(f.rounds.places, trigger)
	if l := f.rounds.lines[at.source]; known && l != nil && l.triggers[at.member] == trigger { // else its heir has the place
		l.Leave(at.member)
		delete(l.triggers, at.member)
		delete(l.copies, at.member)
		f.WakeSource.call(at.source, 0)
	}
}

// failed gives the place of a waiting trigger to the others, because its next pass may fail too.
func (f *Flux) failed(trigger types.NamespacedName) {
	f.rounds.mu.Lock()
	at, known := f.rounds.places[trigger]
	waits := known && f.rounds.line(at.source).Phase(at.member) == round.Waiting
	f.rounds.mu.Unlock()
	if waits {
		f.leave(trigger)
	}
}

// step steps a line, and wakes the triggers for which there is news. It returns the source that the plan is for, or nil
// if it does not exist. The caller holds the lock.
func (f *Flux) step(ctx context.Context, r *Reconciler, source types.NamespacedName, l *line) (*sourcev1.GitRepository, round.Plan, error) {
	g, err := get(ctx, r.Client, source, &sourcev1.GitRepository{})
	if err != nil || g == nil {
		return nil, round.Plan{}, err
	}
	seen := round.Seen{Now: r.Now(), Source: flux.RoundSource(g), Serial: f.CancelsHealthChecks, AdditiveReadyExpr: f.AdditiveReadyExpr}
	if seen.Kustomizations, err = f.kustomizationsOf(ctx, r.Client, g, l); err != nil {
		return nil, round.Plan{}, err
	}
	f.noteConsumers(source, l, flux.ConsumersOf(seen.Kustomizations, l.charts.names, l.charts.known), seen.Now)
	seen.Source.Prefetches = l.consumers.AllHeld && !g.Spec.Suspend
	plan := l.Step(seen)
	for _, member := range plan.Turned {
		f.WakeTrigger.call(l.triggers[member], 0)
	}
	return g, plan, nil
}

// noteConsumers has the triggers of a line report its consumers, now or at a later step. The caller holds the lock.
func (f *Flux) noteConsumers(source types.NamespacedName, l *line, consumers flux.Consumers, now time.Time) {
	if !consumers.Equal(l.newest) {
		l.newest, l.newestAt = consumers, now
	}
	if consumers.Equal(l.consumers) {
		return
	}
	if wait := l.consumers.WaitBefore(consumers, l.Len(), now.Sub(l.changedAt), now.Sub(l.newestAt)); wait > 0 {
		f.WakeSource.call(source, wait)
		return
	}
	l.consumers, l.changedAt = consumers, now
	for _, trigger := range l.triggers {
		f.WakeTrigger.call(trigger, unhurried)
	}
}

// kustomizationsOf returns the Kustomizations of g and of the copies in its line, and their dependencies. It leaves out those to which Flux denies g.
func (f *Flux) kustomizationsOf(ctx context.Context, cache client.Reader, g *sourcev1.GitRepository, l *line) (map[string]round.Kustomization, error) {
	source := client.ObjectKeyFromObject(g)
	keys := map[string]*artifact.Copy{source.String(): nil}
	for _, copied := range l.copies {
		keys[copyKey(copied.Name)] = copied
	}
	all := make(map[string]round.Kustomization, l.Len())
	var dependencies []round.Dependency
	for key, copied := range keys {
		var list kustomizev1.KustomizationList
		if err := cache.List(ctx, &list, client.MatchingFields{appliersBySource: key}, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list the Kustomizations of GitRepository %s: %w", source, err)
		}
		for i := range list.Items {
			if f.Lockdown.Denies(&list.Items[i]) {
				continue
			}
			k := flux.RoundKustomization(&list.Items[i], copied, g)
			all[client.ObjectKeyFromObject(&list.Items[i]).String()], dependencies = k, append(dependencies, k.DependsOn...)
		}
	}
	for _, d := range dependencies {
		if _, known := all[d.Name]; known {
			continue
		}
		k, err := get(ctx, cache, nameOf(d.Name), &kustomizev1.Kustomization{})
		if err != nil {
			return nil, err
		}
		if k != nil {
			all[d.Name] = flux.RoundKustomization(k, nil, g)
		}
	}
	return all, nil
}
