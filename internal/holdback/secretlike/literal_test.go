package secretlike

import (
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

func TestThePathGivesTheContext(t *testing.T) {
	whole := inEnv("DB_PASSWORD", "§")("admin")
	path := object.Path{{Key: "env"}, {Name: "DB_PASSWORD"}, {Key: "value"}}
	want := []Literal{{Path: path, Key: "DB_PASSWORD", Value: "admin"}}
	for depth := range len(path) + 1 {
		value, _ := object.Lookup(object.MapOf(whole), path[:depth])
		if got := Find(path[:depth], value); !reflect.DeepEqual(got, want) {
			t.Errorf("at %s: got %+v, want %+v", path[:depth], got, want)
		}
	}
}

func TestANumberIsAPasswordToo(t *testing.T) {
	for _, number := range []any{int64(12345678), float64(12345678)} {
		got := Replace(nil, map[string]any{"password": number, "port": number}, func(l Literal) string { return l.Value })
		if want := (map[string]any{"password": "12345678", "port": number}); !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestATokenAsAKeyOrANameIsInNoPathAndNoKey(t *testing.T) {
	first, second := gitHubToken(), gitHubToken()
	value := map[string]any{
		"users": map[string]any{first: map[string]any{"password": "admin"}, second: gitHubToken(), "h": "x://a:b@c"},
		"env":   []any{map[string]any{"name": first, "value": gitHubToken()}},
	}
	var got []string
	for _, l := range Find(nil, value) {
		got = append(got, l.Key)
		if strings.Contains(l.Path.String(), "ghp_") || (l.Value == first || l.Value == second) && len(l.Path) != 1 {
			t.Errorf("%s has the path %s", l.Key, l.Path)
		}
	}
	if len(got) != 7 || strings.Contains(strings.Join(got, ""), "ghp_") {
		t.Errorf("got the keys %q", got)
	}
	checkRoundTrip(t, value)
}

func TestAMarkerIsFoundWhereverItStands(t *testing.T) {
	found := Find(nil, inFile("a"+Marker(1)+"b ${"+Marker(20)+"}\npassword: admin")(""))
	if len(found) != 3 || found[0].Value != Marker(1) || found[1].Value != Marker(20) || found[2].Value != "admin" {
		t.Errorf("got %+v", found)
	}
	for text, want := range map[string]bool{Marker(0): true, Marker(31): true, markerPrefix: false, Marker(1) + "a": false, "": false} {
		if IsMarker(text) != want {
			t.Errorf("IsMarker(%q) is not %t", text, want)
		}
	}
}

func TestAKeyIsShortAndPrintable(t *testing.T) {
	key := Find(nil, map[string]any{strings.Repeat("ä", 500) + "\x1b_password": "admin"})[0].Key
	if len(key) > maxKeyLength+len("…") || !utf8.ValidString(key) || !strings.HasSuffix(key, "ä?_password") {
		t.Errorf("got %q", key)
	}
}

func TestMaskHidesTokensAndThePasswordsOfURLs(t *testing.T) {
	got := Mask("env[" + gitHubToken() + "] has https://alice:hunter2@git.example/a and DB_PASSWORD")
	if want := "env[…] has https://alice:…@git.example/a and DB_PASSWORD"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzMarkersKeepThePlacesOfLiterals(f *testing.F) {
	f.Add("DB_PASSWORD", "admin")
	f.Add("--token", gitHubToken()+" x://a:b@c?token=d "+Marker(7))
	f.Add(gitHubToken(), `{"name":"PWD","value":"a\nsecret: b"} <pass>c</pass> mysql -pd`)
	f.Add("curl", pemBlock("PRIVATE KEY")+"1\r\n- --pw\n- a\nrequirepass b\ncurl -u a:b")
	f.Fuzz(checkEachPlace)
}

func checkEachPlace(t *testing.T, key, text string) {
	checkRoundTrip(t, map[string]any{key: text, "args": []any{key, text, key, map[string]any{"name": key, "value": text}}})
}

func TestMarkersKeepThePlacesOfLiteralsInAnyMixOfSyntaxes(t *testing.T) {
	parts := append(strings.Fields(`password token secret name value path key --pw -p -u mysql curl requirepass Bearer a 7 admin
		= = : : " " ' \" \n \ ; & && ? , { } [ ] ( ) < > </ | # - $ ${ / @ :// x://a: @tcp( <pwd> <![CDATA[ define( op`),
		" ", " ", " ", ": ", "\n", "\n", "\r\n", hole, gitHubToken(), webToken(), pemBlock("PRIVATE KEY"), Marker(5), markerPrefix,
		encoded("x://a:hunter2@b"), encoded(gitHubToken()+"12345678"))
	mix := func(most int) (text string) {
		for range source.IntN(most + 1) {
			text += parts[source.IntN(len(parts))]
		}
		return text
	}
	for range 5000 {
		checkEachPlace(t, mix(3), mix(16))
	}
}
