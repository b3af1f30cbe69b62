package keep

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// The API server may reject a write because of its kept fields. Example: alice's request for memory stays, and a push sets a limit
// below it. But the push may also have a typo, which is not her fault. Dry runs with and without the fields tell the two apart.

// DryRun returns the API server's answer to an update of the stored object of a Write.
type DryRun func(next map[string]any) error

// KeepIfAccepted returns the object to store for a write, as KeepThroughRemediation decides it. If the API server rejects that object
// and accepts it without some edits, the result lacks those. v1alpha1.RejectedAnnotation says so. In each doubt, all fields are
// kept.
func (w Write) KeepIfAccepted(record v1alpha1.EditedObject, key *Key, dryRun DryRun) map[string]any {
	kept := w.KeepThroughRemediation(record, key)
	onlyGit := w.withoutLeftovers(object.PathsOf(record.Fields)).keepWithout(record.Staying, v1alpha1.EditedObject{InventoryObject: record.InventoryObject}, key)
	if sameContent(kept, onlyGit) {
		return kept
	}
	answer := dryRun(kept)
	if !isRejection(answer) || dryRun(onlyGit) != nil {
		return kept
	}
	blamed, isCertain := w.blamedFields(record, key, dryRun)
	if !isCertain {
		return kept
	}
	w, record.Fields = w.withoutLeftovers(blamed), withoutPaths(record.Fields, blamed)
	var marks []string
	if len(blamed) > 0 {
		marks = []string{markOfWriteOver(&unstructured.Unstructured{Object: w.Stored})}
	}
	if rest := w.KeepThroughRemediation(record, key); len(blamed) > 0 && dryRun(rest) == nil {
		return markRejected(rest, marks, objectionIn(answer))
	}
	ended := record.Staying
	for _, edit := range record.Staying { // each edit that is not to blame goes on staying
		fewer := withoutEdits(ended, edit)
		if len(fewer) == 0 {
			break
		}
		switch err := dryRun(w.keepWithout(fewer, record, key)); {
		case err == nil:
			ended = fewer
		case !isRejection(err):
			return kept
		}
	}
	return markRejected(w.keepWithout(ended, record, key), append(idsOf(ended), marks...), objectionIn(answer))
}

// blamedFields returns the fields on their way to Git without which the API server accepts a write, if no edit stays either. It tries
// few fields first, so that alice's request for memory does not end bob's image. A field goes together with those that it has replaced.
func (w Write) blamedFields(record v1alpha1.EditedObject, key *Key, dryRun DryRun) (_ object.Paths, isCertain bool) {
	all := object.PathsOf(record.Fields)
	if len(all) == 0 {
		return nil, true
	}
	suspects := []object.Paths{nil}
	if outdated := w.outdated(record, key); len(outdated) > 0 {
		suspects = []object.Paths{outdated, nil}
	}
	for _, field := range all {
		suspects = append(suspects, append(w.replacedBy(field, all), field))
	}
	dryRunWithout := func(fields object.Paths) error {
		rest := record
		rest.Fields = withoutPaths(record.Fields, fields)
		return dryRun(w.withoutLeftovers(fields).keepWithout(record.Staying, rest, key))
	}
	for _, fields := range suspects {
		if err := dryRunWithout(fields); !isRejection(err) {
			return fields, err == nil
		}
	}
	blamed := all
	for _, field := range all { // several fields are to blame, and each other one is still kept
		isRemoval := valueAt(w.Stored, field) == nil // it is kept only with the field that has replaced it
		fewer := slices.DeleteFunc(slices.Clone(blamed), append(w.replacedBy(field, all), field).Contains)
		if !isRemoval && dryRunWithout(fewer) == nil {
			blamed = fewer
		}
	}
	return blamed, true
}

// isRejection reports whether an error comes from validation or admission. A webhook denies with Bad Request, and a quota with Forbidden.
func isRejection(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsForbidden(err) || apierrors.IsBadRequest(err)
}

// keepWithout returns the object to store if some staying edits end.
func (w Write) keepWithout(ended []v1alpha1.StayingEdit, record v1alpha1.EditedObject, key *Key) map[string]any {
	if key == nil { // no edit stays
		return w.Keep(record, key)
	}
	stored := key.ValuesIn(record.ObjectReference, w.Stored)
	for _, edit := range ended {
		for _, field := range edit.Fields {
			if stored.At(field) == LiveValue && w.At.Before(edit.Until.Time) {
				w = w.withoutLeftovers(object.Paths{PathOf(field)})
			}
		}
	}
	record.Staying = withoutEdits(record.Staying, ended...)
	return w.KeepThroughRemediation(record, key)
}

func withoutEdits(all []v1alpha1.StayingEdit, leftOut ...v1alpha1.StayingEdit) []v1alpha1.StayingEdit {
	return slices.DeleteFunc(slices.Clone(all), func(edit v1alpha1.StayingEdit) bool { return slices.Contains(idsOf(leftOut), edit.ID) })
}

func idsOf(edits []v1alpha1.StayingEdit) (ids []string) {
	for _, edit := range edits {
		ids = append(ids, edit.ID)
	}
	return ids
}

func markRejected(result map[string]any, marks []string, objection string) map[string]any {
	if annotationsOf(result) == nil {
		object.MapOf(result["metadata"])["annotations"] = map[string]any{}
	}
	annotationsOf(result)[v1alpha1.RejectedAnnotation] = strings.TrimSpace(strings.Join(marks, " ") + "\n" + objection)
	return result
}

// WasRejected reports whether the injector has ended a staying edit of a live object, because the API server rejects it.
func WasRejected(edit v1alpha1.StayingEdit, live *unstructured.Unstructured) bool {
	return hasMark(live.GetAnnotations()[v1alpha1.RejectedAnnotation], edit.ID)
}

// FieldsHaveYielded reports whether the injector has left fields on their way to Git out of the write that has changed before into
// after, because the API server rejects them.
func FieldsHaveYielded(before, after *unstructured.Unstructured) bool {
	return hasMark(after.GetAnnotations()[v1alpha1.RejectedAnnotation], markOfWriteOver(before))
}

// markOfWriteOver names one write by the state that it replaces, because the annotation outlasts later writes.
func markOfWriteOver(stored *unstructured.Unstructured) string {
	return "replaces:" + stored.GetResourceVersion()
}

// hasMark reports whether a value of v1alpha1.RejectedAnnotation has the id of an edit, or the mark of a write.
func hasMark(annotation, mark string) bool {
	marks, _, _ := strings.Cut(annotation, "\n")
	return slices.Contains(strings.Fields(marks), mark)
}

// Rejection returns the sentence by which the message of a failed run names an object that fails with its kept fields, in a cluster
// without an injector.
func Rejection(o v1alpha1.ObjectReference) string {
	return fmt.Sprintf(rejectionFormat, object.Referred(o))
}

const rejectionFormat = "the API server rejects %s with its kept fields"

var anyRejection = regexp.MustCompile(fmt.Sprintf(rejectionFormat, `[\w./-]+ [\w.:/-]+`))

// RejectionsIn returns each Rejection in a text, once.
func RejectionsIn(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(anyRejection.FindAllString(text, -1))))
}
