package secretlike

import "strings"

// reader finds the values that stand under a key in a text, such as a file or a script. It does not know the text's
// language, so it goes from word to word, and asks whether one of the usual ways to give a value follows.
type reader struct {
	text  string
	found []span

	isFirst   bool           // no word has preceded in this line
	isEscaped bool           // the line is part of a JSON string
	key       string         // the last key in this line
	pairName  string         // the value of the last key, if that was "name", "key" or "path"
	command   passwordOption // of the last command in this line
	isJAAS    bool           // a LoginModule has preceded, whose options user_NAME have passwords
	readUpTo  int            // the end of the last value without quotes in the middle of a line
}

// assignedSecretsIn returns the secrets that have a key in the text. It also returns each hole, with the key of its line.
func assignedSecretsIn(text string) []span {
	r := reader{text: text, isFirst: true}
	for i := 0; i < len(text); {
		c := text[i]
		if wordByte[c] {
			i = r.readWord(i, wordByte.skip(text, i))
			continue
		}
		switch {
		case c == '\\' && byteAt(text, i+1) == '\n':
			r.isFirst = false
			i++ // the command goes on
		case c == '\n':
			r.beginLine(false)
		case isEscapedBreak(text, i):
			r.beginLine(true)
			i++
		case c == hole[0]:
			r.found = add(r.found, span{start: i, end: i + 1, key: r.key})
			r.isFirst = false
		case !blank[c]:
			r.isFirst = false
		}
		i++
	}
	return r.found
}

func (r *reader) beginLine(isEscaped bool) {
	r.isFirst, r.isEscaped, r.key = true, isEscaped, ""
	r.command = passwordOption{}
}

// readWord reads a word and the secret that it introduces. It returns where to read on.
func (r *reader) readWord(start, end int) int {
	word := r.text[start:end]
	if word == "-" {
		return end // an element of a YAML list
	}
	r.isJAAS = r.isJAAS || strings.HasSuffix(word, "LoginModule")
	s, isSecret := r.secretAfter(start, end)
	r.isFirst = false
	if !isSecret {
		return end
	}
	s.key = r.key
	r.found = add(r.found, s)
	return s.end
}

// secretAfter returns the secret that the word between start and end introduces.
func (r *reader) secretAfter(start, end int) (span, bool) {
	text, word := r.text, r.text[start:end]
	if r.command.isAttached(word) {
		r.key = r.command.flag
		return r.judge(r.valueAt(start+len(r.key), argument), evenNumber)
	}
	afterQuote := skipQuote(text, end)
	next := afterQuote
	if next > end && byteAt(text, next) == ']' {
		next++
	}
	next = blank.skip(text, next)
	switch c := byteAt(text, next); {
	case c == ':' && strings.HasPrefix(text[next:], "://"):
	case c == '=' || c == ':':
		return r.assigned(assignmentAt(text, start, end, next))
	case c == '>' && next == end && byteAt(text, start-1) == '<':
		return r.enclosed(word, next+1)
	case word[0] == '-':
		return r.flagged(word, afterQuote)
	case c == ',' && afterQuote > end && strings.HasSuffix(text[:blank.skipBack(text, max(0, start-1))], "define("):
		r.key = word // PHP
		return r.judge(r.valueAt(blank.skip(text, next+1), argument), suspicionOf(word))
	case next > end && afterQuote == end:
		return r.spaced(word, next)
	}
	return span{}, false
}

// useKey makes the word the key of what follows, and returns its level. The key "value" stands for the name before it.
func (r *reader) useKey(word string, valueStart int) suspicion {
	name := r.pairName
	r.key, r.pairName = word, ""
	switch word {
	case "name", "key", "Name", "Key":
		start := skipQuote(r.text, valueStart)
		r.pairName = r.text[start:wordByte.skip(r.text, start)]
		return harmless
	case "path": // of a JSON patch
		start := skipQuote(r.text, valueStart)
		r.pairName = lastSegment(r.text[start:pathByte.skip(r.text, start)])
		return harmless
	case "value", "Value":
		if name != "" {
			r.key = name
		}
	}
	if r.isJAAS && strings.HasPrefix(word, "user_") {
		return evenNumber
	}
	return suspicionOf(r.key)
}

// enclosed reads the text of an XML element.
func (r *reader) enclosed(tag string, start int) (span, bool) {
	level := r.useKey(tag, start)
	if level == harmless || start < r.readUpTo {
		return span{}, false
	}
	const cdata = "<![CDATA["
	content, rest, _ := strings.Cut(strings.TrimPrefix(r.text[start:], cdata), "<")
	if !strings.HasPrefix(rest, "/") {
		if tag == "value" {
			r.readUpTo = start + len(content)
		}
		return span{}, false // a placeholder such as <password>
	}
	end := len(r.text) - len(rest) - len("<")
	r.readUpTo = end
	start = space.skip(r.text, end-len(content))
	end = start + len(strings.TrimSuffix(strings.TrimRight(r.text[start:end], " \t\r\n"), "]]>"))
	return secretBetween(r.text, start, end, level)
}

// flagged reads the argument after a flag: in a script, or in a list in JSON or YAML.
func (r *reader) flagged(flag string, end int) (span, bool) {
	text, level := r.text, suspicionOf(flag)
	isOption := r.command.isFlag(flag)
	if level == harmless && !isOption {
		return span{}, false
	}
	start := blank.skip(text, end)
	switch c := byteAt(text, start); {
	case c == ',' || c == '\\' && space.hasAt(text, start+1):
		start = space.skip(text, start+1)
	case c == '\n' || c == '\r':
		start = space.skip(text, start)
		if !strings.HasPrefix(text[start:], "- ") {
			return span{}, false
		}
		start += len("- ")
	case start == end || quote.hasAt(text, end-1) && !quote.hasAt(text, start):
		return span{}, false
	}
	if byteAt(text, skipQuote(text, start)) == '-' {
		return span{}, false
	}
	r.key = flag
	v := r.valueAt(start, argument)
	if isOption {
		option := r.command.option
		r.command = passwordOption{}
		return option.secretIn(text, v.start, v.end)
	}
	return r.judge(v, level)
}

// spaced reads the value after a word and a space, as in "requirepass x", "Bearer x" and "IDENTIFIED BY 'x'".
func (r *reader) spaced(word string, start int) (span, bool) {
	if command, isKnown := passwordOptions[word]; isKnown {
		r.command = command
		return span{}, false
	}
	isSQL := r.text[min(start, len(r.text)-1)] == '\'' && (strings.EqualFold(word, "password") || strings.EqualFold(word, "by") &&
		hasAnySuffix(r.text[:start], []string{"IDENTIFIED BY ", "identified by "}))
	switch {
	case word == "Bearer" || word == "Basic":
		return r.judge(r.valueAt(start, argument), ifRandom)
	case isSQL || word == "requirepass" || word == "masterauth":
		r.key = word
		return r.judge(r.valueAt(start, argument), evenNumber)
	case !r.isFirst:
		return span{}, false
	}
	level := suspicionOf(word)
	if level < evenWord {
		return span{}, false
	}
	v := r.valueAt(start, argument)
	rest := blank.skip(r.text, skipQuote(r.text, v.end))
	if c := byteAt(r.text, rest); c != '\n' && c != '\r' && c != ';' && c != '#' && !isEscapedBreak(r.text, rest) {
		return span{}, false // a sentence
	}
	if capital[word[0]] && small.hasAny(word) {
		level = unlessName // a title such as "Token Usage"
	}
	r.key = word
	return r.judge(v, level)
}

func (r *reader) judge(v value, level suspicion) (span, bool) {
	if !v.isQuoted && isCode(r.text[v.start:v.end]) {
		return span{}, false
	}
	return secretBetween(r.text, v.start, v.end, level)
}
