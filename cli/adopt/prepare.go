package adopt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/connect"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// Adopter makes the plans of holdfast adopt, with the rights of its user. It changes nothing.
type Adopter struct{ survey.Surveyor }

// prepare returns what would become of each applier under the policy of r. It changes nothing.
func (r Adopter) prepare(ctx context.Context, appliers []app.Applier) ([]*policy.Adoption, error) {
	cluster, err := r.ReadSnapshot(ctx, appliers)
	if err != nil {
		return nil, err
	}
	all, err := policy.Plan(appliers, cluster, r.Input)
	if err != nil {
		return nil, err
	}
	if err := r.checkHolder(ctx, policy.OnlyPlanned(all)); err != nil {
		return nil, err
	}
	if err := r.joinGrants(ctx, all); err != nil {
		return nil, err
	}
	if err := r.CheckReads(ctx, policy.OnlyPlanned(all)); err != nil {
		return nil, err
	}
	if err := r.checkSecretRights(ctx, policy.OnlyPlanned(all)); err != nil {
		return nil, err
	}
	if err := r.checkAgeKeys(ctx, policy.OnlyPlanned(all)); err != nil {
		return nil, err
	}
	access.ForEach(all, func(a *policy.Adoption) { r.findChanges(ctx, a) })
	granted, err := r.ReadGrants(ctx, policy.OnlyPlanned(all))
	if err != nil {
		return nil, err
	}
	for _, a := range policy.OnlyPlanned(all) {
		a.NoteAccess(granted)
	}
	return all, nil
}

// joinGrants adds the RoleBindings for the Secrets of all apps of a policy to the remedy of a missing loan, so that one command gives both.
func (r Adopter) joinGrants(ctx context.Context, all []*policy.Adoption) error {
	var lacking []*policy.Adoption
	var scopes []remedy.Scope
	for _, a := range all {
		if a.LacksLoan {
			lacking = append(lacking, a)
		}
		if a.LacksLoan || a.Outcome == policy.Planned {
			scopes = append(scopes, r.SecretsToGrant(a)...)
		}
	}
	if len(lacking) == 0 {
		return nil
	}
	reader, unreadable, err := r.Unreadable(ctx, scopes)
	if len(unreadable) == 0 {
		return err
	}
	for _, a := range lacking {
		lines := append([]string{a.Problem.Lines[0] + " &&"}, remedy.CannotRead(reader.User, unreadable).Lines...)
		a.Problem.Mend("an administrator lends it these namespaces, and lets gitmirror read their Secrets", lines...)
	}
	return nil
}

// findAnonymous marks the Applications that read without a credential, because their spec does not tell.
func (r Adopter) findAnonymous(ctx context.Context, appliers []app.Applier) []app.Applier {
	type reader struct{ namespace, project, url string }
	anonymous := map[reader]bool{}
	appliers = slices.Clone(appliers)
	for i, a := range appliers {
		if !r.BorrowsCredential() || a.Kind != app.Application {
			continue
		}
		key := reader{a.ControllerNamespace, a.Project, a.Source.URL}
		if _, ok := anonymous[key]; !ok {
			_, err := survey.CredentialOf(ctx, r.Client, a) // the copy reports any other error
			anonymous[key] = errors.Is(err, survey.ErrNoOwnCredential)
		}
		appliers[i].Anonymous = anonymous[key]
	}
	return appliers
}

// holderRenewsWithin is how long a holder that runs may take to renew its Lease.
const holderRenewsWithin = 15 * time.Second

// checkHolder ends all adoptions if no holder runs in the cluster. If the user may not list Leases, the status of the policy says it.
func (r Adopter) checkHolder(ctx context.Context, all []*policy.Adoption) error {
	if len(all) == 0 || r.Watches() || connect.LacksHoldfast(r.Client) {
		return nil
	}
	if gitmirrors := access.Gitmirrors(ctx, r.Client); len(gitmirrors) == 1 && gitmirrors[0].OnlyWatches() {
		for _, a := range all {
			a.End(policy.Failed, remedy.CannotHold())
		}
		return nil
	}
	seen := renewals{}
	err := wait.PollUntilContextTimeout(ctx, access.PollEvery, holderRenewsWithin, true, func(context.Context) (bool, error) {
		var leases coordinationv1.LeaseList
		err := r.Client.List(ctx, &leases, client.HasLabels{v1alpha1.HolderLabel})
		return seen.showHolder(leases.Items, time.Now()), err
	})
	switch {
	case err == nil, apierrors.IsForbidden(err):
		return nil
	case ctx.Err() != nil || !wait.Interrupted(err):
		return fmt.Errorf("look for a holder: %w", err)
	}
	for _, a := range all {
		a.End(policy.Failed, remedy.Problemf("no holder runs in this cluster, so nothing can be held").
			Mend("follow the first remedy of this command, and run adopt again", "holdfast doctor"))
	}
	return nil
}

// renewals are the times in the Leases of holders, as they were seen last.
type renewals map[types.UID]time.Time

// showHolder reports whether one of the Leases is fresh, or has changed. So the user's clock may be wrong.
func (seen renewals) showHolder(leases []coordinationv1.Lease, now time.Time) bool {
	for _, lease := range leases {
		renewed := lease.Spec.RenewTime
		if renewed == nil {
			continue
		}
		before, known := seen[lease.UID]
		if now.Sub(renewed.Time).Abs() < holderRenewsWithin || known && !before.Equal(renewed.Time) {
			return true
		}
		seen[lease.UID] = renewed.Time
	}
	return false
}

// checkAgeKeys ends each adoption whose age key is missing. It reads the Secret with the rights of the user, so that the command
// gives gitmirror no key that its user could not use alone.
func (r Adopter) checkAgeKeys(ctx context.Context, all []*policy.Adoption) error {
	problems := map[string]*remedy.Problem{} // by namespace
	for _, a := range all {
		if a.Secrets == nil {
			continue
		}
		if _, known := problems[a.Namespace]; !known {
			problem, err := r.checkAgeKey(ctx, client.ObjectKey{Namespace: a.Namespace, Name: a.Secrets.AgeKeyRef.Name})
			if err != nil {
				return err
			}
			problems[a.Namespace] = problem
		}
		a.Lacks(problems[a.Namespace])
	}
	return nil
}

// checkAgeKey returns why a Secret cannot be used as the age key, or nil.
func (r Adopter) checkAgeKey(ctx context.Context, name client.ObjectKey) (*remedy.Problem, error) {
	var secret corev1.Secret
	switch err := r.Client.Get(ctx, name, &secret); {
	case apierrors.IsForbidden(err):
		return remedy.Problemf("you may not read the Secret %s of --age-key", name).Mend("name a key of your own, or ask a user who may read it"), nil
	case apierrors.IsNotFound(err):
		return remedy.NoAgeKey(name.Namespace, name.Name), nil
	case err != nil:
		return nil, fmt.Errorf("read the Secret %s of --age-key: %w", name, err)
	}
	return problemOfAgeKey(name, secret.Data), nil
}

// problemOfAgeKey returns why the entries of a Secret have no private key of age, or nil. Only gitmirror parses the key.
func problemOfAgeKey(name client.ObjectKey, entries map[string][]byte) *remedy.Problem {
	problem := remedy.Problemf("the Secret %s of --age-key has no entry whose name ends with %s, and no keys.txt", name, v1alpha1.AgeKeySuffix)
	for entry, text := range entries {
		if !object.IsAgeKeyEntry(entry) {
			continue
		}
		if strings.Contains(string(text), "AGE-SECRET-KEY-") {
			return nil
		}
		problem = remedy.Problemf("the Secret %s of --age-key has no private key, which begins with AGE-SECRET-KEY-", name)
	}
	return problem.Mend("put the file of age-keygen into an entry such as holdfast" + v1alpha1.AgeKeySuffix)
}
