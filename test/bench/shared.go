package main

import (
	"context"
	"fmt"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// mayAdd is how much longer than under Flux alone a push may take with the settings of holdfast adopt.
const mayAdd = 200 * time.Millisecond

// notice compares the way from a push webhook to its apply, for one Kustomization.
func (b *bench) notice(ctx context.Context) error {
	held, alone, err := b.twinFleets(ctx, "notice", 1)
	if err != nil {
		return err
	}
	if err := b.calibrateBoth(ctx, briefly); err != nil {
		return err
	}
	const what = "push with a webhook until applied"
	p, err := profileTurns(ctx, what, b.roundsOr(5), held.side("held", held.pushToOne), alone.side("alone", alone.pushToOne))
	if err != nil {
		return err
	}
	added := p[0].took.Median() - p[1].took.Median()
	b.table.addTurns(fmt.Sprintf("%s, %s more (goal %s)", what, ms(added), ms(mayAdd)), p, 1+float64(mayAdd)/float64(p[1].took.Median()))
	return nil
}

// touched compares a push to one of many folders.
func (b *bench) touched(ctx context.Context) error {
	held, alone, err := b.twinFleets(ctx, "touched", b.siblings)
	if err != nil {
		return err
	}
	if err := b.calibrateBoth(ctx, onePoll); err != nil {
		return err
	}
	what := fmt.Sprintf("a push to one of %d folders", b.siblings)
	p, err := profileTurns(ctx, what, b.roundsOr(3), held.side("held", held.pushToOne), alone.side("alone", alone.pushToOne))
	if err != nil {
		return err
	}
	b.table.addTurns(what, p, 0.08)
	return nil
}

// shared compares a push to all folders of a source. They have one object each, and then 100.
func (b *bench) shared(ctx context.Context) error {
	held, alone, err := b.twinFleets(ctx, "shared", b.sharers)
	if err != nil {
		return err
	}
	if err := b.calibrateBoth(ctx, onePoll); err != nil {
		return err
	}
	for _, size := range []struct {
		objects, rounds int
		goal            float64
	}{{1, 3, 1.5}, {100, 2, 1.25}} {
		what := fmt.Sprintf("a push to all of %d folders, with %s each", b.sharers, count(size.objects))
		ofHeld, ofAlone := held.pushToAll(size.objects), alone.pushToAll(size.objects)
		if size.objects > 1 { // the first push creates the objects
			if err := warmUp(ctx, what, ofHeld, ofAlone); err != nil {
				return err
			}
		}
		p, err := profileTurns(ctx, what, b.roundsOr(size.rounds), held.side("held", ofHeld), alone.side("alone", ofAlone))
		if err != nil {
			return err
		}
		b.table.addTurns(what, p, size.goal)
	}
	return nil
}

// among compares an edit where the source has many Kustomizations with one where it has no other. Nothing waits for a timer.
//
// Last result: an edit is applied in 0.52 s among 100 Kustomizations, and in 0.41 s if there is one.
func (b *bench) among(ctx context.Context) error {
	receiver, err := b.startHoldfast(ctx, unpaced)
	if err != nil {
		return err
	}
	var sides []side
	for _, n := range []int{b.siblings, 1} {
		f, err := b.newFleet(ctx, fmt.Sprint("among", n), n, receiver)
		if err != nil {
			return err
		}
		none := &metav1.Duration{}
		if err := f.hold(ctx, v1alpha1.TriggerSpec{QuietPeriod: none}, v1alpha1.GitTargetCommit{IdleTimeout: none}); err != nil {
			return err
		}
		if err := f.fillHistories(ctx); err != nil {
			return err
		}
		sides = append(sides, f.side(fmt.Sprint("among ", n), f.editOne))
	}
	if err := b.meter.calibrate(ctx, onePoll); err != nil {
		return err
	}
	const what = "one edit until applied"
	p, err := profileTurns(ctx, what, b.roundsOr(3), sides...)
	if err != nil {
		return err
	}
	b.table.addTurns(what, p, 1.5)
	return nil
}

// editOne times an edit in the first folder, until its Kustomization has applied the commit.
func (f *fleet) editOne(ctx context.Context) (time.Duration, error) {
	child := &kustomizev1.Kustomization{}
	if err := f.admin.Get(ctx, f.In(f.Children[0]), child); err != nil {
		return 0, err
	}
	f.changes++
	edit := func() error { return patchLevel(ctx, f.admin, child.Name, fmt.Sprint("edit-", f.changes)) }
	applied, err := awaitObjects(ctx, f, &kustomizev1.KustomizationList{}, 1, edit, func(k *kustomizev1.Kustomization) bool {
		return k.Name == child.Name && k.Status.LastAppliedRevision != child.Status.LastAppliedRevision
	})
	return applied.Median(), err
}
