package render

import (
	"regexp"
	"strings"
)

// seal is the checksum that SOPS adds to a file, as it is written in YAML, JSON, dotenv and INI.
var seal = regexp.MustCompile(`mac"?\s*[:=]\s*["']?ENC\[`)

// Sealed reports whether SOPS has encrypted a text. Any change breaks the seal, also that of a value in the clear.
func Sealed(text []byte) bool { return seal.Match(text) }

// Encrypted reports whether a value is one that SOPS has encrypted.
func Encrypted(value string) bool { return strings.HasPrefix(value, "ENC[") }
