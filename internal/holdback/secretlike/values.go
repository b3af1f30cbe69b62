package secretlike

import "strings"

// schemes stand before the secret in the value of an Authorization header.
var schemes = setOf("Bearer bearer Basic basic Token token ApiKey Bot Splunk")

// secretBetween reports whether the value between start and end counts under a key of the given level, and returns its span.
func secretBetween(text string, start, end int, level suspicion) (span, bool) {
	if word := letter.skip(text[:end], start); word < end && text[word] == ' ' && schemes[text[start:word]] {
		start = blank.skip(text[:end], word)
		if level == unlessName {
			level = evenWord
		}
	}
	return span{start: start, end: end}, isSecret(text[start:end], level)
}

// isSecret reports whether a value counts under a key of the given level.
func isSecret(value string, level suspicion) bool {
	switch {
	case value == "" || level == harmless:
		return false
	case value == hole:
		return true
	case level < evenWord && strings.Contains(value, hole):
		return false
	case isSetting(value) || isPlaceholder(value, level) || isVariable(value) || isPattern(value) || isReference(value) || isPublic(value):
		return false
	}
	switch level {
	case ifRandom:
		return isRandom(value) && !isUUID(value)
	case unlessName:
		return isWeakPassword(value) || !isName(value) && !isUUIDPath(value) && !space.hasAny(value)
	case evenWord:
		return len(value) > 3 && (len(value) >= 6 || !digit.hasAll(value)) && strings.Count(value, " ") < 2
	}
	return strings.Count(value, " ") < maxPassphraseWords
}

// patternParts show that a script searches for a secret, as sed does with "token":"\([^"]*\)".
var patternParts = []string{`\([`, `([^`, `[^"`, `(.*`, `(.+`, `\(.`, `\S+`}

var patternByte = charsetOf(`[(\`)

func isPattern(value string) bool {
	return patternByte.hasAny(value) && containsAny(value, patternParts)
}

// maxPassphraseWords is the most words that a password has. A longer text is a sentence about one.
const maxPassphraseWords = 7

var (
	settingWords = setOf(`true false yes no on off null nil none ~ 0 1 -1 enabled disabled enable disable required optional
		auto generate %s always never unset undefined empty string n/a bearer basic include omit file env`)
	filler        = charsetOf("*xX.+-_|> \"'")
	durationBytes = charsetOf(digits + "hms")
)

// isSetting reports whether a value is a switch, a duration or an obvious gap, such as ****.
func isSetting(value string) bool {
	if filler.hasAll(value) {
		return true
	}
	if len(value) > len("undefined") {
		return false
	}
	isDuration := len(value) <= 6 && digit[value[0]] && letter[value[len(value)-1]] && durationBytes.hasAll(value)
	return isDuration || settingWords[strings.ToLower(value)]
}

// placeholderWords say that a value is to be replaced, or that a program demands one and ignores it. People leave
// "changeme" in place and log in with it, so that is none.
var placeholderWords = setOf(`none needed unused ignored dummy fake placeholder redacted removed todo tbd fixme your here
	replace replaced replaceme overridden`)

// isPlaceholder reports whether a value is a remark, such as not-needed or YOUR_TOKEN_HERE.
func isPlaceholder(value string, level suspicion) bool {
	if len(value) > 64 || !isName(value) {
		return false
	}
	value = strings.ToLower(value)
	for i := 0; i < len(value); {
		end := alnum.skip(value, i)
		word := value[i:end]
		if placeholderWords[word] || level < evenNumber && (word == "no" || word == "not") { // not-so-secret is a password
			return true
		}
		i = end + 1
	}
	return false
}

var (
	templateOpeners = []string{"${", "$(", "{{", "{%", "<%", "#{", "%{", "%(", "$__", "(("}
	templateStarts  = prefixesOf(templateOpeners...)
	templateClosers = charsetOf("})>")
	variableName    = charsetOf(capitals + digits + "_")
	// brackets enclose a placeholder or a structure: <password>, %PASSWORD%, __PASSWORD__, {"a": 1}.
	brackets = map[byte]byte{'<': '>', '%': '%', '@': '@', '_': '_', '{': '}', '[': ']', '`': '`'}
)

// isVariable reports whether another program fills in the value, or a part of it.
func isVariable(value string) bool {
	if templateStarts.begins(value) || templateClosers.hasAny(value) && containsAny(value, templateOpeners) {
		return true
	}
	if closer, isBracket := brackets[value[0]]; isBracket && value[len(value)-1] == closer {
		return true
	}
	if value[0] == '$' || strings.HasPrefix(value, `\$`) {
		name := strings.TrimLeft(value, `\$`)
		// Argo CD writes $secret-name:key. A password such as $3cr3t! or $xK9fQ2mZ is no name.
		return len(name) <= 1 || variableName.hasAll(name) || !digit[name[0]] && isName(strings.ReplaceAll(name, "$", ""))
	}
	before, name, _ := strings.Cut(value, "$")
	return variableName.hasAll(name) && (strings.Contains(name, "_") || strings.TrimRight(before, "-_.:/ ") != before)
}

var (
	referencePrefixes = prefixesOf(
		"ENC[", "ENC(", "{cipher}", "$ANSIBLE_VAULT", "vault:", "ref+", "arn:", "env:", "ENV:", "file:", "secret:", "secretref:", "ssm:",
		"azurekeyvault", "@Microsoft.KeyVault", "os.environ", "process.env", "projects/", "classpath:", "encrypted:", ".Values.",
		"./", "../", "~/", "--", "@/",
	)
	fileSuffixes = []string{".json", ".yaml", ".yml", ".pem", ".key", ".crt", ".txt", ".conf", ".p12", ".jks", ".pub"}
	pathByte     = charsetOf(alnums + "_-./")
)

// isReference reports whether a value says where the secret is, or is ciphertext.
func isReference(value string) bool {
	isPath := value[0] == '/' && pathByte.hasAll(value) && (isName(value) || strings.Count(value, "/") > 1 && !capital.hasAny(value))
	isVariableName := strings.Contains(value, "_") && variableName.hasAll(value) && suspicionOf(value) != harmless
	isTagged := value[0] == '!' && blank.hasAt(value, identifier.skip(value, 1)) // !secret db_password in YAML
	return isPath || isVariableName || isTagged || strings.Contains(value, "://") || referencePrefixes.begins(value) ||
		strings.Contains(value, ".") && hasAnySuffix(value, fileSuffixes)
}

// publicPrefixes begin certificates, public keys, digests and hashes of passwords. A private PEM block counts by its format.
var publicPrefixes = prefixesOf(
	"-----BEGIN", encodedPEM, "ssh-rsa ", "ssh-ed25519 ", "ecdsa-sha2-", "age1", "pk_live_", "pk_test_", "sha256:", "sha512:", "SHA256:",
	"$2a$", "$2b$", "$2y$", "$argon2", "$pbkdf2", "$apr1$", "$5$", "$6$", "$y$", "{SHA}", "{SSHA}", "SCRAM-SHA-",
)

func isPublic(value string) bool { return publicPrefixes.begins(value) }

var weakPasswords = []string{"changeme", "change-me", "change_me", "changeit", "hunter2", "supersecret", "topsecret", "letmein", "qwerty", "123"}

func isWeakPassword(value string) bool {
	return len(value) <= 32 && containsAny(strings.ToLower(value), weakPasswords)
}

var nameByte = charsetOf(alnums + "_-./:,*")

// isName reports whether a value is made of words, as the names of objects and of their entries are: db-creds, s3AccessKey.
func isName(value string) bool {
	if !nameByte.hasAll(value) {
		return false
	}
	for i := alnum.next(value, 0); i < len(value); {
		end := alnum.skip(value, i)
		if isScrambled(value[i:end]) {
			return false
		}
		i = alnum.next(value, end)
	}
	return !isUUID(value)
}

// isScrambled reports whether letters and digits change between digits, small letters and capitals more often than words do.
func isScrambled(word string) bool {
	changes := 0
	for i := 1; i < len(word); i++ {
		before, c := word[i-1], word[i]
		beginsWord := capital[c] && small.hasAt(word, i+1) && small.hasAt(word, i+2)
		if digit[before] != digit[c] || small[before] && capital[c] && !beginsWord {
			changes++
		}
	}
	isOneCase := !small.hasAny(word) || !capital.hasAny(word)
	return len(word) >= 8 && changes >= 3 || len(word) >= 16 && changes >= 2 && !isOneCase || len(word) >= 28 && isOneCase ||
		len(word) >= 16 && hexDigit.hasAll(word)
}

var tokenByte = charsetOf(alnums + "_-+/.:~")

// isRandom reports whether a value looks generated.
func isRandom(value string) bool {
	return len(value) >= 16 && tokenByte.hasAll(strings.TrimRight(value, "=")) && !isName(value)
}

var uuidByte = charsetOf(digits + "abcdefABCDEF-")

const uuidLength = 36

func isUUID(value string) bool {
	return len(value) == uuidLength && value[8] == '-' && value[13] == '-' && uuidByte.hasAll(value)
}

// isUUIDPath reports whether a value names an entry of a password manager by its id, as in ID/password.
func isUUIDPath(value string) bool { return len(value) > uuidLength && isUUID(value[:uuidLength]) }
