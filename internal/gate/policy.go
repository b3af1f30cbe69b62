package gate

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// PolicyOf returns what a trigger records of its source.
func PolicyOf(source *v1alpha1.GitOpsSource) *v1alpha1.GatePolicy {
	policy := &v1alpha1.GatePolicy{Safety: *source.Spec.Safety.DeepCopy()}
	policy.InGit = slices.ContainsFunc(source.ManagedFields, func(m metav1.ManagedFieldsEntry) bool { return writers.Deploys(m.Manager) })
	if git := source.Spec.Source; git.SignedCommitsRequired && git.TrustedKeysRef != nil {
		policy.SignedBy = git.TrustedKeysRef.Name
	}
	return policy
}

// Looser says in what next allows more than now, or returns "". next is nil if the source is deleted.
func Looser(now, next *v1alpha1.GatePolicy) string {
	switch {
	case now == nil, now.Safety.Mode == v1alpha1.SafetyReport:
		return ""
	case next == nil:
		return "it is deleted, or names another trigger"
	}
	was, is := v1alpha1.GitOpsSourceSpec{Safety: now.Safety}, v1alpha1.GitOpsSourceSpec{Safety: next.Safety}
	if now.SignedBy != "" {
		was.Source.SignedCommitsRequired, is.Source.SignedCommitsRequired = true, next.SignedBy != ""
	}
	if now.SignedBy != "" && next.SignedBy != "" {
		was.Source.TrustedKeysRef, is.Source.TrustedKeysRef = &v1alpha1.LocalReference{Name: now.SignedBy}, &v1alpha1.LocalReference{Name: next.SignedBy}
	}
	return Loosens(was, is)
}

// Strictest returns the policy that allows only what both allow. earlier must have the mode Enforce.
func Strictest(earlier, later v1alpha1.Safety) v1alpha1.Safety {
	if later.Mode == v1alpha1.SafetyReport {
		return earlier
	}
	both := v1alpha1.Safety{
		Allow: []v1alpha1.PlanAction{v1alpha1.ActionNoOp}, // an empty list would mean the default
		Prune: earlier.Prune && later.Prune, AllowEmpty: earlier.AllowEmpty && later.AllowEmpty, MaximumDeletes: earlier.MaximumDeletes,
	}
	for _, action := range (judge{Safety: earlier}).allowed() {
		if action != v1alpha1.ActionNoOp && (judge{Safety: later}).allows(action) {
			both.Allow = append(both.Allow, action)
		}
	}
	if limit := later.MaximumDeletes; limit != nil && (both.MaximumDeletes == nil || *limit < *both.MaximumDeletes) {
		both.MaximumDeletes = limit
	}
	protected := slices.Concat(earlier.ProtectedResources, later.ProtectedResources)
	slices.Sort(protected)
	both.ProtectedResources = slices.Compact(protected)
	return both
}

// Caveats returns what the condition Ready of an enforced source adds to its message.
func Caveats(g *v1alpha1.GateStatus) (text string) {
	if g.Earlier != nil {
		text = "; the stricter policy from before the last change still counts"
	}
	if !g.Fenced {
		text += "; a parent that resumes a Kustomization, or deletes an Application, passes it by, unless the chart has gate.fence"
	}
	return text
}
