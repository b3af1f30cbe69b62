package secretlike

import "strings"

// format is a kind of token: a prefix that its provider documents, and a body.
type format struct {
	prefix   string
	body     *charset
	shortest int // length of the body
}

var (
	base32Upper = charsetOf(capitals + digits)
	dottedToken = charsetOf(alnums + "_-.")
)

// formats has the tokens by their first byte.
var formats = groupFormats(
	formatsOf("ghp_ gho_ ghu_ ghs_ ghr_", alnum, 30),                                             // GitHub
	formatsOf("github_pat_", identifier, 40),                                                     // GitHub
	formatsOf("glpat- gldt- glrt- glptt- glcbt- gloas- glagent- glft- glsoat-", dottedToken, 20), // GitLab
	formatsOf("ATATT3 ATCTT3", charsetOf(alnums+"_-="), 40),                                      // Atlassian
	formatsOf("AKIA ASIA", base32Upper, 16),                                                      // AWS
	formatsOf("AIza", base64URL, 35),                                                             // Google
	formatsOf("GOCSPX- ya29.", dottedToken, 24),                                                  // Google
	formatsOf("dop_v1_ doo_v1_ dor_v1_", hexDigit, 64),                                           // DigitalOcean
	formatsOf("xoxb- xoxp- xoxa- xoxr- xoxs- xoxe- xapp-", base64URL, 20),                        // Slack
	formatsOf("sk_live_ sk_test_ rk_live_ rk_test_ whsec_", alnum, 20),                           // Stripe
	formatsOf("shpat_ shpss_ shpca_", hexDigit, 32),                                              // Shopify
	formatsOf("sk-", base64URL, 32),                                                              // OpenAI, Anthropic and others
	formatsOf("hf_ gsk_ r8_", alnum, 34),                                                         // Hugging Face, Groq, Replicate
	formatsOf("SG.", dottedToken, 60),                                                            // SendGrid
	formatsOf("xkeysib-", base64URL, 64),                                                         // Brevo
	formatsOf("npm_", alnum, 36),                                                                 // npm
	formatsOf("pypi-AgE", base64URL, 50),                                                         // PyPI
	formatsOf("dckr_pat_ dckr_oat_", base64URL, 24),                                              // Docker Hub
	formatsOf("AKCp", alnum, 60),                                                                 // Artifactory
	formatsOf("hvs. hvb. hvr.", base64URL, 24),                                                   // Vault
	formatsOf("dp.st. dp.pt. dp.sa.", dottedToken, 40),                                           // Doppler
	formatsOf("ops_eyJ", charsetOf(alnums+"_-+/="), 60),                                          // 1Password
	formatsOf("AGE-SECRET-KEY-", base64URL, 59),                                                  // age
	formatsOf("tskey-", base64URL, 24),                                                           // Tailscale
	formatsOf("glsa_ glc_", charsetOf(alnums+"_+/="), 32),                                        // Grafana
	formatsOf("NRAK-", base32Upper, 27),                                                          // New Relic
	formatsOf("sntrys_ sntryu_", charsetOf(alnums+"_+/="), 40),                                   // Sentry
	formatsOf("sqp_ squ_ sqa_ pul-", hexDigit, 40),                                               // SonarQube, Pulumi
	formatsOf("dapi", hexDigit, 32),                                                              // Databricks
	formatsOf(jwtPrefix, dottedToken, 30),
)

const (
	jwtPrefix  = "eyJ"            // {" in base64
	encodedPEM = "LS0tLS1CRUdJTi" // the beginning of a PEM block in base64
	pemDashes  = "-----"
)

func formatsOf(prefixes string, body *charset, shortest int) (all []format) {
	for prefix := range strings.FieldsSeq(prefixes) {
		all = append(all, format{prefix, body, shortest})
	}
	return all
}

func groupFormats(lists ...[]format) *[256][]format {
	var groups [256][]format
	for _, list := range lists {
		for _, f := range list {
			groups[f.prefix[0]] = append(groups[f.prefix[0]], f)
		}
	}
	return &groups
}

// tokensIn returns the tokens of known formats and the private keys in a text.
func tokensIn(text string) (tokens []span) {
	for i := 0; i < len(text); {
		end, isToken := i+1, false
		switch c := text[i]; {
		case alnum[c]:
			end, isToken = tokenAt(text, i)
		case c == '-' && strings.HasPrefix(text[i:], pemDashes+"BEGIN "):
			end, isToken = privateKeyAt(text, i)
		case isEscapedBreak(text, i):
			end++
		}
		if isToken {
			tokens = add(tokens, span{start: i, end: end})
		}
		i = end
	}
	return tokens
}

// tokenAt reports whether a token begins at start, and returns the end of what it has read.
func tokenAt(text string, start int) (end int, isToken bool) {
	for _, f := range formats[text[start]] {
		if byteAt(text, start+1) != f.prefix[1] || !strings.HasPrefix(text[start:], f.prefix) {
			continue
		}
		body := start + len(f.prefix)
		end = f.body.skip(text, body)
		if end-body >= f.shortest {
			token := strings.TrimRight(text[start:end], ".")
			return start + len(token), f.accepts(token) && !(f.body == base32Upper && isInBase64(text, start, end))
		}
	}
	return alnum.skip(text, start), false
}

// isInBase64 reports whether a short token is a chance part of a certificate or of ciphertext.
func isInBase64(text string, start, end int) bool {
	return small.hasAt(text, end) || byteAt(text, end) == '+' || byteAt(text, start-1) == '+'
}

// accepts reports whether a text with the prefix and the body of the format is a token, and no name or example.
func (f format) accepts(token string) bool {
	if f.prefix == jwtPrefix {
		return strings.Count(token, ".") >= 2
	}
	body := strings.TrimPrefix(token, f.prefix)
	return !strings.HasSuffix(body, "EXAMPLE") && !containsAny(body, gaps) && (f.body == base32Upper || !isName(body))
}

var gaps = []string{"xxxxxxxx", "XXXXXXXX"}

var pemBody = charsetOf(alnums + "+/= \t\r\n\\")

// privateKeyAt reports whether the PEM block at start is a private key, and returns the end of what it has read.
func privateKeyAt(text string, start int) (end int, isKey bool) {
	label := start + len(pemDashes)
	kind, rest, _ := strings.Cut(text[label:], pemDashes)
	if !strings.Contains(kind, "PRIVATE KEY") && !strings.Contains(kind, "Static key") {
		return label, false
	}
	bodyStart := len(text) - len(rest)
	body, rest, _ := strings.Cut(rest, pemDashes)
	footer, rest, isClosed := strings.Cut(rest, pemDashes)
	end = len(text) - len(rest)
	if !isClosed || !strings.HasPrefix(footer, "END ") {
		end = max(bodyStart, space.skipBack(text, pemBody.skip(text, bodyStart)))
		body = text[bodyStart:end]
	}
	for i := 0; i < len(body); {
		lineEnd := base64Std.skip(body, i)
		if lineEnd-i >= 24 {
			return end, true
		}
		i = lineEnd + 1
	}
	return label, false // a template or an example stands between the two lines
}
