// Package mask hides the values of Secrets from the rest of gitmirror.
//
// A mask is a value that is encrypted with AES-SIV, so equal values have equal masks. gitmirror masks each value that comes from the
// cluster or from a SOPS file. It can then compare, store and plan the edits of a Secret like those of a ConfigMap. Only the writer
// of SOPS files unmasks. A mask shows the length of its value, as a SOPS file does.
package mask

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/tink-crypto/tink-go/v2/daead/subtle"
)

// KeyBytes is the length of the random bytes that a Key is made of.
const KeyBytes = subtle.AESSIVKeySize

// prefix begins each mask. Its length is a multiple of three, so all masks begin alike in base64 too.
const prefix = "holdfast-mask1:"

var encodedPrefix = base64.StdEncoding.EncodeToString([]byte(prefix))

// ErrForeign means that a text is no mask, or was made with another key.
var ErrForeign = errors.New("the value was not masked with this key")

// Key masks and unmasks. It is safe for concurrent use, and never changes.
type Key struct{ siv *subtle.AESSIV }

// NewKey returns the Key for KeyBytes random bytes.
func NewKey(random []byte) (*Key, error) {
	siv, err := subtle.NewAESSIV(bytes.Clone(random))
	if err != nil {
		return nil, fmt.Errorf("the key for masks must have %d bytes", KeyBytes)
	}
	return &Key{siv: siv}, nil
}

// Mask returns the mask of a value, as one word of ASCII. A value that is a mask itself is masked again. Otherwise a user who has
// seen a mask could put it into a Secret, and have its value written to a file that the user can decrypt.
func (k *Key) Mask(value []byte) string {
	sealed, _ := k.siv.EncryptDeterministically(value, nil) // only a value near the size of the address space fails
	return prefix + base64.RawURLEncoding.EncodeToString(sealed)
}

// Unmask returns the value of a mask, or ErrForeign.
func (k *Key) Unmask(mask string) ([]byte, error) {
	encoded, isMask := strings.CutPrefix(mask, prefix)
	sealed, err := base64.RawURLEncoding.DecodeString(encoded)
	if !isMask || err != nil {
		return nil, ErrForeign
	}
	value, err := k.siv.DecryptDeterministically(sealed, nil)
	if err != nil {
		return nil, ErrForeign
	}
	return value, nil
}

// ofName keeps hidden names apart from masks, so that RevealName never returns a value.
var ofName = []byte("name")

// HideName returns the name of a Secret encrypted, as one word of ASCII.
func (k *Key) HideName(name string) string {
	sealed, _ := k.siv.EncryptDeterministically([]byte(name), ofName) // only a text near the size of the address space fails
	return base64.RawURLEncoding.EncodeToString(sealed)
}

// RevealName returns the name that HideName has hidden, and reports whether it was hidden with this key.
func (k *Key) RevealName(hidden string) (string, bool) {
	sealed, _ := base64.RawURLEncoding.DecodeString(hidden) // what is left of another text does not decrypt
	name, err := k.siv.DecryptDeterministically(sealed, ofName)
	return string(name), err == nil
}

// Is reports whether a text is a mask, as it is or in base64 as in the data of a Secret.
func Is(text string) bool {
	return strings.HasPrefix(text, prefix) || strings.HasPrefix(text, encodedPrefix)
}

// Count returns how many masks a file has, as they are or each in base64.
func Count(file []byte) int {
	return bytes.Count(file, []byte(prefix)) + bytes.Count(file, []byte(encodedPrefix))
}
