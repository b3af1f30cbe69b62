package managed

import (
	"encoding/json"
	"slices"
	"testing"
)

func parse[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestAnElementIsFoundByItsKeysOrItsValue(t *testing.T) {
	set := parse[Set](t, `{".": {}, "k:{\"port\":53}": {"f:a": {}}, "k:{\"port\":53,\"protocol\":\"UDP\"}": {"f:b": {}}, "v:\"web\"": {}}`)
	for element, want := range map[string]string{
		`{"port": 53, "name": "dns"}`:     `{"f:a":{}}`,
		`{"port": 53, "protocol": "UDP"}`: `{"f:b":{}}`,
		`{"port": 80}`:                    `null`,
		`"web"`:                           `{}`,
		`"db"`:                            `null`,
	} {
		if got, _ := json.Marshal(set.Element(parse[any](t, element))); string(got) != want {
			t.Errorf("%s: got %s, want %s", element, got, want)
		}
	}
	if parse[Set](t, `{"k:{\"name\":\"\"}": {}}`).Element(map[string]any{}) == nil {
		t.Error("an element that lacks its empty key is not found")
	}
	if keys := set.ListKeys(); !slices.Contains(keys, "protocol") || len(keys) != 3 {
		t.Errorf("got the keys %v", keys)
	}
}

func TestWhatASetLeavesOfAValue(t *testing.T) {
	for _, row := range []struct {
		says        string
		set         Set
		value, want string
	}{
		{"an owned map keeps its keys", parse[Set](t, `{"f:a": {}}`), `{"a": {"b": 1}}`, `{"a":{"b":1}}`},
		{"an atomic list goes", parse[Set](t, `{"f:a": {}}`), `{"a": [1], "b": 1}`, `{"b":1}`},
		{"an element goes with its last field", parse[Set](t, `{"k:{\"a\":1}": {".": {}, "f:a": {}}}`), `[{"a": 1}, {"a": 2}]`, `[{"a":2}]`},
		{"a pointer takes a whole map", OfPointer("/a~1b"), `{"a/b": {"c": 1}}`, `null`},
		{"a pointer counts elements", OfPointer("/1"), `[1, 2]`, `[1]`},
		{"a pointer past a number takes nothing", OfPointer("/a/b"), `{"a": 1}`, `{"a":1}`},
	} {
		if got, _ := json.Marshal(row.set.RemoveFrom(parse[any](t, row.value))); string(got) != row.want {
			t.Errorf("%s: got %s, want %s", row.says, got, row.want)
		}
	}
}
