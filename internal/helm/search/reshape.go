package search

import (
	"cmp"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// The rules in propose.go look for one value that gives one step. That fails if a value makes several fields, as a switch or the entry
// of a loop does, or if one text has several values. The search then tries to reshape the render: it takes the guess that brings the
// edited object closest to the edit, and plans new steps from there. Example: alice adds the port 9091 and a flag. metrics.enabled
// gives both, but with 9090. The new plan has the step from 9090 to 9091, for which the rules find metrics.port.

// shapeRules propose writes that may give only a part of a step, or more than the step. Each has points for its candidates.
var shapeRules = []struct {
	propose func(*reshaper)
	points  int
}{
	{(*reshaper).documents, 10},
	{(*reshaper).passedMaps, 4},
	{(*reshaper).joinedLists, 30},
	{(*reshaper).valuesInLines, 30},
	{(*reshaper).newEntries, 14},
	{(*reshaper).lostEntries, 4},
	{(*reshaper).switches, 0},
	{(*reshaper).optionalValues, 0},
	{(*reshaper).variablesInMaps, 0},
	{(*reshaper).firstLines, 0},
}

// Bounds of reshaping.
const (
	mostOfShapeRule = 3
	mostShapes      = 6          // candidates that get a render, if the step has that many left
	mostOfDetour    = mostOfStep // renders after the first obstacle, beside one for each step
	maxPieces       = 200        // gained or lost ones that the rules look at
)

// reshaper collects the candidates of one shape rule. Old and Value of its step are the whole field, before and after the edit.
type reshaper struct {
	*proposer

	rendered, wanted map[string]any // the edited object
	part             object.Path    // of that object, with the step

	before, after []piece // of the edited object
	gained, lost  []int   // indexes in after, and in before

	// The step's part of the object gains or loses more than the text of one piece.
	grows, shrinks bool
}

// shapes returns the writes that may bring a canonical object closer to the wanted one in the part that has a step.
func shapes(outline Outline, values map[string]any, s step, rendered, wanted map[string]any) []candidate {
	if textOf(s.Old) == "" {
		s.Path = s.field()
	}
	s.Old, _ = object.Lookup(rendered, s.Path)
	s.Value, _ = object.Lookup(wanted, s.Path)
	r := &reshaper{proposer: newProposer(outline, values, s), before: piecesOf(rendered), after: piecesOf(wanted)}
	r.gained, r.lost = surplus(r.after, r.before), surplus(r.before, r.after)
	r.gained, r.lost = r.gained[:min(len(r.gained), maxPieces)], r.lost[:min(len(r.lost), maxPieces)]

	r.rendered, r.wanted, r.part = rendered, wanted, partWith(s, rendered, wanted)
	old, new := piecesOf(valueAt(rendered, r.part)), piecesOf(valueAt(wanted, r.part))
	gains, losses := len(surplus(new, old)), len(surplus(old, new))
	if gains != 1 || losses != 1 {
		r.grows, r.shrinks = gains > 0, losses > 0
	}

	var all []candidate
	for _, rule := range shapeRules {
		r.found, r.copies = nil, 0
		rule.propose(r)
		for _, c := range best(mostOfShapeRule, r.found) {
			c.score += rule.points
			all = append(all, c)
		}
	}
	return best(mostOfRules, all)
}

// partWith returns the part of an object that has a step: the outermost field that comes or goes, or else the step's field or list.
func partWith(s step, rendered, wanted map[string]any) object.Path {
	part := upToPosition(s.Path.List())
	for n := 1; n < len(part); n++ {
		if object.Has(rendered, part[:n]) != object.Has(wanted, part[:n]) {
			return part[:n]
		}
	}
	return part
}

func valueAt(obj any, p object.Path) any {
	value, _ := object.Lookup(obj, p)
	return value
}

// progress says how good a reshaped render is. In each field, less is better, and an earlier field counts more.
type progress struct {
	farObjects int // far side effects outside the edited object, which no later step takes back
	harm       int // what it has wrong that was right before; a list element counts most
	distance   int // the size of the gap to the edit
	misplaced  int // the fields that differ from the edit, which shows an entry in the wrong place
}

func (p progress) isBetterThan(other progress) bool {
	return cmp.Or(p.farObjects-other.farObjects, p.harm-other.harm, p.distance-other.distance, p.misplaced-other.misplaced) < 0
}

// reshape returns values whose render is closer to the edit than that of from, and mends something that the obstacle has left. It
// returns nil if it finds none.
func (g *goal) reshape(from attempt, o *obstacle) (*attempt, error) {
	start, wanted := g.ordered(from.rendered[g.edited]), g.ordered(g.final)
	part := partWith(o.step, start, wanted)
	gapInPart := func(obj map[string]any) gap { return gapBetween(valueAt(obj, part), valueAt(wanted, part)) }
	atStart, left := gapBetween(start, wanted), gapInPart(g.ordered(o.reached.rendered[g.edited]))
	var closest *attempt
	var most progress
	room := min(mostShapes, mostOfStep-o.renders)
	for _, c := range shapes(g.release.Outline, from.values, o.step, start, wanted) {
		values := Apply(from.values, c.writes)
		if holds(o.useless, values) || g.refuseTemplates(values) != nil {
			continue
		}
		if room--; room < 0 {
			break
		}
		rendered, err := g.try(values)
		if err != nil {
			return nil, err
		}
		if rendered[g.edited] == nil || g.refuseRepeats(rendered) != nil {
			continue
		}
		got := g.ordered(rendered[g.edited])
		now := gapBetween(got, wanted)
		if now.size() >= atStart.size() || !gapInPart(got).mendsPartOf(left) {
			continue
		}
		made := progress{farObjects: g.farObjects(rendered), distance: now.size(), misplaced: len(differences(nil, got, wanted))}
		if atStart.mendsPartOf(now) {
			made.harm++
		}
		made.harm += 2 * spoiledElements(valueAt(start, part), valueAt(got, part), valueAt(wanted, part))
		if closest == nil || made.isBetterThan(most) {
			closest, most = &attempt{values: values, rendered: rendered, mayHaveIdle: c.mayBeIdle}, made
		}
		if object.Same(got, wanted, part) && made.farObjects <= g.farObjects(from.rendered) {
			break
		}
	}
	return closest, nil
}

// spoiledElements counts the elements of a list that were as the edit wants them, and are no longer.
func spoiledElements(start, got, wanted any) int {
	if len(listOf(start)) > maxElements || len(listOf(got)) > maxElements || len(listOf(wanted)) > maxElements {
		return 0
	}
	right := without(listOf(start), without(listOf(start), listOf(wanted)))
	return len(without(right, listOf(got)))
}

// ordered returns the canonical form of the edited object in some state, with its added elements in a fixed place.
func (g *goal) ordered(obj map[string]any) map[string]any {
	return object.MapOf(addedLast("", canonical(g.base), canonical(obj)))
}

// try renders a guess. It returns no objects if the chart rejects the values, or runs a new action with them.
func (g *goal) try(values map[string]any) (manifest, error) {
	rendered, err := render(g.release, values)
	if refusalWith(Rejected, err) != nil || refusalWith(AddsTemplate, err) != nil {
		return nil, nil
	}
	return rendered, err
}

// farObjects counts the far side effects of a render outside the edited object.
func (g *goal) farObjects(m manifest) (count int) {
	for _, effect := range g.sideEffects(m, len(g.steps)-1) {
		if effect.Reach == Far && (effect.Object != g.edited.id || effect.Hook) {
			count++
		}
	}
	return count
}
