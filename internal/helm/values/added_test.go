package values

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestAValueThatAnEditAddsToAnApplication(t *testing.T) {
	t.Run("in a file", func(t *testing.T) {
		addAndHide(t, site{spec: pulled("valueFiles: [$git/a.yaml, $git/own/b.yaml]")}, "x: 2\n")
	})
	t.Run("in its manifest", func(t *testing.T) {
		addAndHide(t, site{spec: pulled("valueFiles: [$git/a.yaml]"), isChild: true}, `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web}
spec:
  sources:
    - chart: shop
      helm:
        valuesObject:
          other: 2
`)
	})
}

// addAndHide adds a value to the file own/b.yaml with this text, pushes that value to a weaker file, and edits it back.
func addAndHide(t *testing.T, s site, text string) {
	s.folder, s.files = "own", files{"a.yaml": "x: 1\n", "own/b.yaml": text}
	var added []writeback.AddedValue
	open := func() opened {
		o, err := s.open(t)
		if err != nil {
			t.Fatal(err)
		}
		o.MarkAdded(added)
		return o
	}
	setLevel := func(level string) {
		o := open()
		found, err := o.trace(object.Change{Path: debug.Path, Value: level})
		if err != nil {
			t.Fatal(err)
		}
		plan, err := planner.Plan("own", writeback.Reading{Settings: o.snapshot.Settings}, o.files.In("own"), nil, []writeback.Intent{{Object: web, Values: found}})
		if err != nil {
			t.Fatal(err)
		}
		s.files = s.files.Commit(plan.Files)
		for _, n := range plan.Notes {
			added = append(added, *n.Added)
		}
	}

	setLevel("debug")
	if len(added) != 1 {
		t.Fatalf("the added values are %v", added)
	}
	before := open().snapshot
	if file := added[0].FileOverDefault(before); file != "own/b.yaml" {
		t.Errorf("it hides the chart's default in %q", file)
	}
	s.files["a.yaml"] = "level: warn\n"
	if got := fmt.Sprint(writeback.HiddenValues(before, open().snapshot, added)); got != "[values.level in own/b.yaml overrides a.yaml]" {
		t.Errorf("after a push to the weaker file: %s", got)
	}
	setLevel("warn")
	if got := s.files["own/b.yaml"]; got != text {
		t.Errorf("after an edit back: %q", got)
	}
}

func TestAChartMayRequireAValueOfAFileThatIsNotRead(t *testing.T) {
	const login = "{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {password: %s }}"
	for template, want := range map[string]string{
		`{{ required "x" .Values.password }}`: "level",
		`{{ .Values.auth.password }}`:         "without the values of a secrets:// file",
	} {
		s := site{spec: inGit("valueFiles: [prod.yaml, 'secrets://keys.yaml']")}
		s.files = files{"web/prod.yaml": "x: 1\n", "web/templates/login.yaml": fmt.Sprintf(login, template)}
		o, err := s.open(t)
		found := &writeback.Values{}
		if err == nil {
			found, err = o.trace(debug)
		}
		if got := fmt.Sprint(found, err); !strings.Contains(got, want) {
			t.Errorf("%s: %s", template, got)
		}
	}
}

func TestAFieldOfAFileThatIsNotReadRefusesNoEditOfAnother(t *testing.T) {
	o, err := site{spec: inGit("valueFiles: [prod.yaml, 'secrets://keys.yaml']"), files: files{"web/prod.yaml": "x: 1\n"}}.open(t)
	if err != nil {
		t.Fatal(err)
	}
	object.MapOf(o.live["data"])["password"] = "hunter2"
	o.live["metadata"] = map[string]any{"name": "web", "managedFields": []any{map[string]any{
		"manager": "argocd", "operation": "Apply", "fieldsV1": map[string]any{"f:data": map[string]any{"f:password": map[string]any{}}},
	}}}
	after := object.MapOf(object.Copy(o.live))
	_, _ = object.Apply(after, debug) // the result shows whether it was made
	found, err := o.Trace(search.Edit{Before: o.live, After: after, Manager: "argocd"}, o.rules)
	if err != nil || fmt.Sprint(found.Names) != "[level]" || fmt.Sprint(found.Followers) != "[Pod reader]" {
		t.Errorf("%+v, %v", found, err)
	}
}
