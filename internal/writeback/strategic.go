package writeback

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// strategic writes to a strategic merge patch.
type strategic struct {
	*editor
	*page
}

func deletes(element any) bool { return object.MapOf(element)["$patch"] == "delete" }

func (w strategic) says(p object.Path) (int, any) {
	depth, value := depthIn(w.fields, p)
	if deletes(value) {
		value = nil
	}
	return depth, value
}

func (w strategic) set(c object.Change) bool {
	if w.needsOperations(c) && !object.Has(w.fields, w.unmergedList(c.Path)) {
		return false
	}
	if w.needsTail(c) && !slices.ContainsFunc(listAt(w.fields, c.Path.List()), replacesList) {
		return false
	}
	edited := object.Copy(w.have)
	if _, err := object.Apply(edited, c); err != nil {
		return false
	}
	below, known := w.below()
	d := delta{id: w.object.Identity, guess: known && w.method < lastPatch, exact: w.method == exactPatch, isAnchor: w.isAnchor, isOwn: w.isOwn}
	fields := d.fields(spot{old: w.have, new: edited, own: w.fields, said: true, below: below}, nil)
	if d.refused {
		return false
	}
	w.fields = object.MapOf(object.Copy(fields))
	w.dropIfEmpty()
	return true
}

// place returns the place of the patch among the sources, or -1 if it is new.
func (w strategic) place() int {
	return slices.IndexFunc(w.sources, func(s *source) bool {
		other, isStrategic := s.writer.(strategic)
		return isStrategic && other.page == w.page
	})
}

// isOwn reports whether only live edits have made the patch set a field.
func (w strategic) isOwn(field object.Path) bool {
	i := w.place()
	return i < 0 || w.isOwnPin(w.sources[i], field)
}

// below returns what the document and the strategic patches under w say, the nearest first. It reports whether no JSON
// patch is among them.
func (w strategic) below() (all []any, known bool) {
	known = true
	for _, s := range w.sources[w.place()+1:] {
		switch other := s.writer.(type) {
		case document:
			all = append(all, map[string]any(other))
		case strategic:
			all = append(all, other.fields)
		case jsonPatch:
			known = false
		}
	}
	return all, known
}

func (w strategic) unset(p object.Path) bool {
	if len(w.wholeField(p)) < len(p) {
		return false
	}
	for at := p; len(at) > 0 && (len(at) == len(p) || w.saysNothing(at)); at = at[:len(at)-1] {
		_, _ = object.Apply(w.fields, object.Change{Path: at, Remove: true}) // the patch has that path
		if last := len(at) - 1; at[last].InList() && at[last-1].Key == "env" {
			w.dropReferredTo(at[:last])
		}
	}
	w.dropIfEmpty()
	return true
}

// dropReferredTo removes the variables that the patch has only named for a $(NAME) that is gone.
func (w strategic) dropReferredTo(env object.Path) {
	for _, variable := range slices.Backward(listAt(w.fields, env)) {
		if at := env.With(object.Step{Name: object.NameOf(variable)}); object.Has(w.fields, at) && w.saysNothing(at) {
			_, _ = object.Apply(w.fields, object.Change{Path: at, Remove: true}) // the patch has that path
		}
	}
}

// dropIfEmpty removes the patch in the end, if it says nothing then.
func (w strategic) dropIfEmpty() {
	w.finish = append(w.finish, func() {
		w.gone = w.gone || onlyKeys(w.fields, "apiVersion", "kind", "metadata") && onlyKeys(object.MapOf(w.fields["metadata"]), "name", "namespace")
	})
}

// saysNothing reports whether the patch has an empty value at p, or an element that neither sets a field nor keeps an order.
func (w strategic) saysNothing(p object.Path) bool {
	value, _ := object.Lookup(w.fields, p)
	if last := p[len(p)-1]; last.InList() {
		at := p[:len(p)-1]
		list, wanted := listAt(w.fields, at), listAt(w.next, at)
		precedes := func(later any) bool {
			return !deletes(later) && orderMatters(at, byName.find(wanted, last.Name), byName.find(wanted, object.NameOf(later)))
		}
		below, _ := w.below()
		inBase := slices.ContainsFunc(below, func(root any) bool { return object.Has(object.MapOf(root), p) })
		return onlyKeys(object.MapOf(value), "name") && inBase && !w.isAnchor(p) && !slices.ContainsFunc(list[last.Index(list)+1:], precedes)
	}
	return len(object.MapOf(value))+len(listOf(value)) == 0
}
