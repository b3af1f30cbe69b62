package postbuild

import (
	"cmp"
	"regexp"
	"strings"
)

// placeholder finds an escaped dollar, or variables in a row. The default of a variable may have another one.
var placeholder = regexp.MustCompile(`\$\$|(?:\$\{(?:[^{}]|\{[^{}]*\})*\})+`)

// parsedPattern is a text with variables. Each variable stands between two literals.
type parsedPattern struct{ literals, variables []string }

func parsePattern(text string) parsedPattern {
	var p parsedPattern
	unescape := func(literal string) string { return strings.ReplaceAll(literal, "$$", "$") }
	from := 0
	for _, at := range placeholder.FindAllStringIndex(text, -1) {
		if found := text[at[0]:at[1]]; found != "$$" {
			p.literals, p.variables, from = append(p.literals, unescape(text[from:at[0]])), append(p.variables, found), at[1]
		}
	}
	p.literals = append(p.literals, unescape(text[from:]))
	return p
}

// match reports whether Flux can make text from the pattern, and returns the values of the variables. A variable gets
// several values if there is a choice, as in ${USER}:${PASSWORD} with a colon in one of the two.
func (p parsedPattern) match(text string) ([]Substitute, bool) {
	n := len(p.variables)
	if n == 0 {
		return nil, text == p.literals[0]
	}
	text, begins := strings.CutPrefix(text, p.literals[0])
	text, ends := strings.CutSuffix(text, p.literals[n])
	if !begins || !ends {
		return nil, false
	}
	// Each variable has an earliest and a latest place in text.
	type span struct{ from, to int }
	early, late := make([]span, n), make([]span, n)
	early[n-1].to, late[n-1].to = len(text), len(text)
	for i := 1; i < n; i++ {
		at := strings.Index(text[early[i-1].from:], p.literals[i])
		if at < 0 {
			return nil, false
		}
		early[i-1].to = early[i-1].from + at
		early[i].from = early[i-1].to + len(p.literals[i])
	}
	for i := n - 1; i > 0; i-- {
		late[i-1].to = strings.LastIndex(text[:late[i].to], p.literals[i])
		late[i].from = late[i-1].to + len(p.literals[i])
	}
	var values []Substitute
	for i, variable := range p.variables {
		for _, s := range []span{early[i], late[i], {early[i].from, late[i].to}} {
			values = append(values, Substitute{Variable: variable, Value: text[s.from:s.to]})
		}
	}
	return values, true
}

// fits reports whether Flux can make text from pattern.
func fits(pattern, text string) bool {
	_, ok := parsePattern(pattern).match(text)
	return ok
}

// MayBecome reports whether Flux can make a name from a text, which may have variables.
func MayBecome(text, name string) bool {
	return text == name || strings.Contains(text, "${") && fits(text, name)
}

var simpleVariable = regexp.MustCompile(`\$\{(\w+)(:?[-=][^{}]*)?\}`)

// FillName returns a name with the values of those variables that are known.
func FillName(name string, known map[string]string) string {
	if !strings.Contains(name, "${") {
		return name
	}
	return simpleVariable.ReplaceAllStringFunc(name, func(variable string) string {
		return cmp.Or(known[simpleVariable.FindStringSubmatch(variable)[1]], variable)
	})
}
