package postbuild

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// editedPattern returns the pattern for a text in which the user has changed only what stands beside variables, or "".
func (k *carrier) editedPattern(l object.Leaf) string {
	if slices.ContainsFunc(k.before, l.Equal) {
		return ""
	}
	for _, f := range k.fillings {
		if !f.certain || !slices.Equal(f.Path, l.Path) || slices.ContainsFunc(k.after, f.Equal) {
			continue
		}
		if pattern, ok := k.editLines(f, l.Text); ok {
			k.carried[f.pattern] = true
			return pattern
		}
	}
	return ""
}

// editLines returns the pattern of f with the edit that has made text. Each variable must keep its line.
func (k *carrier) editLines(f filling, text string) (string, bool) {
	patterns, old, lines := strings.Split(f.pattern, "\n"), strings.Split(f.Text, "\n"), strings.Split(text, "\n")
	if !slices.EqualFunc(patterns, old, fits) {
		return "", false
	}
	spelled := make([]string, len(lines))
	for i, pattern := range patterns {
		if !object.Variable.MatchString(pattern) {
			continue
		}
		switch at := sameLine(old, i, lines); {
		case at >= 0:
			spelled[at] = pattern
		case len(lines) != len(old) || slices.Contains(old, lines[i]):
			return "", false
		default:
			if spelled[i] = editLiteral(pattern, old[i], lines[i]); spelled[i] == "" {
				return "", false
			}
		}
	}
	for i, line := range lines {
		if spelled[i] != "" {
			continue
		}
		if at := slices.Index(old, line); at >= 0 {
			spelled[i] = patterns[at]
			continue
		}
		escaped, err := Escape(k.substitution, line)
		if err != nil {
			return "", false
		}
		spelled[i] = fmt.Sprint(escaped)
	}
	return strings.Join(spelled, "\n"), true
}

// sameLine returns where old[i] is in lines, or -1. Equal lines are told apart by their order.
func sameLine(old []string, i int, lines []string) int {
	places := func(all []string) (at []int) {
		for n, line := range all {
			if line == old[i] {
				at = append(at, n)
			}
		}
		return at
	}
	if before, after := places(old), places(lines); len(before) == len(after) {
		return after[slices.Index(before, i)]
	}
	return -1
}

// editLiteral returns a pattern with the edit from old to edited, if that is before its first variable or behind its
// last; else "". The character next to the variable must stay and must not be typed again, or the user may have changed
// the variable's value.
func editLiteral(pattern, old, edited string) string {
	p := parsePattern(pattern)
	first, last := p.literals[0], p.literals[len(p.literals)-1]
	if strings.Contains(pattern, "$$") || strings.Count(edited, "$") != strings.Count(old, "$") || len(p.variables) == 0 {
		return ""
	}
	if last != "" {
		end, kept := strings.CutPrefix(edited, old[:len(old)-len(last)+1])
		if kept && strings.Count(end, last[:1]) < strings.Count(last, last[:1]) && !dollars.MatchString(last[:1]+end) {
			return pattern[:len(pattern)-len(last)+1] + end
		}
	}
	if n := len(first) - 1; n >= 0 {
		start, kept := strings.CutSuffix(edited, old[n:])
		if kept && strings.Count(start, first[n:]) < strings.Count(first, first[n:]) && !dollars.MatchString(start+first[n:]) {
			return start + pattern[n:]
		}
	}
	return ""
}
