package helmvalues

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// replacePart returns what a part of the text old has become in new, if all else has stayed. The part must not begin or
// end inside a number, or inside a word.
func replacePart(old, new, part string) (string, bool) {
	if part == "" {
		return "", false
	}
	for from := 0; ; from++ {
		i := strings.Index(old[from:], part)
		if i < 0 {
			return "", false
		}
		from += i
		rest, hasPrefix := strings.CutPrefix(new, old[:from])
		if !hasPrefix {
			return "", false
		}
		rest, hasSuffix := strings.CutSuffix(rest, old[from+len(part):])
		if hasSuffix && isBoundary(old, from) && isBoundary(old, from+len(part)) {
			return rest, true
		}
	}
}

func isBoundary(text string, i int) bool {
	if i == 0 || i == len(text) {
		return true
	}
	a, b := rune(text[i-1]), rune(text[i])
	return !(unicode.IsDigit(a) && unicode.IsDigit(b)) && !(unicode.IsLetter(a) && unicode.IsLetter(b))
}

// label finds the name before the value at the end of a text, as in "--level=in" or `"timeout": 3`.
var label = regexp.MustCompile(`([\w.-]+)"?(?:\s*[=:]\s*|\s+)[^\s=]*$`)

// labelOf returns the name of the setting in which two texts begin to differ, or "".
func labelOf(old, new string) string {
	same := old[:commonLength([]byte(old), []byte(new))]
	if match := label.FindStringSubmatch(same[strings.LastIndexByte(same, '\n')+1:]); match != nil {
		return match[1]
	}
	return ""
}

// hunk is the lines in which two texts differ.
type hunk struct{ before, old, new, after []string }

func hunkOf(old, new string) hunk {
	a, b := strings.Split(old, "\n"), strings.Split(new, "\n")
	start := commonLength(a, b)
	end := 0
	for end < min(len(a), len(b))-start && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	return hunk{before: a[:start], old: a[start : len(a)-end], new: b[start : len(b)-end], after: a[len(a)-end:]}
}

// texts changes a value that is a text of several lines or a template, and has the changed lines or the changed word.
// It also adds new lines to an empty text.
func (p *proposer) texts() {
	old, new := textOf(p.Old), textOf(p.Value)
	if old == "" || p.Remove {
		return
	}
	h := hunkOf(old, new)
	names := append(p.names(), wordsOf("config"))
	for _, n := range p.nodes {
		text, isText := n.value.(string)
		switch {
		case !isText:
		case text == "" && len(h.old) == 0 && (n.likeness(names[0]) > 0 || n.likeness(wordsOf("config")) > 0):
			p.set(p.bestScore(n, names)+2*forOtherForm, n.path, strings.Join(h.new, "\n"))
		case strings.Contains(text, "\n") || strings.Contains(text, "{{"):
			for _, changed := range slices.Concat(h.applyTo(text), replaceWord(old, new, text)) {
				p.set(p.bestScore(n, names), n.path, changed)
			}
		}
	}
}

// applyTo returns the text with the hunk, for each place that has its old lines. The text may be indented differently.
func (h hunk) applyTo(text string) []string {
	old, new := h.old, h.new
	if len(old) == 0 && len(h.before) > 0 { // added lines follow the line before them
		old = h.before[len(h.before)-1:]
		new = slices.Concat(old, new)
	} else if len(old) == 0 {
		old = h.after[:1]
		new = slices.Concat(new, old)
	}
	var results []string
	lines := strings.Split(text, "\n")
	for i := 0; i+len(old) <= len(lines) && len(results) < 4; i++ {
		if !slices.EqualFunc(lines[i:i+len(old)], old, func(a, b string) bool { return strings.TrimSpace(a) == strings.TrimSpace(b) }) {
			continue
		}
		var indented []string
		for _, line := range new {
			indented = append(indented, indentOf(lines[i])+strings.TrimPrefix(line, indentOf(old[0])))
		}
		results = append(results, strings.Join(slices.Concat(lines[:i], indented, lines[i+len(old):]), "\n"))
	}
	return results
}

func indentOf(line string) string { return line[:len(line)-len(strings.TrimLeft(line, " \t"))] }

// replaceWord returns a template with the word that differs between old and new, if it has that word once.
func replaceWord(old, new, template string) []string {
	start := commonLength([]byte(old), []byte(new))
	for !isBoundary(old, start) || start == len(old) && start > 0 {
		start--
	}
	for end := start + 1; end <= len(old); end++ {
		if isBoundary(old, end) && strings.HasSuffix(new[start:], old[end:]) {
			if strings.Count(template, old[start:end]) != 1 {
				return nil
			}
			return []string{strings.Replace(template, old[start:end], strings.TrimSuffix(new[start:], old[end:]), 1)}
		}
	}
	return nil
}

// setting matches a line such as "timeout = 30", and section one such as "[server]".
var (
	setting = regexp.MustCompile(`^\s*([\w.-]+)\s*[=: ]\s*(.*)$`)
	section = regexp.MustCompile(`^\[(.+)\]$`)
)

// settingIn returns the one setting that a configuration file gains or changes. The file is YAML, JSON, or lines of
// names and values.
func settingIn(old, new string) (object.Path, any, bool) {
	if !strings.Contains(new, "\n") {
		return nil, nil, false
	}
	var oldFile, newFile map[string]any
	if yaml.Unmarshal([]byte(old), &oldFile) == nil && yaml.Unmarshal([]byte(new), &newFile) == nil {
		changes := differences(nil, oldFile, newFile)
		if len(changes) != 1 || changes[0].Remove || len(changes[0].Path) == 0 {
			return nil, nil, false
		}
		return changes[0].Path, changes[0].Value, true
	}
	h := hunkOf(old, new)
	match := setting.FindStringSubmatch(strings.Join(h.new, "\n"))
	if match == nil {
		return nil, nil, false
	}
	for _, line := range slices.Backward(h.before) {
		if name := section.FindStringSubmatch(line); name != nil {
			return keys(name[1], match[1]), match[2], true
		}
	}
	return keys(match[1]), match[2], true
}
