package ledger

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// A request says which fields of a document are in review. The records say which live fields that means.

// Pending is the part of an edit that its request still proposes.
type Pending struct {
	Fields []v1alpha1.UndoneField // of the live object

	// These are only for a Helm edit. They come from the request and the watches, so a restart does not lose them.
	Values []object.Change            // as ValueChanges returns them
	Live   *unstructured.Unstructured // shared with the watch; the target sets it, unless it does not see the object

	// These are zero unless the records account for all that the request does to the document.
	Document v1alpha1.ObjectReference // as the request names it
	Action   v1alpha1.EditAction
}

// followFields compares the edits in review with their requests, field by field.
func (l *Ledger) followFields(followed []*Record, p *pullrequest.State, outdated bool, now time.Time) {
	for rest := slices.DeleteFunc(slices.Clone(followed), func(r *Record) bool { return r.State != v1alpha1.EditInReview }); len(rest) > 0; {
		first := rest[0].Commit
		together := func(r *Record) bool {
			return r.Commit.Review.Branch == first.Review.Branch && render.SameObject(r.Commit.Document(), first.Document())
		}
		records := slices.DeleteFunc(slices.Clone(rest), func(r *Record) bool { return !together(r) })
		rest = slices.DeleteFunc(rest, together)
		for _, r := range records {
			if !r.PushedAt.IsZero() {
				r.debt.base = cmp.Or(r.debt.base, p.Tip)
			}
		}
		switch open, ended := p.On(first.Review.Branch), p.EndOf(first.Review.Branch); {
		case open != nil && !outdated:
			l.followDocument(records, *open, now)
		case ended != nil && ended.State == v1alpha1.ReviewObsolete:
			l.followDocument(records, pullrequest.Request{PullRequest: ended.PullRequest}, now)
		}
	}
}

// followDocument is followFields for the records of one document. If in doubt, all fields of a record stay pending.
func (l *Ledger) followDocument(records []*Record, request pullrequest.Request, now time.Time) {
	var proposed pullrequest.Object
	for _, o := range request.Edited {
		if render.SameObject(o.Object, records[0].Commit.Document()) {
			proposed = o
		}
	}
	exact := proposed.Exact() || !request.Has(records[0].Commit.Document())
	byFields := exact && proposed.Action != v1alpha1.EditCreate && proposed.Action != v1alpha1.EditDelete
	known := exact && accountFor(records, proposed.Sum.Changes)
	for _, r := range records {
		r.pending = &Pending{Document: proposed.Object, Action: proposed.Action}
		if !byFields {
			if r.Commit.Helm != nil { // the request adds or removes the document of the values, and not the live object
				r.pending.Fields = r.debt.fields
			}
			continue
		}
		stay, left, certain := r.divide(proposed.Sum.Changes)
		r.pending.Fields, known = stay, known && certain
		r.pending.Values = r.valuesAmong(proposed.Sum.Changes)
		if certain {
			l.supersede(r, left, request.Superseded, now)
		}
		if l.settings.KeepsFields() && r.end == "" && r.Commit.Review.State == v1alpha1.ReviewObsolete { // the editor still owns the fields
			r.debt.first, r.debt.at, r.debt.created = now, now, false
		}
	}
	if !known {
		for _, r := range records {
			r.pending = nil
		}
	}
}

// accountFor reports whether records have the live fields of all changes of their document.
func accountFor(records []*Record, changes []object.Change) bool {
	var fields object.Paths
	var values object.FieldNames
	for _, r := range records {
		switch {
		case r.Commit.Helm == nil:
			fields = append(fields, object.PathsOf(r.debt.fields)...)
		case len(r.debt.fields) > 0:
			values = append(values, r.valueNames()...)
		}
	}
	lacksField := func(field v1alpha1.UndoneField) bool {
		return strings.Contains(nameOf(field), "${") || !fields.Overlaps(object.PathOf(field))
	}
	return !slices.ContainsFunc(changes, func(c object.Change) bool {
		lacksValue := slices.ContainsFunc(ValueChanges(c), func(v object.Change) bool { return !values.Overlaps(v.Path.String()) })
		byValues := len(values) > 0 && !lacksValue
		return !byValues && slices.ContainsFunc(fieldsOfChanges(c), lacksField)
	})
}

// divide returns the live fields that the changes of a document still have, and the others. It reports whether it can tell.
func (r *Record) divide(changes []object.Change) (stay, left []v1alpha1.UndoneField, certain bool) {
	if r.Commit.Helm != nil {
		return r.divideByValues(ValueChanges(changes...))
	}
	proposed := fieldsOfChanges(changes...)
	proposedPaths := object.PathsOf(proposed)
	for _, field := range r.debt.fields {
		path := object.PathOf(field)
		if proposedPaths.Contains(path) {
			stay = append(stay, field)
			continue
		}
		for i, part := range proposed { // the request may still have some keys of a map that the edit has added
			if path.Contains(proposedPaths[i]) {
				stay = append(stay, part)
			}
		}
	}
	return stay, withoutOverlapping(r.debt.fields, proposedPaths), true
}

// supersede ends those of the fields that have left a request because of a push. If others stay, the ended ones get a new record.
func (l *Ledger) supersede(r *Record, left []v1alpha1.UndoneField, superseded []v1alpha1.ReviewedObject, now time.Time) {
	left = slices.DeleteFunc(slices.Clone(left), func(field v1alpha1.UndoneField) bool {
		part := r.Commit
		part.Changed = &v1alpha1.ChangedFields{Fields: []string{nameOf(field)}}
		return !isAmong(part, superseded)
	})
	fieldless := len(r.debt.fields) == 0 && r.pending.Action == "" && isAmong(r.Commit, superseded)
	switch {
	case len(left) == 0 && !fieldless:
		return
	case len(r.pending.Fields) == 0:
		r.end, r.Commit.Review.State = v1alpha1.EditSuperseded, v1alpha1.ReviewObsolete
		return
	}
	part := l.add(Edit{Author: r.Author, Intent: writeback.Intent{Object: r.Intent.Object, Values: r.Intent.Values}})
	part.UID, part.debt.fields, part.debt.inherited = r.UID, left, r.debt.inherited
	l.set(part, v1alpha1.EditSuperseded, now)
	r.debt.fields = withoutOverlapping(r.debt.fields, object.PathsOf(left))
	r.fields = slices.DeleteFunc(r.fields, func(f *field) bool { return !r.Proposes(f.name()) })
}

// Proposes reports whether a field of an edit in review may still be in its request.
func (r *Record) Proposes(name string) bool {
	if r.pending == nil || r.pending.Action == v1alpha1.EditCreate || r.pending.Action == v1alpha1.EditDelete {
		return true
	}
	return object.PathsOf(r.pending.Fields).Names().Overlaps(name)
}

// inheritReviews narrows the records from before the start. A status has one list of fields for all edits of an object, and still
// names the values that have left a request.
func (l *Ledger) inheritReviews(p pullrequest.State) {
	for _, r := range l.In(v1alpha1.EditInReview) {
		r.debt.fields = slices.DeleteFunc(slices.Clone(r.debt.fields), func(field v1alpha1.UndoneField) bool {
			names := func(other *Record) bool {
				return other.State == v1alpha1.EditInReview && other.CommittedFields().Overlaps(nameOf(field))
			}
			named := r.Commit.ChangedFields()
			namesAll := len(named.Fields) > 0 && named.MoreFields == 0
			return namesAll && !names(r) && slices.ContainsFunc(l.Of(r.Intent.Object), names)
		})
		if request := p.With(r.Commit.Document()); request != nil && r.Commit.Helm != nil {
			r.inheritValues(request.Superseded)
		}
	}
}

// WasSuperseded reports whether pushes have replaced the last edits of a request. Their apply leaves nothing to take back.
func WasSuperseded(r v1alpha1.PullRequest) bool {
	return r.State == v1alpha1.ReviewObsolete && len(r.Superseded) > 0
}

// isAmong reports whether one of the objects of a request may have an edit.
func isAmong(e v1alpha1.CommittedEdit, objects []v1alpha1.ReviewedObject) bool {
	return slices.ContainsFunc(objects, func(o v1alpha1.ReviewedObject) bool { return MayOverlap(e, o.Object, o.ChangedFields) })
}

func fieldsOfChanges(changes ...object.Change) []v1alpha1.UndoneField {
	return fieldsOf(writeback.Intent{Changes: changes}, false)
}

func nameOf(field v1alpha1.UndoneField) string { return object.PathOf(field).String() }
