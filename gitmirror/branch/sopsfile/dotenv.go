package sopsfile

import (
	"bufio"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/getsops/sops/v3/config"
	"github.com/getsops/sops/v3/stores"
	"github.com/getsops/sops/v3/stores/dotenv"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

var (
	errNoLine      = errors.New("a dotenv file takes only one line of text for a key, of less than 64 KiB; put this value into a manifest")
	errReservedKey = errors.New("sops keeps the keys that begin with sops_ for itself; choose another name")
)

var dotenvStore = dotenv.NewStore(&config.DotenvStoreConfig{})

// iniMark makes Flux take a value of a generated Secret for an INI file of SOPS.
const iniMark = "[sops]"

// pairs returns the values of a dotenv file by key.
func (d decrypted) pairs() map[string]any { return object.MapOf(plainValue(d.Branches[0])) }

// openDotenv returns the Secret of a file in the clear, as kustomize reads it after Flux has decrypted it.
func (k *Keyring) openDotenv(file []byte) (render.OpenedFile, error) {
	d, err := k.verified(file, dotenvStore)
	if err != nil {
		return render.OpenedFile{}, err
	}
	values := map[string]any{}
	for key, value := range d.pairs() {
		text, _ := value.(string) // a dotenv file has only texts
		values[key] = strings.TrimSuffix(strings.ReplaceAll(text, "\n", `\n`), "\r")
	}
	return d.opened(map[int]map[string]any{0: {stringData: values}}), nil
}

// editDotenv puts the ciphertexts into the lines, and has sops read the result for the MAC.
func (k *Keyring) editDotenv(file []byte, values changes) ([]byte, error) {
	d, err := k.verified(file, dotenvStore)
	if err != nil {
		return nil, err
	}
	want, lines := d.pairs(), strings.Split(string(file), "\n")
	for _, key := range slices.Sorted(maps.Keys(values)) {
		value := values[key]
		if value == nil {
			delete(want, key)
			lines = slices.DeleteFunc(lines, beginsWith(key+"="))
			continue
		}
		if err := checkLine(key, *value); err != nil {
			return nil, err
		}
		ciphertext, err := d.encrypt(*value, key)
		if err != nil {
			return nil, err
		}
		want[key], lines = *value, withPair(lines, key, ciphertext)
	}
	edited, err := k.decrypt([]byte(strings.Join(lines, "\n")), dotenvStore)
	if err != nil {
		return nil, errNoPlace
	}
	if !reflect.DeepEqual(edited.pairs(), want) { // sops has taken a ciphertext for a value in the clear
		return nil, errInTheClear
	}
	mac, lastModified, err := edited.seal()
	if err != nil {
		return nil, err
	}
	lines = withPair(lines, stores.SopsPrefix+"mac", mac)
	lines = withPair(lines, stores.SopsPrefix+"lastmodified", lastModified)
	return []byte(strings.Join(lines, "\n")), nil
}

// checkLine returns an error unless kustomize reads a value from the decrypted file as it is. A line break would arrive as a
// backslash and an n, and kustomize stops at a line that is too long.
func checkLine(key, value string) error {
	switch {
	case strings.HasPrefix(key, stores.SopsPrefix):
		return errReservedKey
	case strings.ContainsAny(value, "\r\n"), !utf8.ValidString(value), len(key+"="+value+"\n") >= bufio.MaxScanTokenSize:
		return errNoLine
	case strings.Contains(value, iniMark):
		return errNested
	}
	return nil
}

// withPair returns lines in which a key has a value. A new key comes before the lines of sops.
func withPair(lines []string, key, value string) []string {
	if i := slices.IndexFunc(lines, beginsWith(key+"=")); i >= 0 {
		lines[i] = key + "=" + value
		return lines
	}
	return slices.Insert(lines, slices.IndexFunc(lines, beginsWith(stores.SopsPrefix)), key+"="+value)
}

func beginsWith(prefix string) func(line string) bool {
	return func(line string) bool { return strings.HasPrefix(line, prefix) }
}
