package target

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/holdback"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// fieldName is the path of a field of a live object, as a text.
type fieldName string

// notice returns a Notice. Pass a field of a live object as an object.Path or a fieldName, so that the shell can guard it.
func notice(id object.Identity, reason v1alpha1.Reason, format string, args ...any) Notice {
	n := Notice{Object: id, Reason: reason, Message: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		switch arg.(type) {
		case object.Path, fieldName:
			n.Field = fmt.Sprint(arg)
		}
	}
	return n
}

// searchNotice returns a Notice about a difference that the search at each start finds again.
func searchNotice(id object.Identity, reason v1alpha1.Reason, format string, args ...any) Notice {
	n := notice(id, reason, format, args...)
	n.FoundAtEachStart = true
	return n
}

const whyUnseen = "is in Git and was not there when gitmirror started, and gitmirror does not know whether a user has deleted it. " +
	"The next apply creates it; to keep it away, delete its document"

// refusalForStatus returns a refused edit as the status shows it.
func refusalForStatus(r ledger.Record) v1alpha1.RefusedEdit {
	f := r.Refusal
	switch f.Kind {
	case ledger.Unseen:
		f.Reason = "it " + whyUnseen
	case ledger.Lapsed:
		f.Reason = "its deletion was not confirmed before gitmirror restarted; to keep it away, delete its document in Git"
	}
	return v1alpha1.RefusedEdit{
		Object: r.Intent.Object.String(), Author: r.Author.User, At: metav1.NewTime(r.Since),
		Reason: status.Message("%s", f.Reason), Code: v1alpha1.RefusalCode(f.Code), File: f.File, Checksum: f.Checksum,
		HeldBack: listedHeldBack(r), Dismissed: f.Dismissed,
	}
}

// editRefused returns the Notice for a refused edit. stays says for how long it stays, and is empty if it does not.
func (t Spec) editRefused(r ledger.Record, stays string) Notice {
	edit := r.Intent
	outlook := "if Git has this object, the next apply undoes the edit"
	switch {
	case stays != "":
		outlook = stays
	case r.Refusal.Code == writeback.LeftBehind && edit.Gone:
		outlook = "the next apply creates the object again"
	case r.Refusal.Code == writeback.LeftBehind && edit.Create:
		outlook = "the next apply deletes the object if the app prunes"
	case r.Refusal.Code == writeback.LeftBehind && render.IsSecret(edit.Object):
		outlook = "the next apply restores the old value; if that has leaked, set a new one at once"
	case edit.AsEdit(false).OneWayField() != nil && !render.IsSecret(edit.Object):
		outlook = "Kubernetes cannot set that field back, so applies fail until Git has the new value, or until you delete the object"
	case edit.Made && !render.IsSecret(edit.Object):
		outlook += "; if an immutable field differs, applies fail until Git has its value, or until you delete the object"
	case edit.Values != nil && changesServicePort(edit):
		outlook = "the chart's old port may not fit beside the new one, and then each sync or upgrade fails; set the port back with kubectl"
	case render.IsSecret(edit.Object) && !edit.Gone:
		outlook = "gitmirror does not try again, so put the new value into Git, encrypted, with your next push; else an apply may restore the old one"
	case edit.Values.OfHelmRelease():
		outlook = "the next upgrade of the release may undo the edit"
	}
	if holdback.RemedyFor(v1alpha1.RefusalCode(r.Refusal.Code)) != "" || r.Refusal.Code == writeback.LeftBehind {
		return t.editHeldBack(r, outlook)
	}
	return notice(edit.Object, v1alpha1.ReasonEditRefused,
		"an edit of %s by %s cannot be written to Git: %s (%s)", edit.Object, r.Author.Name, r.Refusal.Reason, outlook)
}

func changesServicePort(edit writeback.Intent) bool {
	return edit.Object.Group == "" && edit.Object.Kind == "Service" &&
		slices.ContainsFunc(edit.Changes, func(c object.Change) bool { return c.Path[len(c.Path)-1].Key == "port" })
}

func deletionUnseen(id object.Identity) Notice {
	return notice(id, v1alpha1.ReasonEditRefused, "%s %s", id, whyUnseen)
}

func confirmationDiffers(confirmed, held int) Notice {
	if confirmed < held {
		return notice(object.Identity{}, v1alpha1.ReasonEditRefused,
			"%d deletions wait, and %s confirms only %d; no document is removed", held, v1alpha1.ConfirmDeletionsAnnotation, confirmed)
	}
	return notice(object.Identity{}, v1alpha1.ReasonEditRefused,
		"%s confirms %d deletions, and only %d wait; no other document is removed, now or later", v1alpha1.ConfirmDeletionsAnnotation, confirmed, held)
}

func variableLost(id object.Identity, field object.Path) Notice {
	return searchNotice(id, v1alpha1.ReasonEditRefused,
		"edits of %s that gitmirror has not seen are not committed, except for numbers, so make them in Git. "+
			"They may have a secret, because %s is encrypted, or has a variable whose value is not known any more", id, field)
}

func foundOvertaken(id object.Identity, field object.Path) Notice {
	return searchNotice(id, v1alpha1.ReasonEditRefused,
		"an edit of %s was made while gitmirror did not watch, and Git has changed too: %s. Git wins; to have the edited value, set it in Git", id, field)
}

func clusterRewound(id object.Identity) Notice {
	return notice(id, v1alpha1.ReasonClusterRewound,
		"the cluster has gone back to an earlier state, as after a restore of etcd; the first changed object is %s. "+
			"That is not committed, and a held app gets what Git has, so make each edit again that Git lacks, such as one in review", id)
}

func notAnEditor(id object.Identity, account string) Notice {
	return notice(id, v1alpha1.ReasonNotAnEditor,
		"writes of service account %s are not committed; the first was to %s. If they are edits, add the account to spec.editors.serviceAccounts", account, id)
}

func editorUnproven(id object.Identity, initial bool) Notice {
	what := fmt.Sprintf("a change of %s is not committed", id)
	if initial {
		what = fmt.Sprintf("%s gets no new file", id)
	}
	return notice(id, v1alpha1.ReasonNotAnEditor,
		"%s, because its author is not known, and its field manager may be that of a program. If it belongs in Git, add it there", what)
}

func fieldRewritten(edit capture.Edit, field string) Notice {
	return notice(edit.Intent.Object, v1alpha1.ReasonFieldRewritten,
		"service account %s has set %s of %s %d times within %.0f minutes, and each time counts as an edit. If it is an operator, set spec.editors.serviceAccounts to a list without it",
		capture.AccountOf(edit.Username), fieldName(field), edit.Intent.Object, capture.RewriteCount, capture.RewriteWithin.Minutes())
}

func whyRejected(b Branch) string {
	r := b.Rejected
	if b.Remedy != "" {
		return fmt.Sprintf("the Git server rejected the commits of %s: %s. Its answer: %s", r.Author.Name, b.Remedy, r.Text)
	}
	return fmt.Sprintf("the Git server rejected the commits of %s; allow this author there, or give it what it wants: authors or signingKey in spec.commit of the GitProvider, "+
		"or a message in spec.commit of the GitTarget. Its answer: %s", r.Author.Name, r.Text)
}

func pushFailed(b Branch) Notice {
	return notice(b.Rejected.Object, v1alpha1.ReasonPushFailed, "an edit of %s waits, because %s", b.Rejected.Object, whyRejected(b))
}

func pushRecovered(commit string) Notice {
	return notice(object.Identity{}, v1alpha1.ReasonPushRecovered, "the Git server accepts commits again; the newest is %s", commit)
}

func lineOfBot(id object.Identity, edit v1alpha1.CommittedEdit) Notice {
	return notice(id, v1alpha1.ReasonLineOfBot, "an edit of %s is in commit %.7s. %s", id, edit.Commit, edit.Note)
}

func journalFailed(err error) Notice {
	return notice(object.Identity{}, v1alpha1.ReasonJournalFailed, "edits that are not pushed when gitmirror ends may lose their authors: %v", err)
}

// ChangeHidden returns the Notice for a pushed change without effect, because the patch of a live edit overrides its line.
func ChangeHidden(n writeback.Note) Notice {
	switch {
	case n.Placeholder && n.Removed:
		return notice(n.Object, v1alpha1.ReasonChangeHidden,
			"a push has removed %s, but the patch of a live edit still names %s of %s in %s, so the variable is empty. Remove it from %s",
			n.Hidden, n.Field, n.Object, n.Place, n.File)
	case n.Placeholder:
		return notice(n.Object, v1alpha1.ReasonChangeHidden,
			"a push has given %s a $(NAME) without effect, because the patch of a live edit moves %s of %s before that variable. "+
				"Name that variable above %s", n.Hidden, n.Field, n.Object, n.Place)
	case n.Removed:
		return notice(n.Object, v1alpha1.ReasonChangeHidden,
			"a push has removed %s, but a live edit still sets %s of %s in %s. Remove it from %s; "+
				"until then, applies fail if the push has put another field in its place, such as valueFrom for value",
			n.Hidden, n.Field, n.Object, n.Place, n.File)
	}
	changed := n.Hidden
	if n.Bot != "" {
		changed += ", which " + n.Bot + " updates,"
	}
	return notice(n.Object, v1alpha1.ReasonChangeHidden,
		"a push has changed %s without effect, because a live edit has set %s of %s in %s. To follow that line again, remove the field from %s",
		changed, n.Field, n.Object, n.Place, n.File)
}

// ChangeHiddenByMerge returns the Notice for a pushed change whose line an edit in review will override.
func ChangeHiddenByMerge(n writeback.Note) Notice {
	return notice(n.Object, v1alpha1.ReasonChangeHidden,
		"a push has changed %s, and a pull request sets %s of %s in %s. After its merge, that push has no effect; to prevent that, undo the edit",
		n.Hidden, n.Field, n.Object, n.File)
}

// editsDropped returns one Notice for each object with dropped edits.
func editsDropped(dropped []v1alpha1.CommittedEdit, branchName string) (notices []Notice) {
	var objects []v1alpha1.ObjectReference
	described := map[v1alpha1.ObjectReference][]string{}
	for _, e := range dropped {
		if described[e.Object] == nil {
			objects = append(objects, e.Object)
		}
		what := cmp.Or(strings.Join(e.ChangedFields().Fields, ", "), strings.ToLower(string(e.Action)))
		described[e.Object] = append(described[e.Object], fmt.Sprintf("by %s in commit %.10s (%.120s)", cmp.Or(e.Author, "an unknown user"), e.Commit, what))
	}
	for _, ref := range objects {
		id := object.Referred(ref)
		notices = append(notices, notice(id, v1alpha1.ReasonEditDropped,
			"the branch %s was rewritten, as by a force push, and has lost edits of %s: %.600s. Now %s",
			branchName, id, strings.Join(described[ref], "; "), editstate.For(v1alpha1.EditDropped).Remedy))
	}
	return notices
}
