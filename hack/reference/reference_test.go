package main

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"
)

func TestEachFieldHasARowAndATypeIsListedOnce(t *testing.T) {
	var s schema
	if err := yaml.Unmarshal([]byte(`
required: [mode]
properties:
  conditions: {type: array, description: Ready., items: {type: object, properties: {reason: {type: string}}}}
  first: {type: object, description: One., properties: &fields {a: {type: string}, b: {type: integer}, c: {type: string, format: date-time}}}
  history: {type: array, description: More., items: {type: object, properties: *fields}}
  mode:
    description: "a|b,\nor *."
    enum: [Keep, Mirror]
    default: Keep
    x-kubernetes-validations: [{rule: self == oldSelf, message: it cannot change}]
`), &s); err != nil {
		t.Fatal(err)
	}
	var got table
	got.addFields("", s)
	want := `| 'conditions[]' | list of object | Ready. |
| 'first' | object | One. |
| 'first.a' | string |  |
| 'first.b' | integer |  |
| 'first.c' | time |  |
| 'history[]' | list of object | More. It has the fields of 'first'. |
| 'mode' | 'Keep' or 'Mirror', required, default 'Keep' | a\|b, or \*. The API server rejects a mistake with the message "it cannot change". |
`
	if diff := cmp.Diff(strings.ReplaceAll(want, "'", "`"), got.rows.String()); diff != "" {
		t.Error(diff)
	}
}

func TestAFieldThatBothTriggersShareIsListedOnce(t *testing.T) {
	trigger := func(name string) kind {
		return kind{name: name, schema: schema{Properties: map[string]schema{
			"spec":   {Properties: map[string]schema{"maxWait": {Type: "string"}, "selfManaged": {Description: name}}},
			"status": {Properties: map[string]schema{"due": {Type: "string"}}},
		}}}
	}
	kinds := []kind{trigger("FluxTrigger"), trigger("ArgoCDTrigger")}
	pages, err := kindPages(kinds)
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{triggersFile: "maxWait due", "fluxtrigger.md": "selfManaged", "argocdtrigger.md": "selfManaged"} {
		for _, field := range []string{"maxWait", "due", "selfManaged"} {
			if got := strings.Contains(pages[file], "`"+field+"`"); got != strings.Contains(want, field) {
				t.Errorf("%s has %s: %t", file, field, got)
			}
		}
	}

	delete(kinds[0].status().Properties, "due")
	if _, err := kindPages(kinds); err == nil {
		t.Error("two different statuses got one page")
	}
}

func TestEachCommandOfCobraHasASectionWithItsOwnFlags(t *testing.T) {
	page, err := commandsPage(func(words ...string) (string, error) {
		root, parent := &cobra.Command{Use: "holdfast"}, &cobra.Command{Use: "gitops"}
		leaf := &cobra.Command{Use: "plan", Run: func(*cobra.Command, []string) {}}
		root.PersistentFlags().String("context", "", "the global one")
		leaf.Flags().Bool("local", false, "its own")
		parent.AddCommand(leaf)
		root.AddCommand(parent)
		var out strings.Builder
		root.SetOut(&out)
		root.SetArgs(append(words, "--help"))
		err := root.Execute()
		return out.String(), err
	})
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{"\n## ": 3, "\n## holdfast gitops plan\n": 1, "the global one": 1, "its own": 1, "--help": 0, "Flags:": 2} {
		if got := strings.Count(page, text); got != want {
			t.Errorf("%q is there %d times, want %d:\n%s", text, got, want, page)
		}
	}
}

func TestEachFlagHasARowWithoutTheNameOfThisMachine(t *testing.T) {
	flags := flag.NewFlagSet("holder", flag.ContinueOnError)
	flags.Bool("all", false, "two\nlines")
	flags.String("identity", "laptop", "the pod")
	flags.Duration("wait", time.Second, "how long")
	var out strings.Builder
	flags.SetOutput(&out)
	flags.PrintDefaults()
	want := "| `--all` |  | two lines |\n| `--identity` | string | the pod (default: the host's name) |\n| `--wait` | duration | how long (default 1s) |\n"
	if diff := cmp.Diff(want, flagRows(out.String(), "laptop")); diff != "" {
		t.Error(diff)
	}
}
