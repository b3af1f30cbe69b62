package branch

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// ErrUnsettled means that an undo cannot be planned yet, because an edit is on its way to Git, or the target has just started.
var ErrUnsettled = errors.New("edits are on their way to Git")

// UndoChoice chooses the edit of a target that an undo takes back: one that waits, a refused one, or a commit.
type UndoChoice struct {
	Target    TargetState
	Unsettled []Unsettled
	Refused   *Refused               // the edit of the asked object that it still has, and that no commit follows; may be nil
	Untraced  []v1alpha1.WaitingEdit // edits that wait for their Helm values
	Secrets   postbuild.SecretSource
	// Revert is Reverts.Plan.
	Revert func(v1alpha1.UndoRequest) (Undo, string, error)
}

// Plan returns the Undo for a request, and why it cannot be done, or "". The reason may name fields of the Undo's objects.
//
// An edit that waits must be pushed first, so that its undo is a commit. Then the error is ErrUnsettled. The edit is withdrawn
// instead if it cannot be pushed, or if patient is false.
func (c UndoChoice) Plan(asked v1alpha1.UndoRequest, patient bool) (Undo, string, error) {
	if c.Target.Suspended {
		return Undo{}, "the GitTarget is suspended, so nothing is committed or applied; change the object back with kubectl", nil
	}
	if asked.Object != nil && slices.ContainsFunc(c.Untraced, func(e v1alpha1.WaitingEdit) bool { return e.Object == *asked.Object }) {
		return Undo{}, "its newest edit waits for the chart; try again later, or change the object back with kubectl", nil
	}
	waits := patient && c.Target.StuckSince.IsZero()
	if asked.Commit == "" {
		switch newest, intents := c.unsettledOf(*asked.Object); {
		case len(intents) > 0 && (newest.Write == "" || waits):
			return Undo{}, "", ErrUnsettled
		case len(intents) > 0:
			u, refusal, err := c.withdrawal(newest.Write, newest.Author, intents)
			return u, cmp.Or(refusal, Unwithdrawable(c.Unsettled, *asked.Object)), err
		case c.Refused != nil:
			return c.withdrawal(c.Refused.ID(), c.Refused.Author, []writeback.Intent{c.Refused.Intent})
		}
	}
	u, refusal, err := c.Revert(asked)
	for _, o := range u.Objects {
		switch newest, intents := c.unsettledOf(o.Object); {
		case render.IsValuesFile(object.Referred(o.Object)): // no right in the cluster stands for a file
			return Undo{}, "the status does not have all fields that this undo would change; revert the commit in Git, or change the object back with kubectl", err
		case len(intents) == 0:
		case waits:
			return Undo{}, "", ErrUnsettled
		default:
			refusal = fmt.Sprintf("a later edit of %s by %s is in the way, and is not pushed yet; take it back first", object.Referred(o.Object), newest.Author.Name)
		}
	}
	return u, refusal, err
}

// unsettledOf returns the intents about an object that are not settled, and the write or commit window of the newest.
func (c UndoChoice) unsettledOf(ref v1alpha1.ObjectReference) (newest Unsettled, intents []writeback.Intent) {
	for _, u := range c.Unsettled {
		if of := u.Of(ref); len(of) > 0 {
			newest, intents = u, append(intents, of...)
		}
	}
	return newest, intents
}

// withdrawal is Plan for edits that are not in Git.
func (c UndoChoice) withdrawal(edit string, by Author, intents []writeback.Intent) (Undo, string, error) {
	undone, changed := Withdrawal(intents)
	if !changed {
		return Undo{}, "the object has no live edit to take back, because those that wait have changed nothing in the end", nil
	}
	secrets, err := c.Secrets.Secrets()
	if err != nil {
		return Undo{}, "", err
	}
	for _, field := range undone.Fields { // these names are from the live object, where Flux has filled in the variables
		if path := object.PathOf(field).String(); postbuild.Redact(path, secrets) != path {
			return Undo{}, "the name of an edited field may come from a Secret, so no status can have it; change the object back with kubectl", nil
		}
	}
	return Undo{UndoPlan: v1alpha1.UndoPlan{Edit: edit, Author: by.User, Objects: []v1alpha1.UndoneObject{undone}}}, "", nil
}
