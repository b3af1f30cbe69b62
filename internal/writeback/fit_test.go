package writeback

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/objecttest"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// Each row is an edit of a Deployment's spec.at from old to live, made while the document said then. It is written on what the
// document says now.
func TestAnEditDoesNotUndoALaterPush(t *testing.T) {
	const none = "null"
	for _, row := range []struct {
		says, then, now, old, live string
		want                       string // what the document says after; refused: what it said
		refused                    bool
	}{
		{"a push after the edit has set another value", "1", "5", "1", "3", "5", true},
		{"it has set the same", "1", "3", "1", "3", "3", false},
		{"it has changed other fields only", "1", "1", "1", "3", "3", false},
		{"a push before the edit is not applied yet", "5", "5", "1", "3", "3", false},
		{"a push before the edit was applied, and gitmirror had not seen it", "1", "5", "5", "1", "1", false},
		{"the document has an earlier edit by now", "1", "2", "2", "3", "3", false},
		{"a push has removed what the edit changes", "1", none, "1", "3", none, true},
		{"a push has set what the edit adds", none, "5", none, "3", "5", true},
		{"a push has changed what the edit removes", "{a: 1}", "{a: 2}", "{a: 1, default: 0}", none, "{a: 2}", true},
		{"an earlier edit has changed it", "{a: 1}", "{a: 2}", "{a: 2, default: 0}", none, none, false},
		{"a push has changed another element of a list", "[a, b]", "[a, B]", "[a, b]", "[A, b]", "[A, B]", false},
		{"a push has changed the same element", "[a, b]", "[x, b]", "[a, b]", "[A, b]", "[x, b]", true},
	} {
		t.Run(row.says, func(t *testing.T) {
			value := func(text string) (v any) {
				if err := yaml.Unmarshal([]byte(text), &v); err != nil {
					t.Fatal(err)
				}
				return object.Copy(v)
			}
			says := func(text string) *folder {
				if text == none {
					return &folder{files: map[string]string{"apps/web.yaml": web}}
				}
				return &folder{files: map[string]string{"apps/web.yaml": web + "  at: " + text + "\n"}}
			}
			change := object.Change{Path: objecttest.Path(t, "spec.at"), Old: value(row.old), Value: value(row.live), Remove: row.live == none}
			got, err := NewPlanner(10, kustomize.Build).Plan("apps", Reading{}, says(row.now), says(row.then), []Intent{{Object: webID, Changes: []object.Change{change}}})
			if err != nil {
				t.Fatal(err)
			}
			text := got.Files["apps/web.yaml"]
			if text == nil {
				text = []byte(says(row.now).files["apps/web.yaml"])
			}
			doc, err := yamledit.Decode(text)
			if err != nil {
				t.Fatal(err)
			}
			if is, _ := object.Lookup(doc, change.Path); !object.SameValue(is, value(row.want)) {
				t.Errorf("the document says %v, want %s", is, row.want)
			}
			if row.refused != (len(got.Refused) == 1 && strings.Contains(got.Refused[0].Reason, "spec.at was changed in Git at the same time as this edit or later")) {
				t.Errorf("refused: %v", got.Refused)
			}
		})
	}
}

func TestAnEditDoesNotBringBackADocumentThatALaterPushDeleted(t *testing.T) {
	got, err := NewPlanner(10, kustomize.Build).Plan("apps", Reading{}, &folder{}, &folder{files: map[string]string{"apps/web.yaml": web, "apps/kustomization.yaml": "resources: [web.yaml]"}}, []Intent{create("web")})
	if err != nil || len(got.Files) > 0 || len(got.Refused) != 1 || !strings.Contains(got.Refused[0].Reason, "apps/web.yaml was deleted in Git") {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestAnEditIsWrittenWholeOrNotAtAll(t *testing.T) {
	f := &folder{files: map[string]string{"apps/web.yaml": web + "  at: text\n"}}
	in := scaleTo(t, 3)
	in.Changes = append(in.Changes, object.Change{Path: objecttest.Path(t, "spec.at.b"), Value: 2})
	got, err := NewPlanner(10, kustomize.Build).Plan("apps", Reading{}, f, nil, []Intent{in})
	if err != nil || len(got.Files) > 0 || len(got.Refused) != 1 {
		t.Fatalf("%+v, %v", got, err)
	}
	r := got.Refused[0]
	if r.Code != NoPlace || r.File != "apps/web.yaml" || r.Path.String() != "spec.at.b" || len(r.Changes) != 2 || !strings.HasSuffix(r.Reason, "are not written either") {
		t.Errorf("%+v", r)
	}
}
