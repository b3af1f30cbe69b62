package chat

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/net/publicsuffix"

	"github.com/holdfast-gitops/holdfast/internal/status"
)

// gap is a space of no width. A reader does not see it, and a chat finds no mention and no link across it.
const gap = "\u200b"

var (
	// markup breaks <!channel> of Slack, @all of Mattermost and Discord, URLs, and the links and entities of Markdown.
	// notification-controller passes one text to all chats, so the escapes of a single chat would not do.
	markup = strings.NewReplacer("<", "‹", ">", "›", "@", "@"+gap, "://", ":"+gap+"//", "](", "]"+gap+"(", "&", "&"+gap, "www.", "www"+gap+".")

	// channelLink matches the ~ of ~town-square, which Mattermost makes a link. It leaves the one of HEAD~1.
	channelLink = regexp.MustCompile(`\B~`)

	dottedWord = regexp.MustCompile(`[\pL\pN-]+(\.[\pL\pN-]+)+`)
	// apiGroup matches the domains in the commands of Holdfast's remedies. They stay whole, so that a reader can copy a command.
	apiGroup = regexp.MustCompile(`(^|\.)(holdfast\.dev|k8s\.io|kubernetes\.io|fluxcd\.io|argoproj\.io)$`)
	link     = regexp.MustCompile(`^https?://[\w.:/%?=&~+-]+$`)
)

// plain returns text as one line that mentions nobody, and has no link and no credential.
func plain(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	text = strings.Map(dropInvisible, text)
	text = dottedWord.ReplaceAllStringFunc(status.Redact(text), breakDomain)
	return markup.Replace(channelLink.ReplaceAllString(text, "~"+gap))
}

// dropInvisible drops control characters, such as the one that turns the direction of a text.
func dropInvisible(r rune) rune {
	if unicode.In(r, unicode.Cc, unicode.Cf) {
		return -1
	}
	return r
}

// breakDomain puts a gap before each top-level domain in a word, because Slack makes a link of example.com. It leaves spec.replicas.
func breakDomain(word string) string {
	if apiGroup.MatchString(word) {
		return word
	}
	labels := strings.Split(word, ".")
	for i := 1; i < len(labels); i++ {
		if _, isTopLevel := publicsuffix.PublicSuffix(strings.ToLower(labels[i])); isTopLevel {
			labels[i-1] += gap
		}
	}
	return strings.Join(labels, ".")
}

// safeLink returns address if it is only a web address, and else "". A team's own Git host chooses that of a pull request.
func safeLink(address string) string {
	return link.FindString(address)
}
