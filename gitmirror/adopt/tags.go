package adopt

import (
	"context"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// providerBranch is a branch in the repository of a GitProvider.
type providerBranch struct {
	provider *provider
	name     string
}

// leaveOutTags skips each Application that would get a GitTarget for a branch that does not exist. Only the repository can tell that a
// targetRevision such as release-5 is a tag. With such a GitTarget, the holder would wait for requests that never come.
func (f *following) leaveOutTags(ctx context.Context) {
	lacks := map[providerBranch]bool{}
	for _, a := range planned(f.adoptions) {
		if a.applier.Kind != Application || a.followed.current != nil {
			continue
		}
		branch := providerBranch{a.provider, a.Branch}
		if _, known := lacks[branch]; !known {
			lacks[branch] = f.LacksBranch(ctx, a.provider.GitProvider, a.Branch)
		}
		switch {
		case !lacks[branch]:
		case a.applier.isCompared:
			a.end(Skipped, remedy.Problemf("its targetRevision is a tag or a commit").Mend("let it follow a branch"))
		default:
			a.end(Skipped, remedy.Problemf("its repository has no branch %s", a.Branch).Mend("push that branch, or correct its targetRevision"))
		}
	}
}
