package secretlike

import "strings"

var (
	urlEnd  = charsetOf(" \t\r\n\"'`<>\\")
	userEnd = charsetOf(":@/?#")
	hostEnd = charsetOf("/?#,;")
)

// urlSecretsIn returns the passwords of the URLs in a text, and the secret parts of the URLs of webhooks.
func urlSecretsIn(text string) (secrets []span) {
	const separator = "://"
	_, rest, hasURL := strings.Cut(text, separator)
	for hasURL {
		start := len(text) - len(rest)
		var url string
		url, rest, hasURL = strings.Cut(rest, separator)
		url = url[:urlEnd.next(url, 0)]
		if len(url) < len(":a@b") {
			continue
		}
		s, isSecret := userSecretIn(url)
		if !isSecret {
			s, isSecret = webhookSecretIn(url)
		}
		if isSecret {
			secrets = add(secrets, span{start: start + s.start, end: start + s.end})
		}
	}
	return secrets
}

// userSecretIn returns the password of a URL without its scheme, or a token that stands in place of the user. People
// do not escape their passwords, so one may have @, / or # in it.
func userSecretIn(url string) (span, bool) {
	at := strings.IndexByte(url, '@')
	if at < 0 {
		return span{}, false
	}
	end := hostEnd.next(url, at)
	if !strings.ContainsAny(url[at:end], ".:") {
		end = len(url) // no host, but the rest of the password
	}
	at = strings.LastIndexByte(url[:end], '@')
	colon := userEnd.next(url, 0)
	if url[colon] == '@' {
		colon = strings.IndexByte(url[:at], ':') // the user may be a mail address
		if colon < 0 {
			return span{end: at}, isRandom(url[:at]) && !isUUID(url[:at])
		}
	}
	if url[colon] != ':' || strings.HasPrefix(url[at:], "@sha256:") || url[0] == '[' {
		return span{}, false
	}
	password := url[colon+1 : at]
	if password == "" || password == "x-oauth-basic" {
		return span{end: colon}, isRandom(url[:colon])
	}
	afterPort := byteAt(password, digit.skip(password, 0))
	isPort := digit[password[0]] && (afterPort == '/' || afterPort == '?' || afterPort == ',')
	isInVariable := strings.Count(url[:colon], "{") > strings.Count(url[:colon], "}")
	return span{start: colon + 1, end: at}, !isPort && !isInVariable && isSecret(password, evenNumber)
}

// webhooks are what precedes the secret in a URL that lets its holder post messages.
var webhooks = []string{
	"hooks.slack.com/services/", "hooks.slack.com/workflows/", "hooks.slack.com/triggers/",
	"discord.com/api/webhooks/", "discordapp.com/api/webhooks/",
	".webhook.office.com/webhookb2/", "outlook.office.com/webhook/",
	"api.telegram.org/bot", "hooks.zapier.com/hooks/catch/",
}

var webhookByte = charsetOf(alnums + "_-/@:")

func webhookSecretIn(url string) (span, bool) {
	for _, prefix := range webhooks {
		if n := strings.Index(url, prefix); n >= 0 {
			start := n + len(prefix)
			end := webhookByte.skip(url, start)
			secret := url[start:end]
			return span{start: start, end: end}, len(secret) >= 12 && !isName(secret) && !containsAny(secret, gaps)
		}
	}
	return span{}, false
}

// dsnPasswordsIn returns the passwords in addresses of the form user:password@tcp(host), which Go's MySQL driver takes.
func dsnPasswordsIn(text string) (passwords []span) {
	for done := 0; ; {
		n := strings.Index(text[done:], "@tcp(")
		if n < 0 {
			return passwords
		}
		at := done + n
		start := at
		for start > done && !urlEnd[text[start-1]] {
			start--
		}
		user, password, _ := strings.Cut(text[start:at], ":")
		if !strings.HasPrefix(password, "//") && !strings.Contains(user, "{") && isSecret(password, evenNumber) {
			passwords = add(passwords, span{start: at - len(password), end: at})
		}
		done = at + 1
	}
}
