package statuspage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status/appstate"
)

// sentence describes the state of a to a person, and begins with its trouble. It contains no ages, so it changes only when the
// trigger or a GitTarget does.
func sentence(a Applier) string {
	parts := []string{trouble(a), state(a), applied(a), next(a)}
	return joinSentences(append(parts, editSentences(a.GitTargets)...))
}

// joinSentences ends each part that is not empty with a full stop, and joins those.
func joinSentences(parts []string) string {
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	for i, part := range parts {
		parts[i] = strings.TrimRight(part, ". ") + "."
	}
	return strings.Join(parts, " ")
}

// trouble says why the app needs a user, apart from its GitTargets. It is empty if waiting helps, or if state gives the reason.
func trouble(a Applier) string {
	var parts []string
	for _, p := range a.app.Problems {
		switch {
		case p.GitTarget != "", !p.NeedsUser:
		case p.Reason == v1alpha1.ReasonGitmirrorAbsent: // it begins with the name of the program
			parts = append(parts, p.Message)
		case a.State == appstate.NotHeld:
		default:
			parts = append(parts, upper(p.Message))
		}
	}
	return joinSentences(parts)
}

// next says what a held applier waits for, or is empty.
func next(a Applier) string {
	switch {
	case a.app.Pause != appstate.NotPaused, a.app.Wait == appstate.Blocked:
		return upper(a.app.WaitsFor)
	case a.State != appstate.Held, a.Ready.Status == metav1.ConditionFalse:
		return ""
	case a.Waiting != nil:
		return "Commit " + short(a.Waiting.Commit) + " is next"
	}
	return upper(a.app.WaitsFor)
}

// applied names the commit that was applied last, or is empty.
func applied(a Applier) string {
	switch {
	case a.AppliedCommit == "" && a.State == appstate.Held && trouble(a) == "":
		return "The applied commit is not known yet"
	case a.AppliedCommit == "":
		return ""
	case a.State == appstate.Held && trouble(a) == "":
		return "Commit " + short(a.AppliedCommit) + " is applied"
	}
	return "The last applied commit is " + short(a.AppliedCommit)
}

// state says which commit is being applied, or why the applier is not held. It is empty for one that rests.
func state(a Applier) string {
	switch a.State {
	case appstate.Held:
		return ""
	case appstate.Applying:
		if a.Operation != nil {
			return applying(a, a.Operation.Operation)
		}
		return upper(a.Held.Message)
	case appstate.Suspending:
		if op := a.Operation; op != nil && !op.Phase.Final() && op.Origin == v1alpha1.OriginExternal {
			return "It was resumed by " + cmp.Or(op.By, "another client") + ", and is held again when that apply has ended"
		}
		return "The hold begins when its controller has stopped applying on its own"
	case appstate.Releasing:
		return upper(a.Held.Message)
	case appstate.NotHeld:
		if a.Configured.Status != metav1.ConditionTrue && a.Configured.Message != a.Held.Message {
			return "Not held: " + strings.TrimRight(a.Configured.Message, ". ") + ". " + upper(a.Held.Message)
		}
		return "Not held: " + a.Held.Message
	}
	if a.HolderAvailable != nil && a.HolderAvailable.Status == metav1.ConditionFalse {
		return "The last report was: " + cmp.Or(a.Held.Message, "none")
	}
	return "The holder has not reported yet whether this app is held"
}

// applying describes the operation of a that is under way.
func applying(a Applier, op v1alpha1.Operation) string {
	switch authors := unappliedAuthors(a); {
	case op.Origin == v1alpha1.OriginDeletion:
		return upper(cmp.Or(op.Message, "the Kustomization is being deleted"))
	case op.Reason == v1alpha1.ApplyPublish && len(authors) > 0 && !isRetry(a, op):
		return "Applying commit " + short(op.Commit) + ", after edits by " + strings.Join(authors, ", ")
	}
	return "Applying commit " + short(op.Commit) + ", " + because(a, op)
}

// because returns why an operation of a began, in words that follow "commit X, ".
func because(a Applier, op v1alpha1.Operation) string {
	switch op.Origin {
	case v1alpha1.OriginExternal:
		return "which " + cmp.Or(op.By, "another client") + " started outside Holdfast"
	case v1alpha1.OriginDeletion:
		return "because the Kustomization is being deleted"
	case v1alpha1.OriginManual:
		return "because a user asked for it"
	case v1alpha1.OriginDeadline:
		return "without gitmirror, because the deadline had passed"
	}
	if isRetry(a, op) {
		return "again, because its last apply failed"
	}
	return purpose(op.Reason)
}

// purposeOfRequest returns why gitmirror has made a request that still waits, in words that follow "commit X, ".
func purposeOfRequest(a Applier, request v1alpha1.ApplyRequest) string {
	return because(a, v1alpha1.Operation{Origin: v1alpha1.OriginRequest, Reason: request.Reason, Commit: request.Commit, RequestedAt: request.RequestedAt})
}

// isRetry reports whether op only repeats the failed apply before it. Its reason then still says how the commit came to the branch.
func isRetry(a Applier, op v1alpha1.Operation) bool {
	if !slices.Contains([]v1alpha1.ApplyReason{v1alpha1.ApplyPublish, v1alpha1.ApplyForeignCommit, v1alpha1.ApplyCatchUp}, op.Reason) {
		return false
	}
	for _, earlier := range a.History {
		if earlier.RequestedAt.Before(&op.RequestedAt) {
			return earlier.Phase == v1alpha1.OperationFailed && earlier.Commit == op.Commit
		}
	}
	return false
}

// purpose returns why gitmirror asks for an apply, in words that follow "commit X, ".
func purpose(reason v1alpha1.ApplyReason) string {
	switch reason {
	case v1alpha1.ApplyManual:
		return "because a user asked for it"
	case v1alpha1.ApplyRepair:
		return "to bring back an edit that an apply had overwritten"
	case v1alpha1.ApplyRefusal:
		return "to undo a live edit"
	case v1alpha1.ApplyForeignCommit:
		return "after a push"
	case v1alpha1.ApplyPublish:
		return "after live edits"
	case v1alpha1.ApplyCatchUp:
		return "to catch up with the branch"
	case v1alpha1.ApplySpecChanged:
		return "after a change of its spec, or of a ConfigMap, Secret or chart that it uses"
	case v1alpha1.ApplyDependency:
		return "because another Kustomization depends on it, or its last apply left it not Ready"
	case v1alpha1.ApplyDrift:
		return "to correct drift"
	}
	return "because gitmirror asked for it"
}

// lastFinished returns the newest finished operation, or nil.
func lastFinished(a Applier) *Operation {
	if a.Operation != nil && a.Operation.Phase.Final() {
		return a.Operation
	}
	if len(a.History) > 0 {
		return &a.History[0]
	}
	return nil
}

// short returns the first nine characters of a commit's hash, and any other text unchanged.
func short(commit string) string {
	if len(commit) < 40 || strings.Trim(commit, "0123456789abcdef") != "" {
		return commit
	}
	return commit[:9]
}

// moment returns a time as messages have it. The page shows that in the reader's own zone.
func moment(at metav1.Time) string { return at.UTC().Format(time.RFC3339) }

// upper returns text with its first letter in upper case.
func upper(text string) string {
	if text == "" || text[0] < 'a' || text[0] > 'z' {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
