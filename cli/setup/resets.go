package setup

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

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

// protect takes Flux out of the plan if its restart may reset live changes, unless the user has asked for the restart. The label
// waits too, because injector.restartMissing would restart the controller.
func (p *Plan) protect(resets []string) {
	p.resets = resets
	if len(resets) == 0 || p.restartsAnyway {
		return
	}
	p.postponed = slices.DeleteFunc(slices.Clone(p.restarts), func(c controller) bool { return !isFlux(c) })
	p.restarts = slices.DeleteFunc(p.restarts, isFlux)
	p.labels = slices.DeleteFunc(p.labels, func(namespace *corev1.Namespace) bool {
		isIn := func(c controller) bool { return c.Namespace == namespace.Name }
		return !isLabelled(namespace) && slices.ContainsFunc(p.postponed, isIn) && !slices.ContainsFunc(p.restarts, isIn)
	})
}

// PostponesRestart reports whether a controller is left as it is, to keep live changes.
func (p *Plan) PostponesRestart() bool { return len(p.postponed) > 0 }

func (p *Plan) resetLines() (lines []string) {
	if len(p.resets) == 0 {
		return nil
	}
	for _, c := range p.postponed {
		lines = append(lines, "  do not restart "+c.String())
	}
	return append(lines, describeResets(p.resets)...)
}

func describeResets(resets []string) []string {
	lines := []string{"After a restart, Flux applies at once, and may reset these live changes:"}
	for _, line := range resets {
		lines = append(lines, "  "+line)
	}
	return lines
}
