package adopt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Follow writes a policy and its Secrets, and gives it the objects of an earlier adopt. It then waits until each planned adoption is
// Held, Watched or Failed. If ctx ends before, an adoption stays Planned, with the problem that it waits for.
func (r Adopter) Follow(ctx context.Context, d *Draft) error {
	if source := d.definedBy(); source != "" && !equality.Semantic.DeepEqual(d.old.Spec, d.Spec) {
		return fmt.Errorf("%s defines %s, and would undo the change; --export prints the policy that belongs there", source, describe(d.old))
	}
	if err := d.write(ctx, client.NewDryRunClient(r.Client)); err != nil {
		return err
	}
	h := &holding{Adopter: r}
	for _, secret := range d.secrets {
		data := secret.Data
		if err := put(ctx, h, nil, secret, func(old *corev1.Secret) bool { return adopted(old) }, func(old *corev1.Secret) { old.Data = data }); err != nil {
			return err
		}
	}
	if err := r.labelForPolicy(ctx, d); err != nil {
		return err
	}
	if err := d.write(ctx, r.Client); err != nil {
		return err
	}
	r.awaitPolicy(ctx, d)
	return r.deleteReplacedSecrets(ctx, d)
}

// definedBy names the Helm release or the applier that has placed the policy, or returns "".
func (d *Draft) definedBy() string {
	if d.old == nil {
		return ""
	}
	switch marks := tracking.Of(d.old); {
	case marks.Release.Name != "":
		return "the value holdPolicy.policies of the Helm release " + marks.Release.String()
	case marks.Kustomization.Name != "":
		return Kustomization + " " + marks.Kustomization.String()
	case marks.Application != "":
		return Application + " " + string(marks.Application)
	}
	return ""
}

// write creates or changes the policy. Its annotation makes gitmirror try the credentials again.
func (d *Draft) write(ctx context.Context, c client.Client) (err error) {
	next := d.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.RequestedAtAnnotation, time.Now().UTC().Format(time.RFC3339Nano))
	if d.old == nil {
		err = c.Create(ctx, next, client.FieldOwner(manager))
	} else {
		err = c.Patch(ctx, next, client.MergeFrom(d.old), client.FieldOwner(manager))
	}
	if access.Gone(err) {
		return fmt.Errorf("write %s: %w; upgrade Holdfast to the version of this command", describe(next), err)
	}
	return access.Advise("write", "holdpolicies", d.Namespace, err)
}

// labelForPolicy labels the objects that an earlier adopt has made for the planned appliers. Nothing else changes, so no run starts. A
// GitProvider is given only if the policy has all of its GitTargets.
func (r Adopter) labelForPolicy(ctx context.Context, d *Draft) error {
	var home Cluster
	if err := r.readNamespace(ctx, d.Namespace, &home); err != nil {
		return err
	}
	var given []client.Object
	var targets []string
	for _, a := range planned(d.adoptions) {
		if len(a.followed.targets) == 0 && a.oldTrigger == nil {
			continue
		}
		editors := metav1.ObjectMeta{Namespace: a.Namespace, Name: a.editorsRoleName()}
		given = append(given, &rbacv1.Role{ObjectMeta: editors}, &rbacv1.RoleBinding{ObjectMeta: editors}, a.gate(), a.trigger())
		for _, t := range a.followed.targets {
			given = append(given, t.DeepCopy())
			targets = append(targets, t.Name)
		}
	}
	for _, rule := range home.Rules {
		if slices.Contains(targets, rule.Spec.GitTargetRef.Name) {
			given = slices.Insert(given, 0, client.Object(&rule))
		}
	}
	for _, g := range home.Providers {
		var own, others int
		for _, t := range home.Targets {
			switch {
			case t.Spec.GitProviderRef.Name != g.Name:
			case slices.Contains(targets, t.Name):
				own++
			default:
				others++
			}
		}
		if own > 0 && others == 0 {
			given = append(given, &g)
		}
	}
	for _, named := range given {
		o := emptyLike(named)
		err := r.Client.Get(ctx, client.ObjectKeyFromObject(named), o)
		if err == nil && adopted(o) {
			label := fmt.Sprintf(`{"metadata":{"labels":{%q:%q}}}`, v1alpha1.PolicyLabel, d.Name)
			err = r.Client.Patch(ctx, o, client.RawPatch(client.Merge.Type(), []byte(label)), client.FieldOwner(manager))
		}
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("give %s to the HoldPolicy: %w", describe(named), err)
		}
	}
	return nil
}

// awaitPolicy takes the outcome of each planned adoption from the status of the policy.
func (r Adopter) awaitPolicy(ctx context.Context, d *Draft) {
	waiting := &holding{Adopter: r, all: d.adoptions}
	refusedSince := map[*Adoption]time.Time{}
	began, shown := time.Now(), map[string]bool{}
	_ = wait.PollUntilContextCancel(ctx, access.PollEvery, true, func(ctx context.Context) (bool, error) { // each adoption has its result
		var live v1alpha1.HoldPolicy
		err := r.Client.Get(ctx, client.ObjectKeyFromObject(d.HoldPolicy), &live)
		for _, a := range planned(d.adoptions) {
			if err != nil {
				a.Problem = cmp.Or(a.Problem, remedy.Problemf("%v", err))
				continue
			}
			switch outcome, problem := a.outcomeIn(&live); {
			case outcome != Failed:
				a.end(outcome, problem)
				delete(refusedSince, a)
			case refusedSince[a].IsZero():
				a.Problem, refusedSince[a] = problem, time.Now()
			case time.Since(refusedSince[a]) > refusalLasts:
				a.end(Failed, problem)
			}
		}
		if r.Progress != nil && time.Since(began) > refusalLasts+quietFor {
			waiting.showWaits(shown)
		}
		return len(planned(d.adoptions)) == 0, nil
	})
}

// outcomeIn returns what the status of a policy says about an adoption.
func (a *Adoption) outcomeIn(p *v1alpha1.HoldPolicy) (Outcome, *remedy.Problem) {
	const goesOn = "the HoldPolicy stays, and goes on by itself once the cause is gone. To find the cause"
	if p.Status.ObservedGeneration != p.Generation {
		return Planned, remedy.Problemf("gitmirror has not answered").Mend(goesOn, "holdfast doctor")
	}
	for _, entry := range p.Status.Appliers {
		switch {
		case entry.Kind != a.applier.Kind || entry.Name != a.applier.Name:
		case entry.Reason == v1alpha1.ReasonProgressing:
			return Planned, remedy.Problemf("%s", entry.Message).Mend(goesOn, "holdfast doctor")
		case entry.Reason != "":
			return Failed, remedy.Problemf("%s: %s", entry.Reason, entry.Message).
				Mend("the HoldPolicy stays, and goes on by itself once the cause is gone. To replace its credential, run this again with -n " + p.Namespace)
		case a.Watch:
			return Watched, nil
		default:
			return Held, nil
		}
	}
	if fault := status.Fault(p.Status.Conditions, v1alpha1.ConditionReady); fault != nil {
		return Failed, remedy.Problemf("%s: %s", fault.Reason, fault.Message)
	}
	return Failed, remedy.Problemf("the HoldPolicy does not list it; it was deleted, or its labels have changed")
}

// deleteReplacedSecrets deletes the copies of credentials that the policy has read with, once it holds all appliers.
func (r Adopter) deleteReplacedSecrets(ctx context.Context, d *Draft) error {
	isOpen := func(a *Adoption) bool { return a.Outcome == Planned || a.Outcome == Failed }
	if d.old == nil || d.held() || d.watches() || slices.ContainsFunc(d.adoptions, isOpen) {
		return nil
	}
	for _, entry := range d.old.Spec.Repositories {
		name := (&policy{HoldPolicy: d.old}).nameFor(entry.URL)
		if name == r.Credential.Secret {
			continue
		}
		if err := deleteNamed(ctx, r.Client, client.ObjectKey{Namespace: d.Namespace, Name: name}, &corev1.Secret{}); err != nil {
			return err
		}
	}
	return nil
}
