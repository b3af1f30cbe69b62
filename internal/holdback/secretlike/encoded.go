package secretlike

import (
	"encoding/base64"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/holdfast-gitops/holdfast/internal/object/mask"
)

const (
	// shortestEncoded is the length of twelve bytes in base64, such as a://b:pass@c. It must be a multiple of four.
	shortestEncoded = 16
	// shortestWrapped is the shortest line after which a program breaks base64. Ruby has 60 bytes, openssl 64, and coreutils 76.
	shortestWrapped = 60
)

var (
	base64Digit = charsetOf(alnums + "+/")
	padding     = charsetOf("=")
)

// encodedSecretsIn returns the pieces of base64 that decode to a text with a literal, such as a kubeconfig in binaryData. The whole piece
// is the literal. Each decoding shortens a text by a quarter, so base64 inside base64 still takes linear time.
func encodedSecretsIn(text string) (secrets []span) {
	for start := base64Digit.next(text, 0); start < len(text); {
		if isEscapedBreak(text, start-1) {
			start++
		}
		encoded, end := base64At(text, start)
		if decoded := decodedText(encoded); decoded != "" && len(spansInFile(decoded)) > 0 {
			secrets = add(secrets, span{start: start, end: end})
		}
		start = base64Digit.next(text, end)
	}
	return secrets
}

// base64At returns the base64 that begins at start, without its line breaks and its padding, and where it ends in the text.
func base64At(text string, start int) (string, int) {
	var lines []string
	for {
		line, end := base64LineAt(text, start)
		next := space.skip(text, end)
		if isEscapedBreak(text, end) {
			next = end + len(`\n`)
		}
		if len(line) < shortestWrapped || len(line)%4 != 0 || next == end || !isBase64Line(text, next) {
			return strings.Join(lines, "") + line, end
		}
		lines, start = append(lines, line), next
	}
}

// base64LineAt returns the digits of base64 that begin at start, and where their padding ends.
func base64LineAt(text string, start int) (line string, end int) {
	end = base64Digit.skip(text, start)
	return text[start:end], padding.skip(text, end)
}

// isBase64Line reports whether base64 begins at start, and not the key of a further setting, as in "port: 80" or "PORT=80".
func isBase64Line(text string, start int) bool {
	line, end := base64LineAt(text, start)
	return line != "" && !wordByte.hasAt(text, end) && byteAt(text, end) != ':'
}

// decodedText returns the text with which the content of some base64 begins. It returns "" for ciphertext, for a long word, and for
// the mask of a Secret's value, whose random bytes could look like a token.
func decodedText(encoded string) string {
	if len(encoded) < shortestEncoded || mask.Is(encoded) {
		return ""
	}
	content, _ := base64.RawStdEncoding.DecodeString(encoded) // only a last single digit fails, and what precedes it is enough
	text := string(content)
	if end := strings.IndexFunc(text, isBinary); end >= 0 {
		text = text[:end]
	}
	if len(text) < base64.RawStdEncoding.DecodedLen(shortestEncoded) {
		return ""
	}
	return text
}

func isBinary(r rune) bool { return r == utf8.RuneError || unicode.IsControl(r) && !unicode.IsSpace(r) }
