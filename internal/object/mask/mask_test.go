package mask

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

func keyOf(t *testing.T, filler byte) *Key {
	t.Helper()
	key, err := NewKey(bytes.Repeat([]byte{filler}, KeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestOnlyItsKeyTurnsAMaskBackIntoTheValue(t *testing.T) {
	key, other := keyOf(t, 1), keyOf(t, 2)
	for _, value := range []string{"", "hunter2", "two\nlines\xff", key.Mask([]byte("a mask itself"))} {
		masked := key.Mask([]byte(value))
		if got, err := key.Unmask(masked); err != nil || string(got) != value {
			t.Errorf("%q comes back as %q, %v", value, got, err)
		}
		if _, err := other.Unmask(masked); !errors.Is(err, ErrForeign) {
			t.Errorf("another key gives %v for %q", err, value)
		}
		if !Is(masked) || !Is(base64.StdEncoding.EncodeToString([]byte(masked))) || Is("hunter2") {
			t.Errorf("Is does not tell the mask of %q from a value", value)
		}
	}
}

func TestNoValueStaysInASecret(t *testing.T) {
	key := keyOf(t, 1)
	masked := base64.StdEncoding.EncodeToString([]byte(key.Mask([]byte("new"))))
	applied := func(text string) string {
		quoted, _ := json.Marshal(text + "\n")
		return "metadata: {annotations: {kubectl.kubernetes.io/last-applied-configuration: " + string(quoted) + "}}"
	}
	for _, row := range []struct {
		name, secret, want string
		change             func(map[string]any)
	}{
		{"data has masks in base64", "data: {a: bmV3}", "data: {a: MASK}", key.Secret},
		{"stringData moves to data, and wins", "{data: {a: b2xk}, stringData: {a: new}}", "data: {a: MASK}", key.Secret},
		{"kubectl's copy is masked", applied(`{"stringData":{"a":"new"}}`), applied(`{"data":{"a":"MASK"}}`), key.Secret},
		{"a copy that is no JSON goes", applied(`a: new`), "metadata: {annotations: {}}", key.Secret},
		{"Drop removes the values", "{type: Opaque, data: {a: bmV3}}", "type: Opaque", Drop},
		{"Drop removes them from kubectl's copy", applied(`{"data":{"a":"bmV3"}}`), applied(`{}`), Drop},
	} {
		var got, want map[string]any
		err := errors.Join(yaml.Unmarshal([]byte(row.secret), &got), yaml.Unmarshal([]byte(strings.ReplaceAll(row.want, "MASK", masked)), &want))
		if err != nil {
			t.Fatal(err)
		}
		row.change(got)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", row.name, diff)
		}
	}
}
