package gittarget

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/notify"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// maxNamedEdits is how many abandoned edits an Event names. The log names all.
const maxNamedEdits = 5

// remember keeps what a reconcile has seen and written, for stopMirroring.
func (r *Reconciler) remember(name types.NamespacedName, seen conditions.TargetSeen, status v1alpha1.GitTargetStatus) {
	target := *seen.Target
	target.Status = status
	r.lastSeen.Store(name, conditions.TargetSeen{Target: &target, Provider: seen.Provider})
}

// stopIfReplaced stops mirroring an earlier GitTarget of the same name, if its applier has left it.
func (r *Reconciler) stopIfReplaced(ctx context.Context, name types.NamespacedName, uid types.UID) error {
	if last, known := r.lastSeen.Load(name); !known || last.(conditions.TargetSeen).Target.UID == uid {
		return nil
	}
	_, err := r.abandonIfLeft(ctx, name)
	return err
}

// stopMirroring removes a target from the mirror. Its waiting edits are still pushed, unless its applier has left it.
func (r *Reconciler) stopMirroring(ctx context.Context, name types.NamespacedName) error {
	last, known := r.lastSeen.Load(name)
	if abandoned, err := r.abandonIfLeft(ctx, name); err != nil || abandoned {
		return err
	}
	if known {
		r.reportEndedStays(ctx, last.(conditions.TargetSeen).Target)
	}
	r.Mirror.Remove(name)
	return nil
}

// reportEndedStays writes an Event for the refused edits that stay in a target which is about to be removed.
func (r *Reconciler) reportEndedStays(ctx context.Context, t *v1alpha1.GitTarget) {
	state, _ := r.Mirror.State(client.ObjectKeyFromObject(t))
	var ended []lostEdit
	for _, refused := range state.Refused {
		if refused.StaysUntil != nil {
			ended = append(ended, lostEdit{refused.Object, cmp.Or(refused.Author, "an unknown user")})
		}
	}
	if len(ended) == 0 {
		return
	}
	note := status.Message("the refused edit of %s is not kept any more, because gitmirror has stopped mirroring this GitTarget. "+
		"The next apply or upgrade can undo it, so make the change in Git", text.ListFirst(ended, maxNamedEdits))
	notify.TellOrLog(ctx, r.Client, r.Chat, notify.Notice{ID: rand.Text(), Kind: "GitTarget", About: t, Reason: v1alpha1.ReasonStayEnded, Note: note})
}

// abandonIfLeft ends a target without a push if its applier has left it, and reports whether it did. It reads the trigger again,
// because a policy deletes the GitTarget within a moment of the move.
func (r *Reconciler) abandonIfLeft(ctx context.Context, name types.NamespacedName) (bool, error) {
	stored, known := r.lastSeen.Load(name)
	if !known {
		return false, nil
	}
	last := stored.(conditions.TargetSeen)
	seen, err := r.observe(ctx, last.Target)
	if err != nil {
		return false, err
	}
	r.lastSeen.Delete(name)
	seen.Provider = cmp.Or(seen.Provider, last.Provider)
	if conditions.SourceMismatch(seen).None() {
		return false, nil
	}
	r.reportAbandoned(ctx, last.Target, r.Mirror.Abandon(name))
	return true, nil
}

// withdraw ends a target that its HoldPolicy no longer allows. Not even its waiting edits are pushed.
func (r *Reconciler) withdraw(ctx context.Context, t *v1alpha1.GitTarget) {
	name := client.ObjectKeyFromObject(t)
	switch state, isMirrored := r.Mirror.State(name); {
	case !isMirrored:
	case state.Watches:
		r.Mirror.Remove(name)
	default:
		r.reportAbandoned(ctx, t, r.Mirror.Abandon(name))
	}
}

// reportAbandoned writes an Event for the edits and the pull requests that end with a GitTarget.
func (r *Reconciler) reportAbandoned(ctx context.Context, t *v1alpha1.GitTarget, edits []ledger.Edit) {
	log := ctrl.LoggerFrom(ctx)
	var lost []lostEdit
	for _, edit := range edits {
		entry := lostEdit{edit.Intent.Object.String(), edit.Author.Name}
		if !slices.Contains(lost, entry) {
			lost = append(lost, entry)
			log.Info("an edit is not pushed, because the app has left its GitTarget", "object", entry.object, "author", entry.author)
		}
	}
	var parts []string
	if len(lost) > 0 {
		parts = append(parts, "No other GitTarget has taken the edits of "+text.ListFirst(lost, maxNamedEdits))
	}
	for _, request := range t.Status.OpenPullRequests() {
		parts = append(parts, request.String()+" is still open against branch "+t.Spec.Branch)
	}
	if len(parts) == 0 {
		return
	}
	cause := cmp.Or(binding.Withdrawal(t), fmt.Sprintf(
		"gitmirror has stopped mirroring this GitTarget while its edits waited for Flux or Argo CD to apply folder %s of branch %s again", t.Spec.Path, t.Spec.Branch))
	note := status.Message("%s: %s. Make these changes in Git, or the next apply undoes them", cause, strings.Join(parts, "; "))
	notify.TellOrLog(ctx, r.Client, r.Chat, notify.Notice{ID: rand.Text(), Kind: "GitTarget", About: t, Reason: v1alpha1.ReasonEditsNotPushed, Note: note})
}

// lostEdit is an edit as an Event names it.
type lostEdit struct{ object, author string }

func (e lostEdit) String() string { return e.object + " by " + e.author }
