package round

import "slices"

// graph answers questions about dependencies, for one Step.
type graph struct {
	Seen
	members map[string]*entry

	// awaited has each Kustomization that a dependent waits for, with the priority that it gets from that.
	awaited map[string]Priority
	hopes   map[string]bool
	stuck   map[string]bool
}

func newGraph(s Seen, members map[string]*entry) graph {
	g := graph{Seen: s, members: members, awaited: map[string]Priority{}, hopes: map[string]bool{}, stuck: map[string]bool{}}
	for name, k := range s.Kustomizations {
		switch m := members[name]; {
		case m != nil && m.Phase == Waiting && (m.fetched || m.Elsewhere):
			priority := min(m.Priority, awaited)
			if m.passedOver {
				priority = min(priority, unfinished)
			}
			g.await(name, priority)
		case !k.Held && !k.Suspended && !k.Outside:
			g.await(name, awaited)
		}
	}
	return g
}

// await notes that name waits for its dependencies, and for theirs.
func (g graph) await(name string, priority Priority) {
	for _, d := range g.Kustomizations[name].DependsOn {
		if was, known := g.awaited[d.Name]; !g.isReady(name, d) && (!known || priority < was) {
			g.awaited[d.Name] = priority
			g.await(d.Name, priority)
		}
	}
}

// accepts reports whether Flux accepts d as a dependency of dependent. Flux compares their revisions only if both name the same source.
func (g graph) accepts(dependent string, d Dependency) bool {
	k := g.Kustomizations[d.Name]
	revisionFits := k.Current || k.Outside || k.Copy != g.Kustomizations[dependent].Copy
	return k.Ready && revisionFits
}

// hasOnlyReadyExpr reports whether Flux evaluates the readyExpr of d in place of its usual check. The holder then cannot tell whether
// Flux accepts d.
func (g graph) hasOnlyReadyExpr(d Dependency) bool { return d.Custom && !g.AdditiveReadyExpr }

// isReady reports whether Flux accepts d as a dependency of dependent, and no operation is about to change that.
func (g graph) isReady(dependent string, d Dependency) bool {
	m := g.members[d.Name]
	busy := m != nil && (m.Phase == Running || m.isStarting())
	return g.accepts(dependent, d) && !busy && !g.hidesFailure(d.Name, nil)
}

// hidesFailure reports whether name is Ready only because it has skipped a run, which would have waited for a dependency. seen has
// the dependents of name, so that a cycle ends.
func (g graph) hidesFailure(name string, seen []string) bool {
	k := g.Kustomizations[name]
	if !k.Held || k.Current || k.Outside || slices.Contains(seen, name) {
		return false
	}
	return slices.ContainsFunc(k.DependsOn, func(d Dependency) bool {
		isFailed := !g.hasOnlyReadyExpr(d) && !g.Kustomizations[d.Name].Ready
		return isFailed || g.hidesFailure(d.Name, append(seen, name))
	})
}

// blocks reports whether dependent must wait for d.
func (g graph) blocks(dependent string, d Dependency) bool {
	if g.hasOnlyReadyExpr(d) || g.isReady(dependent, d) {
		return g.members[d.Name] != nil && g.mayRun(d.Name)
	}
	return !g.mustReportDependency(dependent) && !g.skipsDependencies(dependent)
}

// blocker returns the first dependency that name must wait for, or "".
func (g graph) blocker(name string) string {
	all := g.Kustomizations[name].DependsOn
	if i := slices.IndexFunc(all, func(d Dependency) bool { return g.blocks(name, d) }); i >= 0 {
		return all[i].Name
	}
	return ""
}

// mayRun reports whether name runs with the source's commit, or can do so in this round.
func (g graph) mayRun(name string) bool {
	if hope, known := g.hopes[name]; known {
		return hope
	}
	g.hopes[name] = false // a cycle never runs
	k, exists := g.Kustomizations[name]
	unblocked := func() bool {
		return !slices.ContainsFunc(k.DependsOn, func(d Dependency) bool { return g.blocks(name, d) && !g.mayRun(d.Name) })
	}
	switch m := g.members[name]; {
	case m == nil:
		g.hopes[name] = exists && !k.Outside && !k.Suspended && !k.Failed && unblocked()
	case m.Phase == Starting, m.Phase == Running:
		g.hopes[name] = m.Commit == g.Source.Commit
	case m.Phase == Waiting:
		g.hopes[name] = m.fetched && !k.Lagging && unblocked()
	}
	return g.hopes[name]
}

// priority returns the place of a member that waits.
func (g graph) priority(m *entry) Priority {
	priority := m.Priority
	if inherited, ok := g.awaited[m.name]; ok {
		priority = min(priority, inherited)
	}
	switch {
	case m.passedOver && len(g.Kustomizations[m.name].DependsOn) > 0:
		return min(priority, unfinished)
	case m.passedOver:
		return min(priority, passedOver)
	}
	return priority
}

// isChecked reports whether one of the starting members depends on name. A resume of name would fail that member.
func (g graph) isChecked(name string, starting []*entry) bool {
	return slices.ContainsFunc(starting, func(m *entry) bool {
		return slices.ContainsFunc(g.Kustomizations[m.name].DependsOn, func(d Dependency) bool { return d.Name == name })
	})
}
