package branch

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// move is how the branch has changed since the last review.
type move struct {
	since, tip string
	line       []gitstore.Logged // as gitstore.Repository.Line returns it
	forward    bool              // the line ends at since
	lost       map[string]bool   // the commits of the record that are not in the history of tip
}

// lostCommits returns the commits of a record that are not in the history of the tip. If the branch has moved forward, only the edits
// since the last review are in question.
func (r Reviewer) lostCommits(old Record, m move) (map[string]bool, error) {
	sought, lost := map[string]time.Time{}, map[string]bool{}
	var reviewed time.Time
	if m.forward {
		commit, err := r.Repository.Log(m.since)
		if err != nil {
			return nil, err
		}
		reviewed = commit.At
	} else {
		for _, c := range old.Changes {
			sought[c.Commit] = c.At.Time
		}
	}
	for _, e := range old.Committed {
		switch {
		case e.Review != nil: // the end of its pull request says what has become of it
		case m.forward && (e.Rewritten || e.DroppedAt != nil):
			lost[e.Commit] = !slices.ContainsFunc(m.line, func(c gitstore.Logged) bool { return c.Hash == e.Commit })
		case !e.At.Time.Before(reviewed):
			sought[e.Commit] = e.At.Time
		}
	}
	last := m.tip
	err := r.Repository.Walk(m.tip, "", func(hash, _ string) bool {
		delete(sought, hash)
		last = hash
		return len(sought) > 0
	})
	if err != nil {
		return nil, err
	}
	oldest, err := r.Repository.Log(last)
	for commit, at := range sought {
		lost[commit] = len(oldest.Parents) == 0 || !at.Before(oldest.At) // else it is older than all that was fetched
	}
	return lost, err
}

// judgeEdits returns a copy of edits in which each edit of a lost commit is marked as rewritten or as dropped.
func (r Reviewer) judgeEdits(edits []v1alpha1.CommittedEdit, m move, changes []v1alpha1.PushedChange, now time.Time) ([]v1alpha1.CommittedEdit, error) {
	edits = slices.Clone(edits)
	oldTip := ""
	for i := range edits {
		e := &edits[i]
		if !m.lost[e.Commit] {
			e.Rewritten, e.DroppedAt = false, nil
			continue
		}
		if e.DroppedAt != nil || e.Rewritten && m.forward {
			continue
		}
		if oldTip == "" {
			oldTip = r.newerOf(e.Commit, m.since)
		}
		later := slices.DeleteFunc(slices.Clone(changes), func(c v1alpha1.PushedChange) bool {
			return !render.SameObject(c.Object, inGit(*e).Object) || c.At.Before(&e.At)
		})
		kept, err := r.keeps(inGit(*e), oldTip, m.tip, later)
		if err != nil {
			return nil, err
		}
		e.Rewritten = kept
		if !kept {
			e.DroppedAt = new(status.Moment(now))
		}
	}
	return edits, nil
}

// newerOf returns the commit of an edit if it came after the last review, and otherwise the commit of that review.
func (r Reviewer) newerOf(edit, since string) string {
	if _, after, err := r.Repository.Line(edit, since, maxLine); err != nil || after || since == "" {
		return edit
	}
	return since
}

// keeps reports whether the branch has the content of an edit whose commit it has lost. later are the changes of its object since the
// edit. The content may be at the tip, or in a rebased copy of the commit with other commits on top.
//
// If the lost commit cannot be read, as in a store that was fetched anew, only the names of the fields are compared.
func (r Reviewer) keeps(e v1alpha1.CommittedEdit, oldTip, tip string, later []v1alpha1.PushedChange) (bool, error) {
	parent, err := r.Repository.Parent(e.Commit)
	if err != nil {
		return slices.ContainsFunc(later, func(c v1alpha1.PushedChange) bool { return mayRepeat(c, e) }), nil
	}
	commits := []string{parent, e.Commit, oldTip, tip}
	for _, c := range later {
		if c.LiveEdit {
			commits = append(commits, c.Commit)
		}
	}
	states := make([]map[string]any, len(commits))
	for i, commit := range commits {
		state, known, err := r.contentAt(commit, object.Referred(e.Object))
		if err != nil {
			return false, err
		}
		if !known {
			return slices.ContainsFunc(later, func(c v1alpha1.PushedChange) bool { return mayRepeat(c, e) }), nil
		}
		states[i] = state
	}
	return slices.ContainsFunc(states[3:], func(now map[string]any) bool { return hasEdit(states[0], states[1], states[2], now) }), nil
}

// contentAt returns an object as a commit gives it, or nil if the commit does not have it. It reports whether that is known.
func (r Reviewer) contentAt(commit string, id object.Identity) (content map[string]any, known bool, _ error) {
	at, err := r.folderAt(commit)
	if err != nil {
		if _, unread := r.Repository.Log(commit); unread != nil || unfit(err) {
			return nil, false, nil
		}
		return nil, false, err
	}
	if at.Find(id) == nil {
		return nil, !at.broken(), nil
	}
	contents, err := at.Contents([]object.Identity{id})
	return contents[id], contents[id] != nil, err
}

// hasEdit reports whether an object, as it is now, has lost nothing of an edit. before and after are its states around the edit,
// and oldTip is its state before the branch was rewritten; nil: it did not exist. What a later commit had replaced is no loss.
func hasEdit(before, after, oldTip, now map[string]any) bool {
	if before == nil || after == nil || now == nil {
		exists := now != nil
		return exists == (after != nil) || exists == (oldTip != nil)
	}
	return !slices.ContainsFunc(object.Diff(before, after), func(c object.Change) bool {
		return !object.Identifies(c.Path) && !c.In(now) && !object.Same(oldTip, now, c.Path)
	})
}

// mayRepeat reports whether a change may have the content of an edit, by the names of their fields.
func mayRepeat(c v1alpha1.PushedChange, e v1alpha1.CommittedEdit) bool {
	if c.Action != v1alpha1.EditUpdate || e.Action != v1alpha1.EditUpdate {
		return c.Action == e.Action || c.Action == v1alpha1.EditCreate && e.Action == v1alpha1.EditUpdate
	}
	return len(c.Fields) == 0 || c.MoreFields > 0 || !slices.ContainsFunc(e.ChangedFields().Fields, func(edited string) bool {
		return !slices.ContainsFunc(c.Fields, func(changed string) bool { return object.FieldsOverlap(edited, changed) })
	})
}
