package helmvalues

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// helmMarks are the labels and annotations that Helm sets on each object, after the render.
var helmMarks = []string{"app.kubernetes.io/managed-by", "meta.helm.sh/release-name", "meta.helm.sh/release-namespace"}

// placeholder matches what a stable render has for a random text or for the time: xxx, zeros, and the start of 1970.
var placeholder = regexp.MustCompile(`^((?i:x{3,})$|0[0-]*$|1970)`)

// firstDifference returns a field in which a rendered object is not the live one before an edit, or nil.
//
// Such a field shows that the release has values which the search does not know. A write could then replace a list from
// a Secret, or copy its elements to Git.
func firstDifference(rendered map[string]any, edit Edit, changes []object.Change) object.Path {
	bare, before, after := canonical(rendered), canonical(edit.Before), canonical(edit.After)
	owned, applied := fieldsOf(edit.Before, edit.Manager)
	for _, d := range differences(nil, bare, before) {
		isList := listOf(d.Old) != nil || listOf(d.Value) != nil || d.Path[len(d.Path)-1].InList()
		switch {
		case object.Same(bare, after, d.Path), isIncidental(d):
		case isCarriedAlong(d, changes):
			return d.Path
		case owned != nil && !owns(owned, edit.Before, d.Path):
		case d.Old == nil && !isList && !applied: // it may be a default, which only a server-side apply does not own
		default:
			return d.Path
		}
	}
	return nil
}

// isIncidental reports whether a difference from a rendered to a live object says nothing about the values.
func isIncidental(d object.Change) bool {
	if d.Remove && slices.Contains([]string{"", "0", "false"}, textOf(d.Old)) && listOf(d.Old) == nil && len(object.MapOf(d.Old)) == 0 {
		return true // the API server drops most empty values
	}
	if d.Path[0].Key == "metadata" && (lastKey(d.Path) == "namespace" || slices.Contains(helmMarks, lastKey(d.Path))) {
		return true
	}
	return inMetadata(d.Path, "annotations") && (isHash(d.Old) && isHash(d.Value) || placeholder.MatchString(textOf(d.Old)))
}

// isCarriedAlong reports whether a difference is in a list or a text of which the edit changes only a part.
func isCarriedAlong(d object.Change, changes []object.Change) bool {
	return slices.ContainsFunc(changes, func(c object.Change) bool {
		return !c.Remove && c.Touches(d) && (listOf(c.Old) != nil || strings.Contains(textOf(c.Old), "\n"))
	})
}

// fieldsOf returns the sets of fields that a manager owns in a live object, and whether it uses server-side apply.
func fieldsOf(live map[string]any, manager string) (sets []map[string]any, applied bool) {
	for _, entry := range object.MapsOf(object.MapOf(live["metadata"])["managedFields"]) {
		if entry["manager"] == manager {
			sets = append(sets, object.MapOf(entry["fieldsV1"]))
			applied = entry["operation"] == "Apply" && (applied || len(sets) == 1)
		}
	}
	return sets, applied
}

// owns reports whether one of the sets has the field at p of a live value, or an atomic value around it.
func owns(sets []map[string]any, live any, p object.Path) bool {
	if len(p) == 0 {
		return len(sets) > 0
	}
	value, present := object.Lookup(live, p[:1])
	var below []map[string]any
	for _, set := range sets {
		if len(set) == 0 {
			return true
		}
		for member, fields := range set {
			if member == "f:"+p[0].Key || p[0].InList() && present && selects(member, value) {
				below = append(below, object.MapOf(fields))
			}
		}
	}
	return owns(below, value, p[1:])
}

// selects reports whether a member of a set of fields, such as k:{"name":"web"}, stands for a list element.
func selects(member string, element any) bool {
	_, text, _ := strings.Cut(member, ":")
	var key any
	return json.Unmarshal([]byte(text), &key) == nil && object.Contains(nil, element, key)
}
