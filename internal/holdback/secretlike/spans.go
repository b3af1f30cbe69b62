package secretlike

import (
	"cmp"
	"slices"
	"strings"
)

// span is the place of a literal in a text. Its key is empty if the text itself has none for it.
type span struct {
	start, end int
	key        string
}

// add appends an element. It doubles a full list, because append's small steps cost more than all the reading does.
func add[E any](list []E, element E) []E {
	if len(list) == cap(list) {
		list = slices.Grow(list, len(list)+1)
	}
	return append(list, element)
}

// hole stands for a literal while the text around it is read again.
const hole = "\x00"

// maxReadings bounds how often one text is read. An ordinary text needs one reading, or two if it has literals.
const maxReadings = 4

// settle returns the spans of the Markers in the text, and of the literals that read finds.
//
// A text must yield the same literals and keys after Markers have replaced its secrets. So read never sees a Marker, and
// the keys come from a last reading in which each literal is a hole. That reading is the same for both texts.
func settle(text string, read func(text string) []span) []span {
	known := markersIn(text)
	for range maxReadings {
		for i := range known {
			known[i].key = "" // an earlier reading may have taken a secret for the key
		}
		found := read(rewrite(text, known, func(span) string { return hole }))
		if len(found) == 0 {
			break
		}
		moveBack(found, known)
		for i := range found {
			found[i].end = digit.skip(text, found[i].end) // a digit after a Marker would change its number
		}
		all := union(found, known)
		isSettled := slices.EqualFunc(all, known, func(a, b span) bool { return a.start == b.start && a.end == b.end })
		known = all
		if isSettled {
			break
		}
	}
	return known
}

func markersIn(text string) (markers []span) {
	for i := 0; ; {
		n := strings.Index(text[i:], markerPrefix)
		if n < 0 {
			return markers
		}
		start := i + n
		i = digit.skip(text, start+len(markerPrefix))
		if i > start+len(markerPrefix) {
			markers = add(markers, span{start: start, end: i})
		}
	}
}

// moveBack changes spans in a text with holes into spans in the whole text.
func moveBack(spans, holes []span) {
	shift := 0
	moved := func(position int) int {
		for len(holes) > 0 && holes[0].start < position+shift {
			shift += holes[0].end - holes[0].start - len(hole)
			holes = holes[1:]
		}
		return position + shift
	}
	for i := range spans {
		spans[i].start = moved(spans[i].start)
		spans[i].end = moved(spans[i].end)
	}
}

// union merges two sorted lists. Spans that overlap become one, with the first key. If two begin
// together, the one of a is the first.
func union(a, b []span) []span {
	if len(a) == 0 {
		return b
	}
	if len(b) == 0 && !hasOverlap(a) {
		return a
	}
	all := make([]span, 0, len(a)+len(b))
	for len(a)+len(b) > 0 {
		var s span
		if len(b) == 0 || len(a) > 0 && a[0].start <= b[0].start {
			s, a = a[0], a[1:]
		} else {
			s, b = b[0], b[1:]
		}
		if last := len(all) - 1; last >= 0 && s.start < all[last].end {
			all[last].end = max(all[last].end, s.end)
			all[last].key = cmp.Or(all[last].key, s.key)
		} else {
			all = append(all, s)
		}
	}
	return all
}

func hasOverlap(spans []span) bool {
	for i := 1; i < len(spans); i++ {
		if spans[i].start < spans[i-1].end {
			return true
		}
	}
	return false
}

// rewrite returns the text with each span replaced.
func rewrite(text string, spans []span, with func(span) string) string {
	if len(spans) == 0 {
		return text
	}
	var out strings.Builder
	out.Grow(len(text))
	done := 0
	for _, s := range spans {
		out.WriteString(text[done:s.start])
		out.WriteString(with(s))
		done = s.end
	}
	out.WriteString(text[done:])
	return out.String()
}

// shortestKeyless is the length of the shortest text that has a literal without a key: a://:b@c.
const shortestKeyless = 8

// spansInName returns the literals in a map key or an element's name.
func spansInName(text string) []span {
	if len(text) < shortestKeyless {
		return nil
	}
	return settle(text, keylessSpans)
}

// keylessSpans returns the literals that need no key: tokens, the passwords of URLs, and base64 with a secret in it.
func keylessSpans(text string) []span {
	passwords := union(urlSecretsIn(text), dsnPasswordsIn(text))
	return union(union(tokensIn(text), passwords), encodedSecretsIn(text))
}

// spansInFile returns the literals of a text whose lines may have keys.
func spansInFile(text string) []span { return union(keylessSpans(text), assignedSecretsIn(text)) }

// spansInField returns the literals in the text of a field.
func spansInField(text string, f field) []span {
	return settle(text, func(text string) []span {
		if whole, isSecret := f.wholeSecret(text); isSecret {
			return []span{whole}
		}
		if f.scope == opaque {
			return keylessSpans(text)
		}
		found := spansInFile(text)
		if strings.Contains(f.key, "userlist") {
			return union(found, userListSecretsIn(text))
		}
		return found
	})
}
