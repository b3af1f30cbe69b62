package setup

import (
	"context"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/cli/adopt"
	"github.com/holdfast-gitops/holdfast/injector/inject"
)

// When kustomize-controller starts, it runs each Kustomization that is not suspended, and so resets live fixes before their interval
// would. Argo CD does not: it decides on a sync by the Application's status, which outlasts the restart.

// shownResets is how many live changes a message names.
const shownResets = 20

func isFlux(c controller) bool { return c.flavour == inject.Flux }

// resetsOf returns a line for each live change that a restart of these controllers may reset. A failed search counts as one.
func (c *Cluster) resetsOf(ctx context.Context, restarts []controller) []string {
	if !slices.ContainsFunc(restarts, isFlux) {
		return nil
	}
	lines, err := adopt.Resets(ctx, c.client)
	if err != nil {
		return []string{"they are not known: " + err.Error()}
	}
	if len(lines) > shownResets {
		lines = append(lines[:shownResets], fmt.Sprintf("and %d more", len(lines)-shownResets))
	}
	return lines
}

func describeResets(resets []string) []string {
	if len(resets) == 0 {
		return nil
	}
	lines := []string{"After a restart, Flux applies at once, and may reset these live changes:"}
	for _, line := range resets {
		lines = append(lines, "  "+line)
	}
	return lines
}
