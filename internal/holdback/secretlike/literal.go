package secretlike

import (
	"strconv"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Literal is a text that looks like a secret.
type Literal struct {
	// Path is the field that has the text, as in object.Leaf. For a map key or an element's name, it is the map or the
	// list. Its steps have passed through Mask.
	Path object.Path
	// Key is the name under which the text stands, as typed: DB_PASSWORD, --db-password, the key of a line, or else the
	// last key of the field. It is short and printable, and has no Literal in it.
	Key string
	// Value is only the secret itself, such as the password of a URL or a whole PEM block.
	Value string
}

// Find returns the literals in a decoded JSON value, in a fixed order. The value stands at the given path, which is nil
// for a whole object. A Marker is a Literal too, with the Path and the Key of the one that it has replaced.
func Find(at object.Path, value any) []Literal {
	var found []Literal
	w := walker{visit: func(l Literal) string {
		found = add(found, l)
		return ""
	}}
	w.walkFrom(at, value)
	return found
}

// Replace returns a copy of the value in which each Literal of Find is replaced, in the order of Find. A number that is
// a Literal becomes a text. A map key that has a Literal is renamed.
func Replace(at object.Path, value any, with func(Literal) string) any {
	w := walker{visit: with, copies: true}
	return w.walkFrom(at, value)
}

const markerPrefix = "holdfast-redacted-"

// Marker returns a text that stands for the secret with the number n, which must not be negative.
func Marker(n int) string { return markerPrefix + strconv.Itoa(n) }

// IsMarker reports whether the whole text is a Marker.
func IsMarker(text string) bool {
	number, hasPrefix := strings.CutPrefix(text, markerPrefix)
	return hasPrefix && digit.hasAll(number)
}

// Mask returns the text with "…" in place of each token of a known format, each password of a URL and each Marker.
func Mask(text string) string {
	return rewrite(text, spansInName(text), func(span) string { return "…" })
}
