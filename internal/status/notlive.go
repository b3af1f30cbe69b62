package status

import (
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// maxNotLive is how many objects or fields a message names.
const maxNotLive = 4

// UndoneEdit has the fields of one object that are in a pull request, and that an apply has reset. Example: a user has rolled back.
type UndoneEdit struct {
	Branch string // of the pull request
	Object v1alpha1.ObjectReference
	Fields object.FieldNames
}

// UndoneEdits are the edits in review that are not live.
type UndoneEdits []UndoneEdit

// UndoneInReview returns the UndoneEdits that the status of a GitTarget shows.
func UndoneInReview(st v1alpha1.GitTargetStatus) (undone UndoneEdits) {
	for _, listed := range st.Undeployed {
		if listed.State != v1alpha1.EditInReview || len(listed.NotLive) == 0 {
			continue
		}
		fields := object.PathsOf(listed.NotLive).Names()
		for _, edit := range st.Committed {
			isOfObject := edit.InReview() && edit.Object == listed.ObjectReference
			if isOfObject && object.MayOverlap(edit.ChangedFields(), v1alpha1.ChangedFields{Fields: fields}) {
				undone = append(undone, UndoneEdit{Branch: edit.Review.Branch, Object: edit.Object, Fields: fields})
			}
		}
	}
	return undone
}

// On returns the edits of one pull request.
func (edits UndoneEdits) On(branch string) UndoneEdits {
	return slices.DeleteFunc(slices.Clone(edits), func(edit UndoneEdit) bool { return edit.Branch != branch })
}

// Of returns the edits of one object.
func (edits UndoneEdits) Of(o v1alpha1.ObjectReference) UndoneEdits {
	return slices.DeleteFunc(slices.Clone(edits), func(edit UndoneEdit) bool { return edit.Object != o })
}

// Names returns each object with its fields, once, such as "apps/Deployment shop/web (spec.replicas)".
func (edits UndoneEdits) Names() (names []string) {
	for _, edit := range edits {
		names = append(names, fmt.Sprintf("%s (%s)", object.Referred(edit.Object), text.ListFirst(edit.Fields, maxNotLive)))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Remark returns the words to append to a message about reviews, or "" if there is no edit.
func (edits UndoneEdits) Remark() string {
	if len(edits) == 0 {
		return ""
	}
	return "; not live until the merge, because a rollback or another apply has undone it: " + text.ListFirst(edits.Names(), maxNotLive)
}
