package run

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render/retag"
)

// jointDigests returns the digests for some fields of one object, with the values of all its edits. A field gets none unless the newest
// edit that overlaps it has some, because the earlier edits do not know its value.
func jointDigests(edits []ledger.Undeployed, fields []v1alpha1.UndoneField) (all []v1alpha1.FieldDigests) {
	if !slices.ContainsFunc(edits, func(edit ledger.Undeployed) bool { return len(edit.Digests) > 0 }) {
		return nil
	}
	for _, field := range fields {
		joint := v1alpha1.FieldDigests{Path: field.Path}
		for _, edit := range edits {
			if !shareField(edit.Fields, []v1alpha1.UndoneField{field}) {
				continue
			}
			own := digestsOf(edit, field)
			switch {
			case own == nil:
				joint.Values = nil
			case own.Key == joint.Key:
				joint.Values = append(joint.Values, own.Values...)
			default: // the first edit, or the first with a new key
				joint.Key, joint.Values = own.Key, slices.Clone(own.Values)
			}
		}
		if len(joint.Values) > 0 {
			slices.Sort(joint.Values)
			joint.Values = slices.Compact(joint.Values)
			all = append(all, joint)
		}
	}
	return all
}

// digestsOf returns the digests of an edit for exactly one field, or nil.
func digestsOf(edit ledger.Undeployed, field v1alpha1.UndoneField) *v1alpha1.FieldDigests {
	for _, digests := range edit.Digests {
		if slices.Equal(digests.Path, field.Path) {
			return &digests
		}
	}
	return nil
}

// yielded returns the fields of an edit that are not kept, because a third value wins, or their object becomes immutable. The injector
// decides that at the write. In another cluster, the render of the tip must tell. For the document of an edit in review, Git shows a third value.
func (p Plan) yielded(edit ledger.Undeployed) object.Paths {
	mayBeFrozen := isPending(edit) && edit.Kind == "ConfigMap"
	needsRender := edit.Document != nil || cannotBePushed(edit)
	mayHaveThirdValue := needsRender && len(edit.Digests) > 0
	if p.seen.Claimed == nil || !mayBeFrozen && !mayHaveThirdValue {
		return edit.Yielded
	}
	next, err := p.seen.nextSync(edit.ObjectReference)
	key := p.seen.Claimed.Key()
	switch {
	case err == nil && keep.Freezes(next.Live, next.Next):
		return object.PathsOf(edit.Fields)
	case err != nil, key == nil, !mayHaveThirdValue:
		return edit.Yielded
	}
	return slices.Concat(edit.Yielded, next.WithThirdValue(edit.Digests, key, edit.Changes))
}

// keepsImageBlindly reports whether an image of an edit in review, or of one of its companions, is kept against any value.
func (p Plan) keepsImageBlindly(edit ledger.Undeployed) bool {
	edit.Fields = edit.Pending.Fields
	canCompare := true
	if p.seen.Claimed != nil {
		_, err := p.seen.nextSync(edit.ObjectReference)
		canCompare = err == nil && p.seen.Claimed.Key() != nil
	}
	return slices.ContainsFunc(blindlyKept(edit, canCompare), retag.IsImage)
}

// blindlyKept returns the fields of an edit and of its companions that are kept against any value. Unless their values can be compared
// with digests, those are all.
func blindlyKept(edit ledger.Undeployed, canCompare bool) (fields object.Paths) {
	for _, kept := range append([]ledger.Undeployed{edit}, edit.Companions...) {
		for _, field := range kept.Fields {
			if !canCompare || digestsOf(kept, field) == nil {
				fields = append(fields, object.PathOf(field))
			}
		}
	}
	return fields
}
