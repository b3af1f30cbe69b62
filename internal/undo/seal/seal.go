// Package seal encrypts the old values of an undo, so that only its user can read them.
package seal

import (
	"bytes"
	"crypto/ecdh"
	"crypto/hpke"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/internal/undo"
)

var kem = hpke.DHKEM(ecdh.X25519())

// info binds sealed values to their format and to their CommitRequest.
func info(request types.UID) []byte { return []byte("holdfast undo v1 " + request) }

// Key is the secret of one run of holdfast undo.
type Key struct{ private hpke.PrivateKey }

// NewKey returns a random Key.
func NewKey() (Key, error) {
	private, err := kem.GenerateKey()
	return Key{private}, err
}

// Public returns the value for spec.undo.publicKey.
func (k Key) Public() string { return base64.StdEncoding.EncodeToString(k.private.PublicKey().Bytes()) }

// For returns the value for status.undo.sealed of a request. Only the Key of publicKey opens it.
func For(publicKey string, request types.UID, writes []undo.Write) (string, error) {
	raw, err := base64.StdEncoding.DecodeString(publicKey)
	if err != nil {
		return "", fmt.Errorf("decode the key: %w", err)
	}
	key, err := kem.NewPublicKey(raw)
	if err != nil {
		return "", fmt.Errorf("read the key: %w", err)
	}
	plain, _ := json.Marshal(writes) // the values came as JSON
	sealed, err := hpke.Seal(key, hpke.HKDFSHA256(), hpke.AES256GCM(), info(request), plain)
	return base64.StdEncoding.EncodeToString(sealed), err
}

// Open returns what For was given.
func (k Key) Open(request types.UID, sealed string) (writes []undo.Write, err error) {
	raw, err := base64.StdEncoding.DecodeString(sealed)
	if err != nil {
		return nil, fmt.Errorf("decode the old values: %w", err)
	}
	plain, err := hpke.Open(k.private, hpke.HKDFSHA256(), hpke.AES256GCM(), info(request), raw)
	if err != nil {
		return nil, fmt.Errorf("decrypt the old values: %w", err)
	}
	decoder := json.NewDecoder(bytes.NewReader(plain))
	decoder.UseNumber()
	if err := decoder.Decode(&writes); err != nil {
		return nil, fmt.Errorf("read the old values: %w", err)
	}
	return writes, nil
}
