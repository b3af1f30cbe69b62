package writeback

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// needsTail reports whether a change adds an element that a strategic patch cannot add without harm to the base. A JSON patch
// adds it at the end of its list. These are:
//   - a variable with a $(NAME) of the base, because a strategic patch would have to name that variable and move it;
//   - a second protocol of a port, which kustomize takes for the first.
func (e *editor) needsTail(c object.Change) bool {
	at := c.Path.List()
	old, new, keys := listAt(e.have, at), listAt(e.next, at), mergeKeysAt(e.object.Identity, at)
	if e.method >= lastPatch || keys == nil || len(new) != len(old)+1 {
		return false
	}
	i := slices.IndexFunc(new, func(element any) bool { return keys.index(old, keys.of(element)) < 0 })
	if i < 0 || !object.SameValue(old, slices.Concat(new[:i], new[i+1:])) || !e.inFiles(at) {
		return false
	}
	if len(keys) > 1 {
		return keys.hasTwin(old, new[i])
	}
	var own []any
	if last := e.lastOwnStrategic(); last >= 0 {
		own = listAt(e.sources[last].writer.(strategic).fields, at)
	}
	isBound := func(other any) bool { return orderMatters(at, other, new[i]) }
	isBoundToBase := func(other any) bool { return isBound(other) && keys.index(own, keys.of(other)) < 0 }
	return at[len(at)-1].Key == "env" && slices.ContainsFunc(new[:i], isBoundToBase) && !slices.ContainsFunc(new[i+1:], isBound)
}

// hasTwin reports whether a list has an element with the same first key as a new one, such as 53/TCP for 53/UDP.
func (k mergeKeys) hasTwin(list []any, element any) bool {
	return k.index(list, k.of(element)) < 0 && k[:1].index(list, k[:1].of(element)) >= 0
}

// splitTwins gives a new last port a change of its own, if it is the second protocol of another one. The same request often
// gives the first port a name.
func (e *editor) splitTwins(changes []object.Change) (split []object.Change) {
	for _, c := range changes {
		keys, old, new := mergeKeysAt(e.object.Identity, c.Path), listOf(c.Old), listOf(c.Value)
		last := len(new) - 1
		if len(keys) > 1 && last > 0 && keys.hasTwin(old, new[last]) && !object.SameValue(old, new[:last]) {
			first := c
			first.Value, c.Old = object.Copy(new[:last]), object.Copy(new[:last])
			split = append(split, first)
		}
		split = append(split, c)
	}
	return split
}

// lastOwnStrategic returns the place among the sources of the last strategic patch that is for this object alone, or -1.
func (e *editor) lastOwnStrategic() int {
	return slices.IndexFunc(e.sources, func(s *source) bool {
		_, isStrategic := s.writer.(strategic)
		return isStrategic && s.writable && !s.shared
	})
}

// writeTail writes a change for which needsTail holds.
func (e *editor) writeTail(c object.Change) error {
	at := c.Path.List()
	old, keys := listAt(e.have, at), mergeKeysAt(e.object.Identity, at)
	added := slices.DeleteFunc(slices.Clone(listAt(e.next, at)), func(element any) bool { return keys.index(old, keys.of(element)) >= 0 })
	return e.writeOperations(at, object.Change{Path: at, Old: old, Value: slices.Concat(old, added)})
}

// anchor names a container in a strategic patch. kustomize then moves it to the front, so that its index in a later JSON
// patch stays right when the base gains containers.
func (e *editor) anchor(container object.Path) error {
	at, name := container[:len(container)-1], container[len(container)-1].Name
	p, last := &page{fields: e.header()}, e.lastOwnStrategic()
	if last >= 0 && e.affinity(e.sources[last], container) == offTopic {
		last = -1
	}
	if last >= 0 {
		p = e.sources[last].writer.(strategic).page
	}
	named, all := slices.Clone(listAt(p.fields, at)), listAt(e.have, at)
	if byName.index(named, name) < 0 {
		named = append(named, map[string]any{"name": name})
		named = (&delta{}).ordered(spot{at: at, old: all, new: all}, byName, named)
		if _, err := object.Apply(p.fields, object.Change{Path: at, Value: named}); err != nil {
			return inField(at, NoPlace.In("", "a strategic patch cannot set %s", at))
		}
	}
	for _, list := range [][]any{all, listAt(e.next, at)} {
		copy(list, object.Arranged(list, func(i int) int {
			if place := byName.index(named, object.NameOf(list[i])); place >= 0 {
				return place
			}
			return len(named)
		}))
	}
	if last >= 0 {
		return nil
	}
	return e.newPatch(p)
}

// isAnchor reports whether a JSON patch has the index of the element at p, or of one behind it.
func (e *editor) isAnchor(p object.Path) bool {
	at := p[:len(p)-1]
	list := listAt(e.have, at)
	for i := p[len(p)-1].Index(list); i >= 0 && i < len(list); i++ {
		for _, s := range e.sources {
			patch, isJSON := s.writer.(jsonPatch)
			if isJSON && s.writable && slices.ContainsFunc(patch.operations, patch.below(at.With(object.Step{Position: i + 1}))) {
				return true
			}
		}
	}
	return false
}

// dropAnchors removes the containers that a strategic patch has only named for a JSON patch, after an element at p has left that.
func (e *editor) dropAnchors(p object.Path) {
	depth, last := slices.IndexFunc(p, object.Step.InList), e.lastOwnStrategic()
	if depth < 0 || depth == len(p)-1 || last < 0 {
		return
	}
	patch := e.sources[last].writer.(strategic)
	for _, container := range slices.Backward(slices.Clone(listAt(patch.fields, p[:depth]))) {
		if at := p[:depth].With(object.Step{Name: object.NameOf(container)}); object.Has(patch.fields, at) && patch.saysNothing(at) {
			patch.unset(at)
		}
	}
}
