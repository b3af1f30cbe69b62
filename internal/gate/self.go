package gate

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// Loosens says in what next trusts or allows more than now, or follows something else, or returns "". The text has each new value, because an approval
// is for this text.
func Loosens(now, next v1alpha1.GitOpsSourceSpec) string {
	var found []string
	note := func(looser bool, field string, value any) {
		if looser {
			found = append(found, fmt.Sprintf("%s becomes %v", field, value))
		}
	}
	secret := func(field string, a, b *v1alpha1.LocalReference) {
		none := &v1alpha1.LocalReference{Name: "(none)"}
		note(*cmp.Or(a, none) != *cmp.Or(b, none), field, cmp.Or(b, none).Name)
	}
	note(now.Source.URL != next.Source.URL, "source.url", next.Source.URL)
	// After a mistake in these two, no run would find the revert.
	branch := func(s v1alpha1.GitSource) string { return cmp.Or(strings.TrimPrefix(s.Ref, "refs/heads/"), "HEAD") }
	note(branch(now.Source) != branch(next.Source), "source.ref", branch(next.Source))
	note(path.Join(".", now.Source.Path) != path.Join(".", next.Source.Path), "source.path", path.Join(".", next.Source.Path))
	secret("source.secretRef", now.Source.SecretRef, next.Source.SecretRef)
	secret("source.knownHostsRef", now.Source.KnownHostsRef, next.Source.KnownHostsRef)
	secret("source.trustedKeysRef", now.Source.TrustedKeysRef, next.Source.TrustedKeysRef)
	note(now.Source.SignedCommitsRequired && !next.Source.SignedCommitsRequired, "source.signedCommitsRequired", false)

	was, is := judge{Safety: now.Safety}, judge{Safety: next.Safety}
	note(was.Mode != v1alpha1.SafetyReport && is.Mode == v1alpha1.SafetyReport, "safety.mode", is.Mode)
	note(slices.ContainsFunc(is.allowed(), func(a v1alpha1.PlanAction) bool { return a != v1alpha1.ActionNoOp && !was.allows(a) }), "safety.allow", is.allowed())
	note(!was.Prune && is.Prune, "safety.prune", true)
	note(!was.AllowEmpty && is.AllowEmpty, "safety.allowEmpty", true)
	if was.MaximumDeletes != nil && is.MaximumDeletes != nil {
		note(*is.MaximumDeletes > *was.MaximumDeletes, "safety.maximumDeletes", *is.MaximumDeletes)
	}
	note(was.MaximumDeletes != nil && is.MaximumDeletes == nil, "safety.maximumDeletes", "unlimited")
	note(slices.ContainsFunc(was.ProtectedResources, func(p string) bool { return !slices.Contains(is.ProtectedResources, p) }),
		"safety.protectedResources", is.ProtectedResources)
	return strings.Join(found, "; ")
}

// Own is the objects that make up the gate of a trigger. All are in one namespace.
type Own struct {
	Trigger v1alpha1.ObjectReference
	Source  string
	Targets []string // the GitTargets that name the trigger

	// Unverified reports whether the policy before the commit required a signature that nothing checks any more.
	Unverified bool
}

// Guard returns the observations of a commit, in which each change of the gate itself needs an approval. Argo CD does not
// show new values, so each change of the source counts, and the approval is for this commit only.
func (own Own) Guard(commit string, observed []Observed) []Observed {
	all := slices.Clone(observed)
	for i := range all {
		o := &all[i]
		switch {
		case o.Destroys() && (own.has(o.Object) || slices.ContainsFunc(o.Along, func(d Dependent) bool { return own.has(d.Object) })):
			o.Loosens = "it removes this gate"
		case o.Effect == Skips, o.Effect == Keeps && o.Owner != Absent:
		case o.Object == own.named("GitOpsSource", own.Source) && o.Owner != Absent:
			o.Loosens = fmt.Sprintf("commit %.10s changes its own gate", commit)
		case own.Unverified:
			o.Loosens = fmt.Sprintf("the policy before commit %.10s required a signature", commit)
		}
	}
	return all
}

func (own Own) has(o v1alpha1.ObjectReference) bool {
	return o == own.Trigger || o == own.named("GitOpsSource", own.Source) || o == own.named("GitTarget", o.Name) && slices.Contains(own.Targets, o.Name)
}

func (own Own) named(kind, name string) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Group: v1alpha1.GroupVersion.Group, Kind: kind, Namespace: own.Trigger.Namespace, Name: name}
}
