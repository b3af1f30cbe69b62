package command

import (
	"context"
	"os"

	"github.com/holdfast-gitops/holdfast/cli/adopt"
	"github.com/holdfast-gitops/holdfast/cli/checkout"
)

// findSharedFolders names the other appliers of each planned folder, also those of other clusters. Only the repository knows them,
// and the dependencies of charts. If it cannot be read from here, the first adoption of that repository gets a warning.
func findSharedFolders(ctx context.Context, adopter adopt.Adopter, planned []*adopt.Adoption) {
	type remoteBranch struct{ url, name string }
	byBranch := map[remoteBranch][]*adopt.Adoption{}
	for _, a := range planned {
		branch := remoteBranch{a.Source().URL, a.Source().Branch}
		byBranch[branch] = append(byBranch[branch], a)
	}
	for _, adoptions := range byBranch {
		if err := findSharedIn(ctx, adopter, adoptions); err != nil {
			adoptions[0].Warnings = append(adoptions[0].Warnings,
				"it is not known whether other clusters apply its folder too; run holdfast check in a checkout ("+err.Error()+")")
		}
	}
}

// findSharedIn does that for the adoptions of one branch.
func findSharedIn(ctx context.Context, adopter adopt.Adopter, adoptions []*adopt.Adoption) error {
	dir, err := os.MkdirTemp("", "holdfast-adopt-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // the system removes what stays
	commit, err := adopter.Fetch(ctx, adoptions[0], dir)
	if err != nil {
		return err
	}
	renderer, err := newRenderer(ctx)
	if err != nil {
		return err
	}
	files := checkout.Of(ctx, commit, adoptions[0].Source().URL)
	sharedWith, err := files.SharedWith(renderer)
	if err != nil {
		return err
	}
	for _, a := range adoptions {
		a.SharedWith = sharedWith(a.Applier, a.Layout())
		a.ReadDependencies(func(folder string) ([]string, error) { return files.Repositories(renderer, folder) })
	}
	return nil
}
