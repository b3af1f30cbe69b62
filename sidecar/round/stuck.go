package round

import "slices"

// A member usually waits in line until its dependencies are ready. Under a local hold there are two exceptions, so that a dependency
// that has failed or is paused has the effect that it has without Holdfast.

// Purpose says what the request of a Local member would change.
type Purpose int

const (
	// Other is each other purpose, such as the correction of drift.
	Other Purpose = iota
	// Deploys applies a push or a changed spec.
	Deploys
	// Repeats is a user's request for files that are applied already, as with `flux resume` at the end of a runbook.
	Repeats
)

// mustReportDependency reports whether a member starts although Flux will refuse its run. Flux then sets DependencyNotReady, so the
// Kustomization does not look Ready while its push waits, or after an interval behind a dependency that has failed.
func (g graph) mustReportDependency(name string) bool {
	m, k := g.members[name], g.Kustomizations[name]
	if m == nil || k.AwaitsDependency {
		return false
	}
	meetsFailure := m.Local && m.Drift && slices.ContainsFunc(k.DependsOn, g.reportsFailure)
	return (m.Purpose == Deploys || meetsFailure) && g.isStuck(name)
}

// reportsFailure is false for a dependency that is only paused behind skipped commits, because it would have applied those alone.
func (g graph) reportsFailure(d Dependency) bool {
	k := g.Kustomizations[d.Name]
	return k.Failed || k.AwaitsDependency
}

// skipsDependencies reports whether a member runs without Flux's check of its dependencies. Example: infra has skipped some commits,
// and is then paused. Alone it would have applied them, and `flux reconcile` of its dependent would pass.
func (g graph) skipsDependencies(name string) bool {
	if m := g.members[name]; m == nil || m.Purpose != Repeats {
		return false
	}
	for _, d := range g.Kustomizations[name].DependsOn {
		if d.Custom || !g.Kustomizations[d.Name].Ready || g.hidesFailure(d.Name, nil) {
			return false
		}
	}
	return g.isStuck(name)
}

// isStuck reports whether Flux rejects a dependency of name, and a failure or a pause is the cause.
func (g graph) isStuck(name string) bool {
	if stuck, known := g.stuck[name]; known {
		return stuck
	}
	g.stuck[name] = false // so that a cycle ends
	for _, d := range g.Kustomizations[name].DependsOn {
		if g.hasOnlyReadyExpr(d) || g.accepts(name, d) {
			continue
		}
		k, m := g.Kustomizations[d.Name], g.members[d.Name]
		isIdle := m == nil || m.Phase == Idle
		staysFailed := k.Failed && isIdle
		if k.Paused || staysFailed || g.isStuck(d.Name) {
			g.stuck[name] = true
		}
	}
	return g.stuck[name]
}
