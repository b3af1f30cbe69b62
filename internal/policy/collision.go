package policy

import (
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/git/repourl"
)

// collision returns which object is in the way of an adoption, or nil.
func (p *planner) collision(a *Adoption) *leftout.Cause {
	taken := func(what string) *leftout.Cause {
		return &leftout.Cause{Code: leftout.NameTaken, Object: a.Namespace + "/" + a.Name, Names: []string{what}}
	}
	for _, other := range p.adoptions {
		if other.Outcome == Planned && other.Namespace == a.Namespace && other.Name == a.Name {
			return taken("the objects for " + other.Applier)
		}
	}
	for _, t := range p.Triggers {
		if t.GetNamespace() == a.Namespace && t.GetName() == a.Name && !a.App.NamedBy(t) {
			return taken("the trigger of " + t.Applier().String() + " in the cluster " + t.Common().Cluster())
		}
	}
	for i := range p.Targets {
		if p.Targets[i].Spec.Path != a.Folder { // most GitTargets are far from it, and need no copy
			continue
		}
		switch t := p.Targets[i]; {
		case a.Followed.has(t): // its policy keeps or replaces it
		case p.isDraftInPlaceOf(&t, a.App):
		case t.Watches(): // it writes nothing
		case p.writesFolder(t, a) && p.MirrorsAny(t, a.App.Cluster(), a.Mirrored) && !p.writesOtherValues(t, a):
			return p.mirroredBy(t, a)
		}
	}
	return nil
}

// mirroredBy returns the cause that another GitTarget mirrors the objects. If its trigger is gone, as after a release, the remedy
// keeps the name of that trigger, because a gate may name it too.
func (p *planner) mirroredBy(t v1alpha1.GitTarget, a *Adoption) *leftout.Cause {
	if p.Policy.winsOver(&t, a.App) {
		return &leftout.Cause{Code: leftout.AwaitsHandBack, Object: Describe(&t)}
	}
	cause := &leftout.Cause{Code: leftout.MirroredAlready, Object: Describe(&t)}
	trigger, ref := a.Trigger(), t.Spec.ApplyTriggerRef
	isNamed := func(other v1alpha1.Trigger) bool { return binding.Names(&t, other) }
	if ref == nil || ref.Kind != v1alpha1.KindOf(trigger) || slices.ContainsFunc(p.Triggers, isNamed) {
		return cause
	}
	trigger.SetNamespace(t.Namespace)
	trigger.SetName(ref.Name)
	if command, err := commandFor(trigger); err == nil {
		cause.Lines = []string{command}
	}
	return cause
}

func (c Snapshot) writesFolder(t v1alpha1.GitTarget, a *Adoption) bool {
	provider := c.providerOf(t)
	mayBeSameRepository := provider == nil || repourl.Same(provider.Spec.URL, a.App.Source.URL)
	mayBeSameBranch := t.Spec.Branch == a.Branch || a.Branch == binding.Head
	return t.Spec.Path == a.Folder && mayBeSameBranch && mayBeSameRepository
}

func (c Snapshot) providerOf(t v1alpha1.GitTarget) *v1alpha1.GitProvider {
	for i, p := range c.Providers {
		if p.Namespace == t.Namespace && p.Name == t.Spec.GitProviderRef.Name {
			return &c.Providers[i]
		}
	}
	return nil
}

// MirrorsAny reports whether a GitTarget mirrors one of the resources in a cluster.
func (c Snapshot) MirrorsAny(t v1alpha1.GitTarget, cluster binding.Cluster, resources []Mirrored) bool {
	if binding.MirroredCluster(&t) != cluster {
		return false
	}
	return slices.ContainsFunc(c.Rules, func(rule v1alpha1.WatchRule) bool {
		if cluster.IsHome() && c.barsRule(rule) {
			return false
		}
		return rule.Namespace == t.Namespace && rule.Spec.GitTargetRef.Name == t.Name && slices.ContainsFunc(resources, func(m Mirrored) bool {
			return binding.Covers(&rule, m.Namespace) && binding.NamesResource(rule.Spec.Rules, m.Group, m.Resource)
		})
	})
}

// maxPerRepository is how many GitTargets one repository may get. Each push costs writes for each of them.
const maxPerRepository = 1000

// targetsPerRepository counts the GitTargets by the key of their repository.
func (c Snapshot) targetsPerRepository() map[string]int {
	counts := map[string]int{}
	for _, t := range c.Targets {
		if provider := c.providerOf(t); provider != nil {
			key, _ := repourl.Key(provider.Spec.URL) // no applier has the key of an invalid URL
			counts[key]++
		}
	}
	return counts
}

// takePlace counts the new GitTarget of an adoption. It returns a cause if its repository has no room.
func (p *planner) takePlace(a *Adoption) *leftout.Cause {
	if len(a.Followed.Targets) > 0 { // the app has its place; after a move, its GitTarget has another name than the app
		return nil
	}
	if p.places[a.Repository] >= maxPerRepository {
		return &leftout.Cause{Code: leftout.TooManyTargets, Detail: fmt.Sprint(maxPerRepository)}
	}
	p.places[a.Repository]++
	return nil
}
