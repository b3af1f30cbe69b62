package main

import (
	"context"
	"maps"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/histories/history"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// patience is how long a user waits for one effect. After that the history goes on, and the checks judge the end.
const patience = 30 * time.Second

// verdictRounds is how often the patience must run out before a history fails, so that a busy machine fails none.
const verdictRounds = 3

// looks are the pauses of a wait. They grow, because a long wait is mostly in vain.
var looks = wait.Backoff{Duration: 600 * time.Millisecond, Factor: 1.2, Steps: 10}

// await waits until done reports true, or the patience is over. The latter is no error.
func await(ctx context.Context, done func() (bool, error)) error {
	return awaitWithin(ctx, patience, done)
}

// awaitWithin is await with another bound.
func awaitWithin(ctx context.Context, bound time.Duration, done func() (bool, error)) error {
	begin := time.Now()
	return looks.DelayFunc().Until(ctx, true, true, func(context.Context) (bool, error) {
		isDone, err := done()
		return isDone || time.Since(begin) > bound, err
	})
}

// awaitVerdict waits until check finds no violation.
func (t *team) awaitVerdict(ctx context.Context, check func() ([]history.Violation, error)) error {
	for range verdictRounds {
		var found []history.Violation
		err := await(ctx, func() (done bool, err error) {
			found, err = check()
			return len(found) == 0, err
		})
		if err != nil || len(found) == 0 {
			return err
		}
	}
	return nil
}

// judge waits until check finds no violation. If that wait is in vain, the history fails with those of the last check.
func (t *team) judge(ctx context.Context, check func() ([]history.Violation, error)) error {
	var found []history.Violation
	err := t.awaitVerdict(ctx, func() (_ []history.Violation, err error) {
		found, err = check()
		return found, err
	})
	t.onTheWay = append(t.onTheWay, found...)
	return err
}

// awaitAnswers waits until each edit since its last call has a commit or an Event. During a fault it does not wait.
func (t *team) awaitAnswers(ctx context.Context) error {
	if t.endFault != nil {
		return nil
	}
	defer func() { t.awaited = len(t.record.Deeds) }()
	return await(ctx, func() (bool, error) {
		err := t.readAnswers(ctx)
		recent := t.record
		recent.Deeds = recent.Deeds[t.awaited:]
		return recent.IsAnswered(), err
	})
}

// awaitRest is awaitAnswers, and then waits until the tip is applied, needs no run, has failed, or is said to wait.
func (t *team) awaitRest(ctx context.Context) error {
	if err := t.awaitAnswers(ctx); err != nil || t.endFault != nil || t.isPinned {
		return err
	}
	bound := patience
	if t.history.IsForeseeable() { // its checks allow no edit during an apply, also not on a busy machine
		bound *= verdictRounds
	}
	return awaitWithin(ctx, bound, func() (bool, error) {
		for _, rests := range []func(context.Context) (bool, error){t.reviewRests, t.triggerRests, t.releaseRests} {
			if ok, err := rests(ctx); !ok || err != nil {
				return false, err
			}
		}
		return true, nil
	})
}

// reviewRests reports whether the GitTarget knows the open requests and their heads.
func (t *team) reviewRests(ctx context.Context) (bool, error) {
	branches, err := t.reviewBranches(ctx)
	if err != nil {
		return false, err
	}
	target := t.target()
	err = t.Client.Get(ctx, t.home(), target)
	known := map[string]string{}
	for _, request := range target.Status.OpenPullRequests() {
		known[request.Branch] = request.Commit
	}
	return maps.Equal(known, branches), err
}

func (t *team) triggerRests(ctx context.Context) (bool, error) {
	tip, err := t.World.Git.Head(ctx, t.Name, "main")
	if err != nil {
		return false, err
	}
	trigger := t.trigger()
	if err := t.Client.Get(ctx, t.home(), trigger); err != nil {
		return false, err
	}
	if err := scene.JoinSkips(ctx, t.Client, trigger.GetNamespace(), trigger); err != nil {
		return false, err
	}
	status := trigger.Reported()
	if t.pausedBy != "" {
		return status.Pause != "", nil
	}
	if awaitsWayBack(status) {
		return false, nil
	}
	request, answer := status.Request, status.LastHandledRequest
	asked := request != nil && request.Commit == tip
	answered := asked && answer != nil && answer.ID == request.ID
	if asked && !answered {
		return false, nil
	}
	current := answered && answer.Outcome == v1alpha1.OutcomeCurrent
	tried := status.Operation != nil && status.Operation.Commit == tip
	found := status.AtRest != nil && status.AtRest.Commit == tip
	handled := current || tried || found || status.Obstacle != nil
	return handled && !status.Operation.InFlight(), nil
}

// awaitsWayBack reports whether the apply that follows the end of a pin or a pause has yet to begin. The rest of the status may
// name the tip meanwhile, because that was applied before.
func awaitsWayBack(status *v1alpha1.TriggerStatus) bool {
	if status.OverruledBy != "" || status.Pause != "" {
		return true
	}
	return status.Due == v1alpha1.ApplySpecChanged && status.Obstacle == nil
}

// releaseRests reports whether helm-controller has ended its work on the newest values, if the team has a HelmRelease.
func (t *team) releaseRests(ctx context.Context) (bool, error) {
	if t.Files["apps/release.yaml"] == "" {
		return true, nil
	}
	const (
		wanted  = `{.metadata.generation} {.metadata.annotations.reconcile\.fluxcd\.io/forceAt}`
		handled = "{.status.observedGeneration} {.status.lastHandledForceAt}"
	)
	both, err := t.World.Field(ctx, t.Name, "helmreleases/web", wanted+"|"+handled)
	newest, observed, _ := strings.Cut(both, "|")
	return strings.HasPrefix(observed, newest), err // a run may have removed the annotation
}
