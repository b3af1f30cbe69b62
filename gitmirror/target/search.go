package target

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Search asks for the edits that users made while gitmirror did not run. The shell reads the documents, and calls Edits and Deletions.
type Search struct {
	Spec Spec
	Tip  string
	Live Live
}

// Documents are the rendered objects of one commit.
type Documents = map[object.Identity]map[string]any

// Commits are the documents that a Search compares. capture.Last explains the fields.
type Commits struct{ Applied, Tried, Own, Tip Documents }

// Found are the edits of one object that users made while gitmirror did not run.
type Found struct {
	Object  *unstructured.Unstructured // nil: it does not exist
	Intent  writeback.Intent
	Written time.Time // when the object was written last
}

// Edits returns the edits of live objects that are newer than the last apply, and a Notice for those that Git does not get.
// began is when the Search began.
func (q Search) Edits(in Commits, editors capture.Editors, began time.Time) (found []Found, notices []Notice) {
	for id, live := range q.Live.Objects {
		if in.Applied[id] == nil && in.Own[id] == nil || wasRefused(q.Spec.Refused, live) {
			continue
		}
		last := capture.Last{Applied: in.Applied[id], Tried: in.Tried[id], Own: in.Own[id], Tip: in.Tip[id], At: q.Spec.AppliedAt}
		edits, overtaken := capture.Found(last, live, append(capture.Drifting(q.Spec.Drift, live), q.Spec.Ignored...))
		if q.Spec.MayHaveSecrets {
			var lost object.Path
			if lost, edits = capture.LostVariable(last, live, edits); lost != nil {
				notices = append(notices, variableLost(id, lost))
			}
		}
		if overtaken, _ = editors.ByManagers(overtaken, live); len(overtaken) > 0 {
			notices = append(notices, foundOvertaken(id, overtaken[0].Path))
		}
		if len(edits) > 0 {
			intent := writeback.Intent{Object: id, Resource: q.Live.Resources[id].Resource, Changes: edits}
			found = append(found, Found{Object: live, Intent: intent, Written: capture.WrittenAt(live, began)})
		}
	}
	return found, notices
}

// Deletions returns the deletions of objects that Git had at gitmirror's newest commit, and that the next apply would create. own
// has all documents of that commit. inJournal reports whether the branch worker has a deletion already.
func (q Search) Deletions(own, tip Documents, inJournal func(object.Identity) bool) (found []Found) {
	for id, doc := range own {
		i := slices.IndexFunc(q.Spec.Resources, func(res Resource) bool {
			return res.Group == id.Group && res.Kind == id.Kind && (res.Namespace == "" || res.Namespace == id.Namespace)
		})
		if i < 0 || capture.LeftAlone(doc) || !object.Same(doc, tip[id], nil) {
			continue
		}
		res := q.Spec.Resources[i]
		id.Version = res.Version // as in Live
		if q.Live.Objects[id] == nil && !inJournal(id) {
			found = append(found, Found{Intent: writeback.Intent{Object: id, Resource: res.Resource, Whole: doc, Gone: true}})
		}
	}
	return found
}

// wasRefused reports whether live is as a refused edit left it before the start.
func wasRefused(before []v1alpha1.RefusedEdit, live *unstructured.Unstructured) bool {
	return slices.ContainsFunc(before, func(old v1alpha1.RefusedEdit) bool {
		return old.Object == capture.IdentityOf(live).String() && capture.HasFingerprint(live, old.Checksum)
	})
}
