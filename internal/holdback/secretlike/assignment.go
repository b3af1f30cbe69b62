package secretlike

import "strings"

// assignment is a key before = or a colon, with what surrounds it.
type assignment struct {
	key        string
	keyStart   int
	valueStart int
	before     byte // the byte before the key
	isColon    bool
	isQuoted   bool // the key
	isTight    bool // no space follows the separator
	isPadded   bool // a space or a quote precedes the separator
}

// assignmentAt returns the assignment whose key is between start and end.
func assignmentAt(text string, start, end, separator int) assignment {
	afterSeparator := separator + 1
	if rest := text[separator:]; strings.HasPrefix(rest, "=>") || strings.HasPrefix(rest, ":=") {
		afterSeparator++
	}
	valueStart := blank.skip(text, afterSeparator)
	return assignment{
		key:        text[start:end],
		keyStart:   start,
		valueStart: valueStart,
		before:     byteAt(text, start-1),
		isColon:    text[separator] == ':',
		isQuoted:   skipQuote(text, end) > end,
		isTight:    valueStart == afterSeparator,
		isPadded:   separator > end,
	}
}

// assigned reads the value after "key=" or "key:".
func (r *reader) assigned(a assignment) (span, bool) {
	text := r.text
	if a.isColon && a.isTight && !a.isQuoted && (!r.isFirst && !quote[a.before] || suspicionOf(a.key) == harmless) {
		return span{}, false // user:password, image:tag or ${PASSWORD:-default}
	}
	level := r.useKey(a.key, a.valueStart)
	tagEnd := a.valueStart + len(r.pairName) + len(`""`)
	switch {
	case r.pairName != "" && quote.hasAt(text, a.valueStart) && byteAt(text, tagEnd) == '>':
		return r.enclosed("value", tagEnd+1) // <entry key="password">
	case (a.before == '?' || a.before == '&') && !a.isColon && a.isTight:
		return r.parameter(a.key, a.valueStart, level)
	case level == harmless || strings.HasPrefix(text[a.valueStart:], "= "):
		return span{}, false
	}
	shape, highest := r.syntaxOf(a)
	v := r.valueAt(a.valueStart, shape)
	if level == evenWord && a.isPadded && !a.isColon && !v.isQuoted && identifier.hasAll(text[v.start:v.end]) {
		highest = unlessName // code may assign another variable to a token
	}
	return r.judge(v, min(level, highest))
}

// syntaxOf guesses the language of an assignment. It returns where a value ends there, and the highest level that a key
// can have. In a sentence or in code, a plain word is no password.
func (r *reader) syntaxOf(a assignment) (shape, suspicion) {
	text := r.text
	hasQuotedValue := skipQuote(text, a.valueStart) > a.valueStart
	previous := byteAt(text, blank.skipBack(text, a.keyStart)-1)
	beginsText := quote[a.before] && !a.isQuoted
	switch {
	case a.isColon && beginsText && (strings.Contains(a.key, "-") || a.key == "Authorization"):
		return header, evenNumber // curl -H "X-Api-Key: x"
	case a.isColon && beginsText && (a.isTight || byteAt(text, a.keyStart-2) == ' ' || byteAt(text, a.keyStart-2) == '('):
		return header, unlessName // echo "token: not found"
	case a.isColon && beginsText:
		return header, evenNumber // the first line of a file in JSON
	case a.isColon && a.isTight && !a.isQuoted:
		return argument, unlessName // token:read
	case r.isFirst && (a.isColon || a.isPadded):
		return restOfLine, evenNumber // YAML or ini
	case r.isFirst && small.hasAny(a.key):
		return property, evenNumber
	case !a.isColon && !a.isTight && !a.isPadded:
		return argument, harmless // an empty variable before a command
	case hasQuotedValue:
		return argument, evenNumber
	case a.isColon && a.isQuoted && letter.hasAt(text, a.valueStart):
		return inFlow, unlessName // {"password": variable}
	case a.isColon && (a.isQuoted || previous == '{' || previous == ','):
		return inFlow, evenNumber
	case !a.isTight || previous == '(' || previous == ',' && a.before == ' ':
		return argument, unlessName // a comment, or login(password=variable)
	}
	return argument, evenNumber
}

// parameter reads the value of a parameter of a URL.
func (r *reader) parameter(name string, valueStart int, level suspicion) (span, bool) {
	if name == "key" || name == "sig" || name == "code" {
		level = ifRandom
	}
	if level == harmless {
		return span{}, false
	}
	return r.judge(r.valueAt(valueStart, inQuery), level)
}
