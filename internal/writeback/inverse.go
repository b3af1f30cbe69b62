package writeback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// fixedHash stands for the hash of each generated name, so that two commits can be compared. It has the form of a hash.
const fixedHash = "-2222222222"

// output is all that an applier makes of a commit, by outputKey.
type output map[object.Identity]outputObject

// outputObject is one rendered object. The zero value is an object that the commit does not have.
type outputObject struct {
	*render.Object
	content map[string]any
}

// outputKey identifies an object in all commits.
func outputKey(o *render.Object) object.Identity {
	id := o.Unversioned()
	if o.Generated {
		id.Name, _ = render.Stem(id.Name)
	}
	return id
}

// outputOf renders all objects of a snapshot. The content of an object with a problem only says that.
func outputOf(s *render.Snapshot) (output, error) {
	if err := s.Prepare(s.Objects...); err != nil {
		return nil, err
	}
	generated := map[string]bool{}
	for _, o := range s.Objects {
		if stem, hashed := render.Stem(o.Name); hashed && o.Generated {
			generated[stem] = true
		}
	}
	withFixedHash := func(l object.Leaf, value any) any {
		if stem, hashed := render.Stem(l.Text); hashed && generated[stem] {
			return stem + fixedHash
		}
		return value
	}
	out := output{}
	for _, o := range slices.Concat(s.Objects, s.ValuesFiles) {
		content, err := s.Content(o)
		if err != nil {
			content = map[string]any{"unreadable": true}
		}
		out[outputKey(o)] = outputObject{o, object.MapOf(object.MapLeaves(nil, content, withFixedHash))}
	}
	return out, s.Err()
}

// same reports whether two commits have the same object, or both lack it.
func (o outputObject) same(other outputObject) bool {
	return (o.Object == nil) == (other.Object == nil) && len(differences(o.content, other.content)) == 0
}

// differing returns the keys of the objects that differ, in a fixed order.
func (a output) differing(b output) []object.Identity {
	all := maps.Clone(a)
	maps.Copy(all, b)
	keys := slices.SortedFunc(maps.Keys(all), func(x, y object.Identity) int { return strings.Compare(x.String(), y.String()) })
	return slices.DeleteFunc(keys, func(key object.Identity) bool { return a[key].same(b[key]) })
}

// inverse takes back what a commit did to one object.
type inverse struct {
	key     object.Identity
	live    object.Identity
	action  v1alpha1.EditAction // "": the tip has the old state already
	changes []object.Change     // of an update
	want    outputObject
	blocked string // which later change is in the way; "": none
	ofHelm  bool   // its texts are Helm values
	exact   bool   // a merge of lines would give other values than want has
	partial bool   // other changes of the commit stay, perhaps in a map that the old text lacks
	follows bool   // no user has edited the object, so no record of an edit asks a run to write it
}

// invert returns the inverse of the change from before to after. now is the object at the tip.
func (rev Reversal) invert(before, after, now outputObject) inverse {
	named := cmp.Or(now.Object, before.Object, after.Object)
	inv := inverse{key: outputKey(named), live: named.Identity, want: before}
	inv.ofHelm = slices.ContainsFunc(rev.Values, func(e v1alpha1.HelmEdit) bool { return render.SameObject(e.Document, named.Reference()) })
	switch {
	case before.Object == nil && now.Object == nil, after.Object == nil && now.same(before):
	case before.Object == nil:
		inv.action = v1alpha1.EditDelete
		if !now.same(after) {
			inv.blocked = "has changed " + named.Identity.String()
		}
	case after.Object == nil:
		inv.action = v1alpha1.EditCreate
		if now.Object != nil {
			inv.blocked = fmt.Sprintf("has created %s again", named.Identity)
		}
	case now.Object == nil:
		inv.action, inv.blocked = v1alpha1.EditUpdate, "has deleted "+named.Identity.String()
	default:
		inv.want = outputObject{now.Object, object.MapOf(object.Copy(now.content))}
		for _, c := range differences(after.content, before.content) {
			inv.add(c, after.content, now.content)
		}
	}
	return inv
}

// add adds the inverse of one changed field. A later change of another member of a collection, or of another line of a text, stays.
func (inv *inverse) add(c object.Change, after, now map[string]any) {
	members := slices.DeleteFunc(object.Members(c), func(member object.Change) bool {
		return !object.Same(after, now, member.Path) && hasChange(now, member)
	})
	if len(members) == 0 {
		return
	}
	inv.action, inv.changes = v1alpha1.EditUpdate, append(inv.changes, members...)
	if object.Same(after, now, c.Path) {
		members = []object.Change{c}
	}
	for _, member := range members {
		fits := object.Same(after, now, member.Path)
		if !fits && !member.Remove {
			later, _ := object.Lookup(now, member.Path)
			member.Value, fits = inv.merge(member, later)
		}
		if _, err := object.Apply(inv.want.content, member); err != nil || !fits {
			inv.blocked = cmp.Or(inv.blocked, fmt.Sprintf("has changed %s of %s", member.Path, inv.live))
		}
	}
}

// merge makes a change of a text with several lines in a later version of it. It reports false for other values.
func (inv *inverse) merge(c object.Change, later any) (any, bool) {
	if text, _ := c.Old.(string); !strings.Contains(text, "\n") {
		return c.Value, false
	}
	byLines, clean := object.Merge(c, later)
	if !inv.ofHelm {
		return byLines, clean
	}
	byValues, fits := mergeValues(c, later)
	linesAgree := clean && object.SameValue(valuesIn(byLines), valuesIn(byValues))
	if !fits || linesAgree { // that merge also brings removed comments back
		return byLines, clean
	}
	inv.exact = true
	return byValues, true
}

// report returns the inverse as a status names it.
func (inv inverse) report() v1alpha1.UndoneObject {
	undone := v1alpha1.UndoneObject{Object: inv.live.Reference(), Action: inv.action}
	for _, c := range inv.changes {
		undone.Fields = append(undone.Fields, c.Undoes()...)
	}
	return undone
}

// wantedOf returns what a reverted folder must give, if it gives got so far. If the edit has hidden a line of a base, a later push to
// that line decides again. So a reverted field needs only another value than it has now, and a restored object needs only to exist.
func (inv inverse) wantedOf(got, now outputObject) outputObject {
	switch {
	case (got.Object != nil) != (inv.want.Object != nil), inv.exact:
		return inv.want
	case inv.action != v1alpha1.EditUpdate || got.Object == nil:
		return got
	}
	all := differences(inv.want.content, got.content)
	decided := slices.DeleteFunc(slices.Clone(all), func(c object.Change) bool {
		return !inv.reverts(c) || object.Same(got.content, now.content, c.Path)
	})
	if len(decided) == len(all) {
		return got
	}
	want := outputObject{inv.want.Object, object.MapOf(object.Copy(inv.want.content))}
	for _, c := range decided {
		_, _ = object.Apply(want.content, c) // it is a difference of that content
	}
	return want
}

// reverts reports whether a difference is about a reverted field, and about none that stays.
func (inv inverse) reverts(c object.Change) bool {
	return slices.ContainsFunc(inv.changes, func(reverted object.Change) bool {
		isWider := len(c.Path) < len(reverted.Path)
		hasSeveralValues := isWider || inv.live.Kind == "ConfigMap" // that has them in one text
		mayHaveStaying := inv.partial && hasSeveralValues
		return c.Touches(reverted) && !mayHaveStaying
	})
}
