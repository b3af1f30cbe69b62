package yamledit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/objecttest"
)

func TestScanIsBounded(t *testing.T) {
	bomb := "a: &a [x,x,x,x,x,x,x,x,x]\n"
	for c := 'b'; c < 'k'; c++ {
		bomb += fmt.Sprintf("%c: &%c [*%c,*%c,*%c,*%c,*%c,*%c,*%c,*%c,*%c]\n", c, c, c-1, c-1, c-1, c-1, c-1, c-1, c-1, c-1, c-1)
	}
	for says, text := range map[string]string{
		"too big":                       strings.Repeat("#", MaxFileBytes+1),
		"too many aliases":              bomb,
		"too deep":                      "a: " + strings.Repeat("[", 9000) + strings.Repeat("]", 9000),
		"too many documents":            strings.Repeat("---\na: 1\n", maxDocuments+1),
		"too many items":                "apiVersion: v1\nkind: List\nitems:\n" + strings.Repeat("- {apiVersion: v1, kind: X, metadata: {name: a}}\n", maxDocuments+1),
		"no UTF-8":                      "a: \xff\n",
		"a document behind a mere end":  "a: 1\n...\nb: 2\n",
		"a name longer than any may be": "apiVersion: v1\nkind: X\nmetadata:\n  name: " + strings.Repeat("a", 300),
	} {
		if docs, err := Scan([]byte(text)); err == nil {
			t.Errorf("%s: %d documents", says, len(docs))
		}
	}
	if _, err := Edit([]byte(bomb), 0, []object.Change{{Path: objecttest.Path(t, "z"), Value: 1}}); err == nil {
		t.Error("aliases are expanded without bound")
	}
	if _, err := Edit([]byte("a: 1\na: 2\n"), 0, []object.Change{{Path: objecttest.Path(t, "a"), Value: 3}}); err == nil {
		t.Error("a repeated key is edited")
	}
	if _, err := Edit([]byte("a: 1\n"), 1, nil); err == nil {
		t.Error("a document that is not there is edited")
	}
}

func TestScanCountsEveryDocument(t *testing.T) {
	const web = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n"
	webID := object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Name: "web"}
	text := "# licence\n---\n%a: no directive\n"
	if _, err := Scan([]byte(text)); err == nil {
		t.Error("a directive inside a document parses")
	}
	text = "# licence\n---\n" + web + "---\n---\nx: |\n  --- no document\n --- nor this\n"
	if _, err := Scan([]byte(text)); err == nil {
		t.Error("half a document parses")
	}
	docs, err := Scan([]byte("# licence\n---\nx: |\n  ---\n---\n%YAML"[:20] + "\n--- # web\n" + web))
	if err != nil || len(docs) != 1 || docs[0].Index != 2 || docs[0].Identity != webID {
		t.Errorf("%+v, %v", docs, err)
	}
	docs, err = Scan([]byte("%YAML 1.1\n---\n" + web))
	if err != nil || len(docs) != 1 || docs[0].Index != 0 {
		t.Errorf("with a directive: %+v, %v", docs, err)
	}
}
