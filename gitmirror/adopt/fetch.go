package adopt

import (
	"context"
	"errors"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
)

// The user's machine may have no way to the Git server, and then the command must go on soon.
const (
	connectWithin = 5 * time.Second
	fetchWithin   = time.Minute
)

// Fetch brings the commit that an applier would apply into dir. It uses the applier's own credential and URL, so the user's credential
// goes nowhere before the user has agreed.
func (a Applier) Fetch(ctx context.Context, c client.Client, dir string) (*gitstore.Tree, error) {
	data, err := CredentialOf(ctx, c, a)
	if err != nil && !errors.Is(err, errNoOwnCredential) {
		return nil, err
	}
	repository, err := gitstore.Open(dir, a.Source.URL, gitstore.Options{
		Depth: 1, Timeout: connectWithin, FetchTimeout: fetchWithin,
		Credentials: func(context.Context) (gitstore.Credentials, error) { return gitstore.CredentialsIn(data), nil },
	})
	if err != nil {
		return nil, err
	}
	branch := a.Source.Branch
	if branch == binding.Head {
		branch = ""
	}
	branch, _, err = repository.Resolve(ctx, branch)
	if err != nil {
		return nil, err
	}
	tip, err := repository.Fetch(ctx, branch)
	if err != nil {
		return nil, err
	}
	return repository.Tree(tip, ".")
}
