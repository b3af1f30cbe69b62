package run

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

func isInReview(u ledger.Undeployed) bool { return u.State == v1alpha1.EditInReview }

// canKeep reports whether a run that keeps the pending fields of an edit in review leaves the edit live, and applies all pushes.
func (p Plan) canKeep(u ledger.Undeployed) bool {
	switch {
	case u.Pending.Action == "", u.Pending.Action == v1alpha1.EditDelete, u.UID == "" && len(u.Pending.Fields) > 0:
		return false
	case u.Document != nil:
		return len(u.Pending.Fields) == 0 || !p.hidesValues(u)
	}
	id := object.Referred(u.ObjectReference)
	unwritten, err := p.seen.Git.Pushed(p.unwritten(), id)
	if err != nil {
		return false
	}
	replaced := slices.ContainsFunc(unwritten, isWhole)
	switch {
	case u.Pending.Action == v1alpha1.EditCreate:
		document, err := p.atTip(id)
		return err == nil && document == nil && !replaced
	case replaced: // the merge of its creation leaves the object in place, and a generator's new hash does not
		document, _ := p.atTip(id)
		return object.IdentityOf(document).Name == id.Name
	case !hides(u.Pending.Fields, unwritten):
		return true
	}
	later, err := p.seen.Git.Pushed(p.after(u.Base), id)
	return err == nil && !hides(u.Pending.Fields, later)
}

// hidesValues is hides for the values of a Helm edit.
func (p Plan) hidesValues(u ledger.Undeployed) bool {
	var values []v1alpha1.UndoneField
	for _, c := range u.Pending.Values {
		values = append(values, v1alpha1.UndoneField{Path: c.Path.Steps()})
	}
	hiddenIn := func(commits Range) bool {
		pushed, err := p.seen.Git.Pushed(commits, object.Referred(u.InGit()))
		pushed = ledger.ValueChanges(pushed...)
		return err != nil || hides(values, pushed) || slices.ContainsFunc(pushed, func(c object.Change) bool { return keepsOldValue(u.Pending, c) })
	}
	return len(values) > 0 && hiddenIn(p.unwritten()) && hiddenIn(p.after(u.Base))
}

// keepsOldValue reports whether a kept field of a Helm edit has a neighbouring value that a push changes. An image with an edited tag
// has the old repository, for example. Without the live object, each neighbour counts.
func keepsOldValue(edit ledger.Pending, pushed object.Change) bool {
	if slices.ContainsFunc(edit.Values, pushed.Touches) || !hasNeighbour(edit.Values, pushed) {
		return false
	}
	if edit.Live == nil {
		return true
	}
	old, _ := pushed.Old.(string)
	return slices.ContainsFunc(edit.Fields, func(field v1alpha1.UndoneField) bool {
		live, _ := object.Lookup(edit.Live.Object, object.PathOf(field))
		text, _ := live.(string)
		rest := withoutValues(text, edit.Values)
		if old != "" && strings.Contains(rest, old) {
			return true
		}
		return rest != "" && field.Path[len(field.Path)-1].Key == "image" && changesImage(text, pushed)
	})
}

// withoutValues returns the part of a text that the edited values do not give. It searches from the end, where an image has its tag.
func withoutValues(text string, values []object.Change) string {
	for _, c := range values {
		value := fmt.Sprint(c.Value)
		if i := strings.LastIndex(text, value); i >= 0 {
			text = text[:i] + text[i+len(value):]
		}
	}
	return text
}

// imageParts are the usual keys of the values from which a chart builds an image.
var imageParts = []string{"registry", "repository", "repo", "image", "name", "tag", "digest", "sha"}

// changesImage reports whether a push sets a part of an image to a new text. It goes by the key, because Git does not have the old
// text of a chart's default.
func changesImage(image string, pushed object.Change) bool {
	if pushed.Value == nil || pushed.Value == "" || !slices.Contains(imageParts, pushed.Path[len(pushed.Path)-1].Key) {
		return false
	}
	return !strings.Contains(":"+image+":", fmt.Sprintf(":%v:", pushed.Value))
}

// hasNeighbour reports whether one of the values is in the same map as that of a change, below the top level.
func hasNeighbour(values []object.Change, c object.Change) bool {
	return len(c.Path) > 2 && slices.ContainsFunc(values, func(value object.Change) bool {
		return slices.Equal(c.Path[:len(c.Path)-1], value.Path[:len(value.Path)-1])
	})
}

func isWhole(c object.Change) bool { return len(c.Path) == 0 }

// hides reports whether a push changes a part of a kept field, such as another line of a text. That supersedes no edit.
func hides(fields []v1alpha1.UndoneField, pushed []object.Change) bool {
	return slices.ContainsFunc(pushed, func(c object.Change) bool {
		hasParts := c.HasParts() || len(object.MapOf(c.Value)) > 0
		return slices.ContainsFunc(fields, func(field v1alpha1.UndoneField) bool {
			inPart := hasParts || len(c.Path) > len(field.Path)
			return inPart && isWithin(v1alpha1.UndoneField{Path: c.Path.Steps()}, field)
		})
	})
}

// arrives reports whether the next run brings the values of a Helm edit from its request, and the upgrade gives its fields as they
// are. It may not after a push to the chart or to a neighbouring value, such as the repository of an edited tag.
func (p Plan) arrives(u ledger.Undeployed) bool {
	if !u.Proposed || u.TakenBack() || len(u.Values) == 0 || p.releaseOf(u) != pushed {
		return false
	}
	id := object.Referred(u.InGit())
	document, _ := p.atTip(id)
	if document == nil || slices.ContainsFunc(u.Values, func(c object.Change) bool { return !c.In(document) }) {
		return false
	}
	ofValues, errValues := p.seen.Git.Pushed(p.after(u.Base), id)
	ofRelease, errRelease := p.seen.Git.Pushed(p.after(u.Base), target.HelmRelease(*u.HelmRelease))
	own := ledger.ValueChanges(u.Values...)
	mayChangeFields := func(c object.Change) bool {
		if isWhole(c) || c.Path[0].Key != render.ValuesKey {
			return true
		}
		mayShareField := hasNeighbour(own, c) || slices.ContainsFunc(u.Changes, object.Change.HasParts)
		return mayShareField && !slices.ContainsFunc(own, c.Touches)
	}
	return errValues == nil && errRelease == nil && !slices.ContainsFunc(ledger.ValueChanges(slices.Concat(ofValues, ofRelease)...), mayChangeFields)
}

// stillAsked returns what an open request for an older commit relies on. That commit lacks the merge or the push that has ended an edit.
func (p Plan) stillAsked(request *v1alpha1.ApplyRequest) (edits []ledger.Undeployed) {
	if !p.isOpen(request) || request.Commit == p.seen.Commits.To || p.appliesByHand() {
		return nil
	}
	for _, o := range cmp.Or(p.seen.Status.Keep, &v1alpha1.Keep{}).Objects {
		if slices.Contains(request.Keep, o.ObjectReference) {
			edits = append(edits, ledger.Undeployed{UndeployedObject: v1alpha1.UndeployedObject{EditedObject: o}})
		}
	}
	return edits
}

// isPending reports whether an edit in review has a field of an object, or a part of it.
func (p Plan) isPending(uid string, field v1alpha1.UndoneField) bool {
	return slices.ContainsFunc(p.seen.Edits, func(u ledger.Undeployed) bool {
		return u.UID == uid && overlaps(u.Pending.Fields, object.PathOf(field))
	})
}
