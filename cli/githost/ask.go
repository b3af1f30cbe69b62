// Package githost asks Git hosts whether the edits of GitTargets can reach their branches.
//
// It runs on the user's machine, and reads Secrets with the user's rights. A tenant may have written the GitProvider. So it
// sends a credential only to a host that gitmirror has already reached with it. It changes nothing.
package githost

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/install"
	"github.com/holdfast-gitops/holdfast/internal/forge"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

const (
	askWithin  = 10 * time.Second // for all hosts together, because the user's machine may have no way to them
	askAtATime = 16
)

// question is what GitTargets with the same answer have in common.
type question struct {
	provider     client.ObjectKey
	branch       string
	pullRequests bool
}

// Ask returns an answer for each GitTarget, in their order.
func Ask(ctx context.Context, cluster client.Reader, targets []v1alpha1.GitTarget) []install.BranchAnswer {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	askers := map[question][]int{} // indexes of targets
	for i, target := range targets {
		provider := client.ObjectKey{Namespace: target.Namespace, Name: target.Spec.GitProviderRef.Name}
		q := question{provider, target.Spec.Branch, target.Spec.PullRequest != nil}
		askers[q] = append(askers[q], i)
	}
	answers := make([]install.BranchAnswer, len(targets))
	var group errgroup.Group
	group.SetLimit(askAtATime)
	for q, indexes := range askers {
		group.Go(func() error {
			protection, err := q.ask(ctx, cluster)
			for _, i := range indexes {
				answers[i] = install.BranchAnswer{Target: targets[i], Protection: protection, Err: err}
			}
			return nil
		})
	}
	_ = group.Wait() // the answers have the errors
	return answers
}

// ask returns the protection of the branch. With pull requests, it only tries to read them.
func (q question) ask(ctx context.Context, cluster client.Reader) (pullrequest.Protection, error) {
	var provider v1alpha1.GitProvider
	if err := cluster.Get(ctx, q.provider, &provider); err != nil {
		return "", fmt.Errorf("read the GitProvider: %w", err)
	}
	if provider.Status.ObservedGeneration != provider.Generation || !status.IsTrue(provider.Status.Conditions, v1alpha1.ConditionReady) {
		return "", errors.New("the GitProvider is not ready")
	}
	if provider.Spec.API.Kind == v1alpha1.HostOther {
		return "", errors.New("spec.api.kind of the GitProvider is Other")
	}
	dir, err := os.MkdirTemp("", "holdfast-host-") // a Repository needs a folder, although nothing is fetched
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	host, err := connect(ctx, cluster, provider, dir)
	if err != nil {
		return "", err
	}
	var protection pullrequest.Protection
	if q.pullRequests {
		_, err = host.Find(ctx, q.branch, q.branch)
	} else {
		protection, err = host.Protection(ctx, q.branch)
	}
	if errors.Is(err, gitstore.ErrHostNotAllowed) {
		return "", errors.New("the API is on another host than the repository, and only gitmirror sends the credential there")
	}
	return protection, err
}

func connect(ctx context.Context, cluster client.Reader, provider v1alpha1.GitProvider, dir string) (*forge.Client, error) {
	var secret corev1.Secret
	if ref := provider.Spec.SecretRef; ref != nil {
		if err := cluster.Get(ctx, client.ObjectKey{Namespace: provider.Namespace, Name: ref.Name}, &secret); err != nil {
			return nil, fmt.Errorf("read the Secret of the GitProvider: %w", err)
		}
	}
	hosts, err := forge.OwnHosts(provider.Spec.URL)
	if err != nil {
		return nil, err
	}
	repo, err := gitstore.Open(dir, provider.Spec.URL, gitstore.Options{
		Hosts:       hosts,
		Credentials: func(context.Context) (gitstore.Credentials, error) { return gitstore.CredentialsIn(secret.Data), nil },
	})
	if err != nil {
		return nil, err
	}
	return forge.New(repo, provider.Spec.API), nil
}
