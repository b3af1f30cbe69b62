package run

import "github.com/holdfast-gitops/holdfast/api/v1alpha1"

// Safe returns the objects in Git whose pending edits a run protects without skipping them.
func (p Plan) Safe(orders Orders) (objects []v1alpha1.ObjectReference) {
	for _, v := range orders.verdicts {
		if p.verdictOfObject(v.edit.InGit(), orders.verdicts, isPending).Action != SkipObject {
			objects = union(objects, v.edit.InGit())
		}
	}
	return objects
}

// ReliedOn returns the objects whose kept fields protect pending edits.
func (o Orders) ReliedOn() []v1alpha1.ObjectReference { return o.reliedOn }
