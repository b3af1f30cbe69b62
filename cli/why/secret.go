package why

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// explainSecret answers from the GitTargets that mirror the Secret. If none does, it says what sets the values.
func (q Question) explainSecret(mirrors []Mirror) Answer {
	var all []Finding
	for _, m := range mirrors {
		if !q.isInSecretsOf(m) {
			continue
		}
		f, mirrored := q.secretIn(m)
		if mirrored && !slices.ContainsFunc(all, func(other Finding) bool { return other.GitTarget == f.GitTarget }) {
			all = append(all, f)
		}
	}
	if len(all) == 0 {
		all = []Finding{{State: editstate.NotMirrored, Reason: q.unmirroredSecret(mirrors)}}
	}
	return Answer{q.Object, preferKnown(all)}
}

// isInSecretsOf reports whether a GitTarget asks to mirror the Secrets in the namespace of the object.
func (q Question) isInSecretsOf(m Mirror) bool {
	return slices.Contains(m.Target.SecretNamespaces(), q.Object.Namespace)
}

// secretIn returns what a GitTarget does with the Secret. It reports false if the Secret is none of that GitTarget's.
func (q Question) secretIn(m Mirror) (f Finding, mirrored bool) {
	f = q.reportedBy(m)
	q.addWatched(m.Target, &f)
	marksAreKnown := q.Live != nil && m.applier().Name != ""
	hasMarks := marksAreKnown && capture.IsSecretOf(q.Live, m.applier())
	obstacle := editstate.In(m.Target).Fault(v1alpha1.ConditionSecretsMirrored)
	switch {
	case !f.known() && (!hasMarks || obstacle == ""):
		return f, false
	case f.State != "":
	case obstacle != "":
		f.State, f.Reason = editstate.NotMirrored, GitTargetNotReady.because(obstacle)
	case marksAreKnown && q.wasReplacedIn(m):
		f.State = editstate.Mirrored
		f.Notes = append(f.Notes, Reason{
			Message: fmt.Sprintf("it has lost the marks of %s, as by kubectl replace, and is still mirrored", m.applier()),
			Remedy:  "the next apply restores the marks",
		})
	case marksAreKnown && !hasMarks:
		f.State, f.Reason = editstate.NotMirrored, Code(capture.SecretNotMirrored).because(
			fmt.Sprintf("it has an owner, or lacks the marks of %s, so Git does not get a live change", m.applier()))
	case len(f.Edits) == 0:
		f.State = editstate.Mirrored
		f.Notes = append(f.Notes, Reason{
			Message: "Git gets only the keys of data, and only if the file is a SOPS file that the age key opens",
			Remedy:  "to ask before you change it, add --dry-run=server to the kubectl command",
		})
	default:
		f.State = editstate.Mirrored
	}
	f.Undo = q.undoCommand(m, f)
	return f, true
}

// wasReplacedIn reports whether the live Secret has no marks, although a GitTarget has committed an edit of it since its creation.
func (q Question) wasReplacedIn(m Mirror) bool {
	name, created := v1alpha1.ObjectReference{Kind: "Secret", Namespace: q.Object.Namespace, Name: q.Object.Name}, q.Live.GetCreationTimestamp()
	return capture.MayGetFile(q.Live) && slices.ContainsFunc(m.Target.Status.Committed, func(edit v1alpha1.CommittedEdit) bool {
		return edit.Object == name && !edit.At.Before(&created)
	})
}

// secretSource says what sets the values of a Secret. The chart's policy holdfast-secrets has the same rules.
type secretSource int

const (
	unreadSecret secretSource = iota // it does not exist, or the caller may not read it
	fromExternalSecret
	fromSealedSecret
	fromGit        // a Kustomization or an Application applies it
	skippedByFlux  // a Kustomization has created it, and a label or an annotation forbids updates
	fromHelm       // a HelmRelease, or the command helm
	fromOtherOwner // such as a Certificate
	madeByHand
)

// externalSecretManager begins the field manager of External Secrets Operator, and the name of the ExternalSecret follows. With the
// creationPolicy Merge or Orphan, the Secret has no owner, and only this shows who writes it.
const externalSecretManager = "externalsecrets.external-secrets.io/"

// sourceOfSecret returns what sets the values of the live Secret, with its kind and name. A copy of a Secret has its labels too, so
// a label counts only if that controller has written the Secret.
func (q Question) sourceOfSecret() (source secretSource, name string) {
	if q.Live == nil {
		return unreadSecret, ""
	}
	owners := q.Live.GetOwnerReferences()
	for _, owner := range owners {
		switch owner.Kind {
		case "ExternalSecret":
			return fromExternalSecret, owner.Kind + " " + owner.Name
		case "SealedSecret":
			return fromSealedSecret, owner.Kind + " " + owner.Name
		}
	}
	var managers []string
	for _, entry := range q.Live.GetManagedFields() {
		if name, found := strings.CutPrefix(entry.Manager, externalSecretManager); found {
			return fromExternalSecret, "ExternalSecret " + name
		}
		managers = append(managers, entry.Manager)
	}
	marks, applied := tracking.Of(q.Live), slices.ContainsFunc(managers, writers.IsApplier)
	switch {
	case applied && marks.Kustomization.Name != "" && len(object.SkipMarks(q.Live.Object)) > 0:
		return skippedByFlux, q.placerName()
	case applied && q.PlacedBy().Name != "":
		return fromGit, q.placerName()
	case slices.Contains(managers, v1alpha1.GitOpsFieldManager):
		return fromGit, "holdfast gitops"
	case slices.Contains(managers, writers.ArgoCD): // it tracks its objects by a label
		return fromGit, "Argo CD"
	case marks.HelmRelease.Name != "" && slices.Contains(managers, writers.HelmController):
		return fromHelm, "HelmRelease " + marks.HelmRelease.String()
	case marks.Release.Name != "" && slices.Contains(managers, "helm"):
		return fromHelm, "the Helm release " + marks.Release.Name
	case len(owners) > 0:
		return fromOtherOwner, owners[0].Kind + " " + owners[0].Name
	}
	return madeByHand, ""
}

// unmirroredSecret says what will reset a change of a Secret that no GitTarget mirrors, and where to make the change.
func (q Question) unmirroredSecret(mirrors []Mirror) *Reason {
	reason := Code(capture.SecretNotMirrored).because("no GitTarget mirrors it; it does not exist, or you may not read what sets its values")
	say := func(remedy, format string, args ...any) {
		reason.Message, reason.Remedy = fmt.Sprintf(format, args...), remedy
	}
	switch source, name := q.sourceOfSecret(); source {
	case unreadSecret:
	case fromExternalSecret:
		say("change the value in its secret store", "%s sets its values, and resets a live change", name)
	case fromSealedSecret:
		say("seal the new value with kubeseal, and commit it", "%s sets its values, and resets a live change", name)
	case fromGit:
		say(q.remedyInGit(mirrors), "Git does not get a live change, and the next apply of %s restores the values from Git", name)
	case skippedByFlux:
		say("change it in the cluster, and in Git for the next cluster", "Git does not get a live change; %s is told not to update it", name)
	case fromHelm:
		say("change the values of the release", "Git does not get a live change, and the next upgrade of %s can reset it", name)
	case fromOtherOwner:
		say("change its owner", "Git does not get a live change, and its owner, %s, can reset it", name)
	case madeByHand:
		say("keep a copy elsewhere, or encrypt it and add it to Git", "no apply sets its values, so a live change stays; Git does not get it")
	}
	return reason
}

// remedyInGit returns the remedy for a Secret from Git that is not mirrored. It advises no age key if other apps have one, and the
// Secret's own app has no GitTarget, as a parent has none.
func (q Question) remedyInGit(mirrors []Mirror) string {
	hasKey := func(m Mirror) bool { return m.Target.Spec.Secrets != nil }
	applies := func(m Mirror) bool { return capture.NamesApplier(q.Live, m.applier()) }
	if slices.ContainsFunc(mirrors, hasKey) && !slices.ContainsFunc(mirrors, applies) {
		return "change the Secret in Git; Holdfast writes only the Secrets of apps that it holds"
	}
	return "change the Secret in Git; if that is a SOPS file, holdfast adopt --age-key lets Git get such changes"
}
