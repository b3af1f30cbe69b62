package policy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// Mirrored is a resource in one namespace whose edits become commits.
type Mirrored struct {
	remedy.Scope
	Kind     schema.GroupVersionKind `json:"-"`
	Optional bool                    `json:"-"` // it is only mirrored as an everyday kind or for a HelmRelease, so a missing right leaves it out
}

// everyday are the resources that people create with kubectl. Claims and Jobs are not among them: Git should neither prune the
// first nor repeat the second.
var everyday = []string{
	"configmaps", "serviceaccounts", "services", "daemonsets.apps", "deployments.apps", "statefulsets.apps",
	"horizontalpodautoscalers.autoscaling", "cronjobs.batch", "ingresses.networking.k8s.io", "networkpolicies.networking.k8s.io",
	"poddisruptionbudgets.policy",
}

// chooseKinds returns what to mirror for an applier, and names the resources that are left out, each with its reason.
func chooseKinds(applied []app.AppliedKind, mapper meta.RESTMapper, in Input) (mirrored []Mirrored, leftOut []string) {
	consider := func(m Mirrored) {
		if why := app.WhyLeftOut(m.Kind.GroupKind(), m.Scope, in.Spec.Resources, in.Reader); why != "" {
			leftOut = append(leftOut, m.GroupResource()+" ("+why+")")
		} else if !HasScope(mirrored, m.Scope) {
			mirrored = append(mirrored, m)
		}
	}
	for _, k := range applied {
		mapping, err := mapper.RESTMapping(k.GroupKind)
		if err != nil {
			leftOut = append(leftOut, k.String()+" (the cluster does not serve it)")
			continue
		}
		consider(MirroredIn(k.Namespace, mapping))
	}
	for _, namespace := range namespacesOf(mirrored) {
		for _, resource := range in.Spec.Resources.Include {
			if mapping, err := mappingOf(mapper, resource); err == nil { // Plan has refused the others
				consider(MirroredIn(namespace, mapping))
			}
		}
		for _, resource := range everyday {
			if mapping, err := mappingOf(mapper, resource); err == nil && !app.IsPlatform(namespace) && !onlySetsUp(applied, namespace) {
				m := MirroredIn(namespace, mapping)
				m.Optional = true
				consider(m)
			}
		}
	}
	slices.SortFunc(mirrored, compareScopes)
	slices.Sort(leftOut)
	return mirrored, slices.Compact(leftOut)
}

// compareScopes orders resources by namespace, group and name.
func compareScopes(a, b Mirrored) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Resource, b.Resource))
}

// onlySetsUp reports whether an applier only prepares a namespace for another one, as a platform does for a tenant.
func onlySetsUp(applied []app.AppliedKind, namespace string) bool {
	return namespace != "" && binding.RoleOf(kindsIn(applied, namespace)) == binding.SetsUp
}

func kindsIn(applied []app.AppliedKind, namespace string) (kinds []schema.GroupKind) {
	for _, k := range applied {
		if k.Namespace == namespace {
			kinds = append(kinds, k.GroupKind)
		}
	}
	return kinds
}

// mappingOf returns the mapping of a resource such as deployments.apps.
func mappingOf(mapper meta.RESTMapper, resource string) (*meta.RESTMapping, error) {
	kind, err := mapper.KindFor(schema.ParseGroupResource(resource).WithVersion(""))
	if err != nil {
		return nil, err
	}
	return mapper.RESTMapping(kind.GroupKind())
}

// MirroredIn returns a resource in a namespace. A cluster-scoped resource gets no namespace.
func MirroredIn(namespace string, mapping *meta.RESTMapping) Mirrored {
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		namespace = ""
	}
	return Mirrored{
		Scope: remedy.Scope{Namespace: namespace, Group: mapping.Resource.Group, Resource: mapping.Resource.Resource},
		Kind:  mapping.GroupVersionKind,
	}
}

// HasScope reports whether a resource in a namespace is among all.
func HasScope(all []Mirrored, s remedy.Scope) bool {
	return slices.ContainsFunc(all, func(m Mirrored) bool { return m.Scope == s })
}

// namespacesOf returns the namespaces of the resources, each once.
func namespacesOf(mirrored []Mirrored) []string {
	var all []string
	for _, m := range mirrored {
		if m.Namespace != "" && !slices.Contains(all, m.Namespace) {
			all = append(all, m.Namespace)
		}
	}
	return all
}

// makeOptional marks the resources that are mirrored only for HelmReleases. A chart may have kinds that gitmirror may not read.
func (a *Adoption) makeOptional(mapper meta.RESTMapper, in Input) {
	own, _ := chooseKinds(a.App.Applied, mapper, in)
	for i, m := range a.Mirrored {
		a.Mirrored[i].Optional = !slices.ContainsFunc(own, func(needed Mirrored) bool { return needed.Scope == m.Scope && !needed.Optional })
	}
}

// DropOptional leaves out the optional resources that gitmirror may not read, and notes them.
func (a *Adoption) DropOptional(reader remedy.Reader, unreadable []remedy.Scope) {
	var kept []Mirrored
	for _, m := range a.Mirrored {
		if m.Optional && slices.Contains(unreadable, m.Scope) {
			a.LeftOut = append(a.LeftOut, m.String()+" (gitmirror may not read them)")
			a.unreadable = remedy.MissingReads{Reader: reader, Scopes: append(a.unreadable.Scopes, m.Scope)}
		} else {
			kept = append(kept, m)
		}
	}
	a.Mirrored = kept
}

// noteUncovered names on a GitTarget the kinds of the app that are not mirrored. A policy cannot remove an annotation, so it empties
// an earlier one.
func (a *Adoption) noteUncovered(t *v1alpha1.GitTarget) {
	uncovered := remedy.Uncovered{Unreadable: a.unreadable}
	for _, k := range slices.Concat(a.App.Applied, a.App.Released) {
		if !a.mirrorsKind(k) {
			uncovered.Kinds = AppendMissing(uncovered.Kinds, []string{k.Kind})
		}
	}
	slices.Sort(uncovered.Kinds)
	hadNote := a.Followed.Current != nil && metav1.HasAnnotation(a.Followed.Current.ObjectMeta, v1alpha1.UncoveredAnnotation)
	if hadNote || len(uncovered.Kinds)+len(a.unreadable.Scopes) > 0 {
		note, _ := json.Marshal(uncovered) // it has only strings and a number
		metav1.SetMetaDataAnnotation(&t.ObjectMeta, v1alpha1.UncoveredAnnotation, string(note))
	}
}

func (a *Adoption) mirrorsKind(k app.AppliedKind) bool {
	if k.GroupKind == app.SecretKind {
		return a.Secrets != nil
	}
	for _, m := range slices.Concat(a.Mirrored, a.Followed.inherited) {
		if m.Kind.GroupKind() == k.GroupKind && (m.Namespace == "" || m.Namespace == k.Namespace) {
			return true
		}
	}
	return false
}

// WithoutResources removes resources from a list. Each may be named with its group, as deployments.apps, or without it.
func WithoutResources(list, resources []string) []string {
	for _, resource := range resources {
		short, _, _ := strings.Cut(resource, ".")
		list = slices.DeleteFunc(list, func(listed string) bool {
			listedShort, _, _ := strings.Cut(listed, ".")
			return listed == resource || listed == short || listedShort == resource
		})
	}
	return list
}

// exceptAnnotation on a GitTarget lists, with commas, the resources that holdfast adopt --except has left out without a policy.
// A policy that takes over keeps them out.
const exceptAnnotation = "holdfast.dev/except"

// checkExcept returns an error if a resource of --except would match nothing. One with a group may be served later.
func (in Input) checkExcept(mapper meta.RESTMapper) error {
	if in.Policy != nil {
		return nil
	}
	for _, resource := range in.Spec.Resources.Except {
		switch mapping, err := mappingOf(mapper, resource); {
		case err != nil && !strings.Contains(resource, ".") && meta.IsNoMatchError(err):
			return fmt.Errorf("--except %s has no effect, because the cluster has no such resource; name one as jobs.batch", resource)
		case err == nil && resource != mapping.Resource.Resource && resource != mapping.Resource.GroupResource().String():
			return fmt.Errorf("--except %s has no effect; write %s", resource, mapping.Resource.GroupResource())
		}
	}
	return nil
}

// keepExceptions leaves out what an earlier adopt has left out for this app, unless the policy includes it.
func (p *planner) keepExceptions(a *Adoption) {
	trigger := a.Trigger()
	for i := range p.Targets {
		t := &p.Targets[i]
		switch noted := t.Annotations[exceptAnnotation]; {
		case t.Namespace != a.Namespace, !a.App.IsServedBy(t, trigger):
		case noted != "":
			a.except = AppendMissing(a.except, WithoutResources(strings.Split(noted, ","), p.Spec.Resources.Include))
		case p.Policy.IsDraft && Adopted(t):
			p.warnOfFurtherKinds(a, t)
		}
	}
	var kept []Mirrored
	for _, m := range a.Mirrored {
		if slices.Contains(a.except, m.Resource) || slices.Contains(a.except, m.GroupResource()) {
			a.LeftOut = AppendMissing(a.LeftOut, []string{m.GroupResource() + " (an earlier --except)"})
		} else {
			kept = append(kept, m)
		}
	}
	a.Mirrored = kept
}

// warnOfFurtherKinds names the resources that a policy would mirror, and that a GitTarget of an earlier adopt does not. Up to 0.5.0,
// adopt did not note its exceptions, so such a resource may be one of them, or just be new in the app.
func (p *planner) warnOfFurtherKinds(a *Adoption, t *v1alpha1.GitTarget) {
	var rules []v1alpha1.ResourceRule
	for _, rule := range p.Rules {
		if rule.Namespace == t.Namespace && rule.Spec.GitTargetRef.Name == t.Name {
			rules = append(rules, rule.Spec.Rules...)
		}
	}
	var further []string
	for _, m := range a.Mirrored {
		if !binding.NamesResource(rules, m.Group, m.Resource) {
			further = AppendMissing(further, []string{m.GroupResource()})
		}
	}
	if len(further) > 0 {
		a.Warnings = append(a.Warnings, "the policy mirrors more kinds than the earlier holdfast adopt did. To leave them out for all its apps, add --except "+
			strings.Join(further, ","))
	}
}

// noteExceptions records the exceptions of an adoption on a GitTarget that has no annotations yet.
func (a *Adoption) noteExceptions(t *v1alpha1.GitTarget) {
	if len(a.except) > 0 {
		metav1.SetMetaDataAnnotation(&t.ObjectMeta, exceptAnnotation, strings.Join(a.except, ","))
	}
}

// TolerateUnreadable makes the kinds optional that gitmirror may not read, unless a flag asks for them, and warns with the grant.
// A policy must go on when a push brings a new kind. gitmirror does it for each kind, because no user is there to read a failure.
func (in Input) TolerateUnreadable(a *Adoption, reader remedy.Reader, unreadable []remedy.Scope) {
	var lacking []remedy.Scope
	for i, m := range a.Mirrored {
		// What a policy includes is stored, and would fail each later run. Most of its apps may not even have that kind.
		byFlag := m.Namespace == "" || m.Group == rbacv1.GroupName
		mayBeLeftOut := !byFlag || in.isUnattended()
		if !m.Optional && mayBeLeftOut && slices.Contains(unreadable, m.Scope) {
			a.Mirrored[i].Optional = true
			lacking = append(lacking, m.Scope)
		}
	}
	if len(lacking) > 0 {
		p := reader.CannotRead(lacking)
		next := in.Reader.Setting("Run adopt again", "They are mirrored")
		a.Warnings = append(a.Warnings, fmt.Sprintf("%s, so they are left out. %s after %s: %s", p.Message, next, p.Remedy, strings.Join(p.Lines, "")))
	}
}
