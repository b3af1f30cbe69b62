package manifest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// carrier puts the variables of one document back into an edit of its live object.
type carrier struct {
	substitution  v1alpha1.Substitution
	inline        []string
	before, after []leaf          // of the live object
	fillings      []filling       // in before
	left          []leaf          // those of before that the edit removes or replaces, and that no new leaf has taken yet
	carried       map[string]bool // the patterns that the edit writes
}

// withVariables returns the changes of in as doc must say them: a value that was renamed or moved takes its variable
// along, and other texts are escaped. An error refuses the whole edit, because one half of a move may be a secret.
func (p *plan) withVariables(s v1alpha1.Substitution, doc map[string]any, in Intent) ([]Change, error) {
	k := carrier{substitution: s, inline: p.inline, carried: map[string]bool{}}
	if t := templateOf(doc); len(t) > 0 && (s != "" || p.unknownApplier) {
		k.observe(t, in)
		p.secrets = append(p.secrets, WithoutInline(substitutesOf(k.fillings...), p.inline)...)
	}
	changes := slices.Clone(in.Changes)
	for i, c := range changes {
		var err error
		changes[i].Old, _ = k.spell(c.Path, c.Old, k.patternAt)
		if changes[i].Value, err = k.spell(c.Path, c.Value, k.carry); err != nil {
			return nil, fmt.Errorf("%s: %w", c.Path, err)
		}
	}
	for _, c := range changes {
		for _, write := range expand(doc, c) {
			if err := cmp.Or(k.checkReplaced(doc, write), checkSecrets(p.secrets, write.Path, write.Value, doc)); err != nil {
				return nil, err
			}
		}
	}
	return changes, nil
}

// observe finds out what the variables stood for before the edit.
func (k *carrier) observe(t template, in Intent) {
	k.after = slices.DeleteFunc(leavesOf(nil, in.Whole), func(l leaf) bool {
		return slices.ContainsFunc(in.Changes, Change{Path: l.path}.Touches)
	})
	k.before = slices.Clone(k.after)
	for _, c := range in.Changes {
		old, new := leavesOf(c.Path, c.Old), leavesOf(c.Path, c.Value)
		k.before, k.after = append(k.before, old...), append(k.after, new...)
		k.left = append(k.left, slices.DeleteFunc(old, func(l leaf) bool { return slices.ContainsFunc(new, l.equal) })...)
	}
	if k.fillings = t.fillings(k.before); len(k.fillings) > 0 {
		k.substitution = cmp.Or(k.substitution, v1alpha1.SubstitutionMaybe) // without a trigger, only this shows it
	}
}

// spell returns the value at p with the patterns that patternOf returns, and with all other texts escaped.
func (k *carrier) spell(p Path, value any, patternOf func(leaf) string) (spelled any, err error) {
	spelled = mapLeaves(p, value, func(l leaf, value any) any {
		if pattern := patternOf(l); pattern != "" {
			return pattern
		}
		escaped, failed := escape(k.substitution, value)
		if failed != nil {
			err = failed
			return value
		}
		return escaped
	})
	return spelled, err
}

// patternAt returns the pattern from which Flux made a leaf of before, or "".
func (k *carrier) patternAt(l leaf) string {
	for _, f := range k.fillings {
		if f.certain && f.equal(l) {
			return f.pattern
		}
	}
	return ""
}

// carry returns the pattern for a leaf of the edit, or "".
func (k *carrier) carry(l leaf) string {
	pattern := k.patternAt(k.origin(l))
	k.carried[pattern] = true
	return pattern
}

// origin returns the leaf of before that l was moved from, or l itself. A secret also has an origin if it was copied.
func (k *carrier) origin(l leaf) leaf {
	if slices.ContainsFunc(k.before, l.equal) {
		return l
	}
	best := -1
	for i, from := range k.left {
		replaced := func(a leaf) bool { return slices.Equal(a.path, from.path) }
		if from.text != l.text || len(l.text) < minSecret && slices.ContainsFunc(k.after, replaced) {
			continue // two settings can exchange short values by chance
		}
		if best < 0 || commonEnd(from.path, l.path) > commonEnd(k.left[best].path, l.path) {
			best = i
		}
	}
	if best >= 0 {
		from := k.left[best]
		k.left = slices.Delete(k.left, best, best+1)
		return from
	}
	for _, f := range k.fillings {
		if f.text == l.text && len(WithoutInline(substitutesOf(f), k.inline)) > 0 {
			return f.leaf
		}
	}
	return l
}

// commonEnd returns how many steps at the end of two paths are the same.
func commonEnd(a, b Path) int {
	n := 0
	for n < min(len(a), len(b)) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}

// checkReplaced returns an error if write replaces a variable of doc that the edit keeps nowhere. It may remove a field
// whose value is known.
func (k *carrier) checkReplaced(doc map[string]any, write Change) error {
	if k.substitution == "" {
		return nil
	}
	now, _ := lookup(doc, write.Path)
	for _, l := range leavesOf(write.Path, now) {
		known := slices.ContainsFunc(k.fillings, func(f filling) bool { return f.certain && l.equal(leaf{f.path, f.pattern}) })
		if variable.MatchString(l.text) && !(known && (write.Remove || k.carried[l.text])) {
			return fmt.Errorf("%s has a variable (${…}) that Flux replaces; edit it in Git", l.path)
		}
	}
	return nil
}
