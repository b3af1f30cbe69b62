package values

import (
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// TraceBehind is Trace for a live object from a revision with an earlier chart or earlier values, as after a rollback.
//
// source-controller no longer has the chart of that revision, and only a Secret has its values. So the edit is what the user has
// changed in the deployed object, and it is made in the render of the next upgrade, which is what the values must give.
func (c FluxChart) TraceBehind(edit search.Edit) (*writeback.Values, error) {
	rendered, err := c.findUpgraded(object.IdentityOf(edit.Before))
	if err != nil {
		return nil, err
	}
	if rendered == nil {
		return nil, &search.Refusal{Code: search.Differs}
	}
	edited := object.MapOf(object.Copy(rendered))
	for _, change := range object.Diff(edit.Before, edit.After) {
		fits := object.Make(edited, change) == nil && !keepsUnknownWord(change, rendered, edited)
		mayLoseSecret := c.HasUnreadValues && lacksElements(change.Path, rendered, edit.Before)
		if !fits || mayLoseSecret {
			return nil, &search.Refusal{Code: search.Differs, Field: change.Path}
		}
	}
	edit.Before, edit.After = rendered, edited
	return c.Trace(edit)
}

// keepsUnknownWord reports whether a change brings a word of the deployed object into a render that lacks it. That may be a password.
func keepsUnknownWord(change object.Change, rendered, edited map[string]any) bool {
	was, _ := object.Lookup(rendered, change.Path)
	is, _ := object.Lookup(edited, change.Path)
	known, deployed := wordsOf(was), wordsOf(change.Old)
	return slices.ContainsFunc(wordsOf(is), func(word string) bool { return slices.Contains(deployed, word) && !slices.Contains(known, word) })
}

// wordsOf returns the parts of the flags, addresses and settings in a value.
func wordsOf(value any) (words []string) {
	for _, leaf := range object.LeavesOf(nil, value) {
		words = append(words, strings.FieldsFunc(leaf.Text, func(r rune) bool { return strings.ContainsRune(" \t\r\n=:,;/@?&\"'", r) })...)
	}
	return words
}

// lacksElements reports whether a render lacks an element that the deployed object has in a list at or around a field. A Secret may
// set that list, and a value for the field would replace it.
func lacksElements(field object.Path, rendered, deployed map[string]any) bool {
	for n := 1; n <= len(field); n++ {
		live, _ := object.Lookup(deployed, field[:n])
		known, _ := object.Lookup(rendered, field[:n])
		elements, _ := live.([]any)
		knownElements, _ := known.([]any)
		for _, element := range elements {
			isSame := func(other any) bool {
				if name := object.NameOf(element); name != "" {
					return name == object.NameOf(other)
				}
				return object.Contains(field[:n], element, other)
			}
			if !slices.ContainsFunc(knownElements, isSame) {
				return true
			}
		}
	}
	return false
}
