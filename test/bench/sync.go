package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// syncs compares held with bare syncs of Argo CD, and counts the requests of a holder with few and with many Applications.
func (b *bench) syncs(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the watches
	if err := b.world.StartArgoCD(ctx); err != nil {
		return err
	}
	if err := b.world.StartArgoCDHolder(ctx); err != nil {
		return err
	}
	held, atHeld, err := b.synced(ctx, "bench-sync-held", false)
	if err != nil {
		return err
	}
	bare, atBare, err := b.synced(ctx, "bench-sync-bare", true)
	if err != nil {
		return err
	}
	var heldLaps, bareLaps laps
	rounds := b.roundsOr(10)
	for round := range rounds + 1 {
		h, err := syncRound(ctx, held, atHeld, round, heldSync)
		if err != nil {
			return fmt.Errorf("held, round %d: %w", round, err)
		}
		s, err := syncRound(ctx, bare, atBare, round, bareSync)
		if err != nil {
			return fmt.Errorf("bare, round %d: %w", round, err)
		}
		say("sync, round %d of %d: held %s, bare %s%s", round, rounds, ms(h.took()), ms(s.took()), warming(round))
		if round > 0 {
			heldLaps, bareLaps = append(heldLaps, h), append(bareLaps, s)
		}
	}
	b.table.add(compare("held sync of Argo CD, 1 object", named{"held", heldLaps.took()}, named{"bare", bareLaps.took()}, 1.3))
	return b.idleApplications(ctx, held)
}

// synced furnishes a team of one ConfigMap whose Application syncs nothing on its own, and watches it.
func (b *bench) synced(ctx context.Context, name string, bare bool) (*scene.Team, *eye, error) {
	t, err := scene.New(ctx, b.world, scene.Options{Name: name, ArgoCD: true, NoHold: bare, Files: scene.ConfigMaps(name, 1, "0")})
	if err != nil {
		return nil, nil, err
	}
	if bare {
		err = patchApplication(ctx, t, `{"spec":{"syncPolicy":{"automated":null}}}`)
	} else if err = t.Accept(ctx); err == nil {
		err = t.AwaitHeld(ctx)
	}
	if err != nil {
		return nil, nil, err
	}
	e, err := openEye(ctx, b.world, t)
	return t, e, err
}

// syncRound makes a commit and has it synced.
func syncRound(ctx context.Context, t *scene.Team, e *eye, round int, sync func(context.Context, *scene.Team, *eye, string, string) (lap, error)) (lap, error) {
	rev := fmt.Sprint(round + 1)
	commit, err := t.World.Git.Commit(ctx, t.Name, "main", pusher, "Revision "+rev, scene.ConfigMaps(t.Name, 1, rev))
	if err != nil {
		return lap{}, err
	}
	e.forget()
	return sync(ctx, t, e, commit, "bench-"+rev)
}

// heldSync asks for the commit as gitmirror does.
func heldSync(ctx context.Context, t *scene.Team, e *eye, commit, id string) (lap, error) {
	l := lap{begin: time.Now()}
	if err := t.Ask(ctx, id, commit); err != nil {
		return l, err
	}
	var err error
	l.end, err = e.await(ctx, "the commit is synced and the Application held", func(s sight) bool {
		trigger, ok := s.obj.(*v1alpha1.ArgoCDTrigger)
		if !ok {
			return false
		}
		op, held := trigger.Status.Operation, status.Get(trigger.Status.Conditions, v1alpha1.ConditionHeld)
		return op != nil && op.RequestID == id && op.Phase == v1alpha1.OperationSucceeded && held != nil && held.Reason == string(v1alpha1.ReasonAutomatedSyncOff)
	})
	return l, err
}

// bareSync sets .operation, as the button Sync does.
func bareSync(ctx context.Context, t *scene.Team, e *eye, commit, id string) (lap, error) {
	l := lap{begin: time.Now()}
	err := patchApplication(ctx, t, fmt.Sprintf(`{"operation":{"initiatedBy":{"username":%q},"sync":{"revision":%q}},"status":{"operationState":null}}`, id, commit))
	if err != nil {
		return l, err
	}
	l.end, err = e.await(ctx, "the commit is synced", func(s sight) bool {
		a, ok := s.obj.(*argocd.Application)
		if !ok || a.Status.OperationState == nil {
			return false
		}
		return a.Status.OperationState.Operation.InitiatedBy.Username == id && a.Status.OperationState.Phase == argocd.Succeeded
	})
	return l, err
}

func patchApplication(ctx context.Context, t *scene.Team, patch string) error {
	a, err := t.Application(ctx)
	if err != nil {
		return err
	}
	return t.Client.Patch(ctx, a, client.RawPatch(types.MergePatchType, []byte(patch)))
}

// idleApplications counts the requests of a holder that has nothing to do, with 20 and with 200 Applications.
func (b *bench) idleApplications(ctx context.Context, t *scene.Team) error {
	var counts []float64
	had := 1
	for _, n := range []int{20, 200} {
		say("sync: making %d Applications", n-had)
		if err := addApplications(ctx, t, had, n); err != nil {
			return err
		}
		had = n
		err := t.Timed().Within(heldBound).Await(ctx, fmt.Sprintf("%d Applications are held", n), func(ctx context.Context) (bool, string, error) {
			m, err := readMetrics(ctx, b.world.ArgoCDHolderURL())
			held := m.sum("holdfast_holder_held")
			return int(held) >= n, fmt.Sprintf("%.0f held", held), err
		})
		if err != nil {
			return err
		}
		before, err := readMetrics(ctx, b.world.ArgoCDHolderURL())
		if err != nil {
			return err
		}
		if err := pause(ctx, idleFor); err != nil {
			return err
		}
		after, err := readMetrics(ctx, b.world.ArgoCDHolderURL())
		if err != nil {
			return err
		}
		counts = append(counts, after.sum(requestsTotal)-before.sum(requestsTotal))
	}
	b.table.add(fmt.Sprintf("API requests of an idle holder of Argo CD, with its Leases: %.0f a minute at 20 Applications, %.0f at 200 (goal: equal)", counts[0], counts[1]))
	return nil
}

// addApplications makes the team's Applications number had to n-1, each with a trigger and a GitTarget.
func addApplications(ctx context.Context, t *scene.Team, had, n int) error {
	for i := had; i < n; i++ {
		name := fmt.Sprintf("web-%03d", i)
		err := t.World.Apply(ctx, fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s-%[2]s, namespace: %[3]s}
spec:
  project: default
  source: {repoURL: %[4]q, path: apps, targetRevision: main}
  destination: {server: "https://kubernetes.default.svc", namespace: %[1]s}
`, t.Name, name, cluster.ArgoCDNamespace, t.World.Git.URL(t.Name)))
		if err != nil {
			return err
		}
		for _, o := range t.Holdfast() {
			switch o := o.(type) {
			case *v1alpha1.GitTarget:
				o.Name, o.Spec.ApplyTriggerRef.Name = name, name
			case *v1alpha1.ArgoCDTrigger:
				o.Name, o.Spec.ApplicationRef.Name = name, t.Name+"-"+name
			default:
				continue
			}
			if err := t.Client.Create(ctx, o); err != nil {
				return fmt.Errorf("create %T %s: %w", o, name, err)
			}
		}
	}
	return nil
}
