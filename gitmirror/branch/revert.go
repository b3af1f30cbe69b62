package branch

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Reverts plans how commits of one target's live edits are taken back. It only reads.
type Reverts struct {
	Repository Repository
	Planner    Planner
	Target     TargetSettings
	Tip        string
	// Committed are the target's newest edits, newest first. A trailer alone would not prove a live edit, because a cherry-pick keeps it.
	Committed []v1alpha1.CommittedEdit
	// Proposal is as in Snapshot. Tip is then its Head.
	Proposal *proposal.State
}

// creatorUnknown is the refusal to delete the objects of a commit without an author.
const creatorUnknown = "no user is known for commit %.10s, so its objects may be older than their files; delete them with kubectl"

// Plan returns the Undo for a request, and why it cannot be done, or "". The reason may name fields of the Undo's objects.
func (r Reverts) Plan(asked v1alpha1.UndoRequest) (Undo, string, error) {
	if r.Proposal != nil {
		return r.planInReview(asked)
	}
	edit, refusal, err := r.find(asked)
	if refusal != "" || err != nil {
		return Undo{}, refusal, err
	}
	history, messages, err := r.historyFrom(edit.Commit)
	if err != nil {
		return Undo{}, "", err
	}
	u := Undo{UndoPlan: v1alpha1.UndoPlan{Commit: edit.Commit, Edit: writeOf(messages[edit.Commit]), Author: edit.Author}, Only: asked.Object != nil}
	if u.Edit == "" {
		return Undo{}, fmt.Sprintf("commit %.10s is not on the branch any more", edit.Commit), nil
	}
	for _, e := range r.Committed {
		if e.Commit == edit.Commit && (!u.Only || e.Object == edit.Object) {
			u.Edited = append(u.Edited, object.Referred(inGit(e).Object))
		}
		if e.Commit == edit.Commit && e.Helm != nil {
			u.Values = append(u.Values, e)
		}
	}
	plan, err := r.revert(r.Tip, u)
	u.Objects = u.liveObjects(plan.Objects)
	switch {
	case err != nil:
		return Undo{}, "", err
	case len(plan.Objects) == 0:
		return u, fmt.Sprintf("the edit in commit %.10s is taken back already", u.Commit), nil
	case plan.InTheWay != "":
		return u, r.inTheWay(u, history, plan.InTheWay), nil
	case plan.Unwritten:
		return u, fmt.Sprintf("the files have changed too much since commit %.10s; revert it in Git, or change the object back with kubectl", u.Commit), nil
	case u.Author == "" && len(plan.Removed) > 0:
		return u, fmt.Sprintf(creatorUnknown, u.Commit), nil
	}
	return u, "", nil
}

// find returns the edit that a request means. Without a commit, that is the newest one that is no undo, and that no undo has taken back.
func (r Reverts) find(asked v1alpha1.UndoRequest) (found v1alpha1.CommittedEdit, refusal string, err error) {
	edits := slices.DeleteFunc(slices.Clone(r.Committed), func(e v1alpha1.CommittedEdit) bool {
		return asked.Object != nil && !render.SameObject(e.Object, *asked.Object) || !strings.HasPrefix(e.Commit, asked.Commit)
	})
	kept := fmt.Sprintf("the GitTarget keeps its newest %d, and %d of each object. Take a push back with git revert",
		v1alpha1.MaxCommittedEdits, v1alpha1.MaxEditsPerObject)
	switch {
	case asked.Commit == "":
	case len(edits) == 0:
		return found, fmt.Sprintf("commit %s has no known live edit; %s", asked.Commit, kept), nil
	case slices.ContainsFunc(edits, func(e v1alpha1.CommittedEdit) bool { return e.Commit != edits[0].Commit }):
		return found, fmt.Sprintf("several commits begin with %s; give more of the hash", asked.Commit), nil
	default:
		return edits[0], "", nil
	}
	takenBack := map[string]bool{}
	for _, edit := range edits {
		if takenBack[edit.Commit] {
			continue
		}
		_, messages, err := r.historyFrom(edit.Commit)
		undone := trailerOf(messages[edit.Commit], undoes)
		if undone == "" || err != nil {
			return edit, "", err
		}
		takenBack[undone] = true
	}
	return found, fmt.Sprintf("%s has no known live edit to take back; %s", short(object.Referred(*asked.Object)), kept), nil
}

// historyFrom returns the commits from the tip back to a commit, oldest first, and their messages. Both are empty if the branch does
// not have the commit.
func (r Reverts) historyFrom(commit string) (hashes []string, messages map[string]string, err error) {
	messages = map[string]string{}
	err = r.Repository.Walk(r.Tip, "", func(hash, message string) bool {
		hashes, messages[hash] = append(hashes, hash), message
		return hash != commit
	})
	if _, found := messages[commit]; !found {
		return nil, nil, err
	}
	slices.Reverse(hashes)
	return hashes, messages, err
}

// revert plans an Undo on a commit.
func (r Reverts) revert(on string, u Undo) (writeback.Reverted, error) {
	parent, err := r.Repository.Parent(cmp.Or(u.First, u.Commit))
	if err != nil {
		return writeback.Reverted{}, err
	}
	before, errBefore := read(r.Repository, parent, r.Target.Folder)
	after, errAfter := read(r.Repository, u.Commit, r.Target.Folder)
	now, errNow := read(r.Repository, on, r.Target.Folder)
	if err := errors.Join(errBefore, errAfter, errNow); err != nil {
		return writeback.Reverted{}, err
	}
	return r.Planner.Revert(r.Target.Folder, r.Target.Reading, now, writeback.Reversal{Before: before, After: after, Edited: u.Edited, Only: u.Only})
}

// inTheWay names the commit of a history that has made the later change, and what to do. history begins with the commit of the edit.
func (r Reverts) inTheWay(u Undo, history []string, change string) string {
	later := history[sort.Search(len(history)-1, func(i int) bool {
		plan, err := r.revert(history[i], u)
		return err == nil && plan.InTheWay == change
	})]
	i := slices.IndexFunc(r.Committed, func(e v1alpha1.CommittedEdit) bool { return e.Commit == later })
	if i < 0 {
		return fmt.Sprintf("a later push is in the way: commit %.10s %s; revert that commit in Git, or set the value with kubectl", later, change)
	}
	return fmt.Sprintf("a later edit by %s is in the way: commit %.10s %s; take it back first, with --commit %.10[2]s",
		cmp.Or(r.Committed[i].Author, "an unknown user"), later, change)
}

// planUndo plans a write with an Undo on parent. The plan is empty unless it changes exactly what the author may change.
func (p *performer) planUndo(parent string, w Write) (writeback.Result, error) {
	r := Reverts{Repository: p.repo, Planner: p.planner, Target: TargetSettings{Folder: w.Folder, Reading: w.Reading}}
	plan, err := r.revert(parent, *w.Undo)
	if err != nil || !reflect.DeepEqual(w.Undo.liveObjects(plan.Objects), w.Undo.Objects) {
		return writeback.Result{}, err
	}
	return w.Undo.namingEdited(plan.Result), nil
}
