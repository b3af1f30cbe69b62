package sopsfile

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/getsops/sops/v3"
	"github.com/getsops/sops/v3/config"
	sopsyaml "github.com/getsops/sops/v3/stores/yaml"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// The fields of a Secret that have its values, and the field of a document that sops adds.
const (
	data       = "data"
	stringData = "stringData"
	sopsField  = "sops"
)

var errVariable = errors.New("the old value has a variable of Flux; change that variable, or edit the file with sops")

// yamlStore reads JSON too.
var yamlStore = sopsyaml.NewStore(&config.YAMLStoreConfig{})

// manifest is a SOPS file with Kubernetes objects. Both maps have its documents by their index.
type manifest struct {
	decrypted
	written map[int]map[string]any // as the file has them
	plain   map[int]map[string]any // decrypted, and without the field sops
}

// readManifest reads a file with Keyring.decrypt or Keyring.verified.
func readManifest(file []byte, open func([]byte, sops.EncryptedFileLoader) (decrypted, error)) (m manifest, err error) {
	chunks, err := yamledit.Split(file)
	if err != nil {
		return manifest{}, errMalformed
	}
	m.written, m.plain = map[int]map[string]any{}, map[int]map[string]any{}
	var indexes []int // of the documents that have more than the field sops
	for i, chunk := range chunks {
		if yamledit.Empty(chunk) {
			continue
		}
		if m.written[i], err = yamledit.Decode(chunk); err != nil { // it has the bounds that sops lacks, as for aliases
			return manifest{}, errMalformed
		}
		if len(m.written[i]) > 1 || len(m.written[i]) == 1 && m.written[i][sopsField] == nil {
			indexes = append(indexes, i)
		}
	}
	if m.decrypted, err = open(file, yamlStore); err != nil {
		return manifest{}, err
	}
	for _, branch := range m.Branches {
		if fields := object.MapOf(plainValue(branch)); len(fields) > 0 {
			if len(m.plain) == len(indexes) {
				return manifest{}, errMalformed
			}
			m.plain[indexes[len(m.plain)]] = fields
		}
	}
	if len(m.plain) != len(indexes) {
		return manifest{}, errMalformed
	}
	return m, nil
}

// plainValue returns a part of a tree of sops as maps and lists, without its comments.
func plainValue(value any) any {
	switch value := value.(type) {
	case sops.TreeBranch:
		fields := map[string]any{}
		for _, item := range value {
			if key, isKey := item.Key.(string); isKey {
				fields[key] = plainValue(item.Value)
			}
		}
		return fields
	case []any:
		list := []any{}
		for _, element := range value {
			if _, isComment := element.(sops.Comment); !isComment {
				list = append(list, plainValue(element))
			}
		}
		return list
	}
	return value
}

// openManifest returns the Secrets of a file in the clear, with only the fields that a Secret has.
func (k *Keyring) openManifest(file []byte) (render.OpenedFile, error) {
	m, err := readManifest(file, k.verified)
	if err != nil {
		return render.OpenedFile{}, err
	}
	secrets := map[int]map[string]any{}
	for index, doc := range m.plain {
		if !render.IsSecret(object.IdentityOf(doc)) {
			continue
		}
		maps.DeleteFunc(doc, func(field string, _ any) bool {
			return !slices.Contains([]string{"apiVersion", "kind", "metadata", "type", "immutable", data, stringData}, field)
		})
		secrets[index] = doc
	}
	return m.opened(secrets), nil
}

// editManifest puts the ciphertexts into the text first, and has sops read the result. So sops itself says in which order the MAC
// has the values, and whether the rules of the file encrypt them.
func (k *Keyring) editManifest(file []byte, edit render.SecretEdit, values changes) ([]byte, error) {
	m, err := readManifest(file, k.verified)
	if err != nil {
		return nil, err
	}
	if !render.IsSecret(object.IdentityOf(m.plain[edit.Document])) {
		return nil, errNoPlace
	}
	for key, value := range values {
		if err := m.set(edit, key, value); err != nil {
			return nil, err
		}
	}
	if file, err = yamledit.Rewrite(file, edit.Document, m.written[edit.Document]); err != nil {
		return nil, errNoPlace
	}
	edited, err := readManifest(file, k.decrypt)
	if err != nil {
		return nil, errNoPlace
	}
	if !reflect.DeepEqual(edited.plain, m.plain) { // sops has taken a ciphertext for a value in the clear
		return nil, errInTheClear
	}
	return edited.sealed(file)
}

// set changes one key of a Secret, in its written and in its plain document. value may be nil.
func (m manifest) set(edit render.SecretEdit, key string, value *string) error {
	written, plain := m.written[edit.Document], m.plain[edit.Document]
	field := fieldFor(plain, key, value, edit.Substitutes)
	for _, from := range []string{data, stringData} {
		if edit.Substitutes && strings.Contains(fmt.Sprint(object.MapOf(plain[from])[key]), "${") {
			return errVariable
		}
		delete(object.MapOf(written[from]), key)
		delete(object.MapOf(plain[from]), key)
	}
	if value == nil {
		return nil
	}
	text := *value
	if field == data {
		text = base64.StdEncoding.EncodeToString([]byte(text))
	}
	ciphertext, err := m.encrypt(text, field, key)
	if object.MapOf(plain[field]) == nil {
		written[field], plain[field] = map[string]any{}, map[string]any{}
	}
	object.MapOf(written[field])[key], object.MapOf(plain[field])[key] = ciphertext, text
	return err
}

// fieldFor returns data or stringData. A key stays in its field, and a new key prefers stringData. A value goes to data if it
// might not arrive as it is: Flux replaces variables after it has decrypted, and its YAML cannot have each character.
func fieldFor(secret map[string]any, key string, value *string, substitutes bool) string {
	_, inData := object.MapOf(secret[data])[key]
	_, inStringData := object.MapOf(secret[stringData])[key]
	switch {
	case value == nil, secret[stringData] == nil, inData && !inStringData:
		return data
	case substitutes && strings.Contains(*value, "$"), !isPlainText(*value):
		return data
	}
	return stringData
}

// isPlainText reports whether a value has only printable characters and line breaks, and begins with no white space.
func isPlainText(value string) bool {
	isSpecial := func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }
	return utf8.ValidString(value) && !strings.ContainsFunc(value, isSpecial) && strings.TrimLeft(value, " \n") == value
}

// sealed returns the file of m with a new MAC and time. All its documents share them.
func (m manifest) sealed(file []byte) ([]byte, error) {
	mac, lastModified, err := m.seal()
	if err != nil {
		return nil, err
	}
	for index, doc := range m.written {
		metadata := object.MapOf(doc[sopsField])
		if metadata == nil {
			continue
		}
		metadata["mac"], metadata["lastmodified"] = mac, lastModified
		if file, err = yamledit.Rewrite(file, index, doc); err != nil {
			return nil, errNoPlace
		}
	}
	return file, nil
}
