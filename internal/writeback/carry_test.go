package writeback

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

const password = "s3cr@t:horse"

// filled returns the live object of a document. In a text, PW stands for the password.
func filled(t *testing.T, document string) map[string]any {
	t.Helper()
	obj, err := yamledit.Decode([]byte(strings.NewReplacer("${P}", password, "PW", password, "${PIN}", "x7", "${ZONE}", "eu-west-1").Replace(document)))
	if err != nil {
		t.Fatal(err)
	}
	return obj
}

func thing(name, spec string) string {
	return "apiVersion: v1\nkind: Thing\nmetadata: {name: " + name + "}\nspec: {" + spec + "}\n"
}

func TestAValueTakesItsVariableAlong(t *testing.T) {
	const refused = ""
	for _, row := range []struct{ rule, git, edited, want string }{
		{"a renamed entry", `env: [{name: A, value: "${P}"}]`, `env: [{name: B, value: "PW"}]`, `env: [{name: B, value: "${P}"}]`},
		{"a renamed key with a short value", `a: "${PIN}"`, `b: x7`, `b: "${PIN}"`},
		{"a moved text around it", `a: "db://me:${P}@db"`, `b: {c: ["db://me:PW@db"]}`, `b: {c: ["db://me:${P}@db"]}`},
		{"a new order", `env: [{name: A, value: "${PIN}"}, {name: B, value: x7}]`, `env: [{name: B, value: x7}, {name: A, value: x7}]`,
			`env: [{name: B, value: x7}, {name: A, value: "${PIN}"}]`},
		{"a renamed parent of equal values", `a: {b: x7, c: "${PIN}"}`, `z: {c: x7}`, `z: {c: "${PIN}"}`},
		{"another element of its list", `args: [-p, "${P}", -v]`, `args: [-q, -p, "PW"]`, `args: [-q, -p, "${P}"]`},
		{"an exchange", `a: "${P}", b: other`, `a: other, b: "PW"`, `a: other, b: "${P}"`},
		{"a copy of a secret", `a: "${P}"`, `a: "PW", b: "PW"`, `a: "${P}", b: "${P}"`},
		{"a short value is the same by chance", `a: "${PIN}"`, `a: x7, b: x7`, `a: "${PIN}", b: x7`},
		{"an inline value is no secret", `a: "${ZONE}"`, `a: eu-west-1, b: eu-west-1`, `a: "${ZONE}", b: eu-west-1`},
		{"a removed field", `a: "${P}", b: c`, `b: c`, `b: c`},
		{"another line of its text", `a: "l=1\np=${P}\n"`, `a: "n=0\nl=2\np=PW\n"`, `a: "n=0\nl=2\np=${P}\n"`},
		{"the text behind it", `a: "${ZONE}/web:1"`, `a: "eu-west-1/web:2"`, `a: "${ZONE}/web:2"`},
		{"the text before it", `a: "db://me:${P}"`, `a: "db://you:PW"`, `a: "db://you:${P}"`},
		{"a longer value is refused", `a: "me:${P}@db"`, `a: "me:PW@2@db"`, refused},
		{"so is another value in its line", `a: "l=1\np=${P}\n"`, `a: "l=1\np=other\n"`, refused},
		{"a move into a longer text is refused whole", `a: "${P}"`, `b: "pass=PW"`, refused},
		{"so is a part of a text", `a: "${PIN}:${P}@${ZONE}"`, `a: "x7:PW@eu-west-1", b: "PW"`, refused},
		{"and a key", `a: "${P}"`, `a: "PW", "PW": b`, refused},
		{"and an exchange of short values", `a: "${PIN}", b: c`, `a: c, b: x7`, refused},
	} {
		t.Run(row.rule, func(t *testing.T) {
			git, edited := thing("app", row.git), filled(t, thing("app", row.edited))
			in := Intent{Object: object.Identity{Kind: "Thing", Name: "app"}, Whole: edited, Changes: object.Diff(filled(t, git), edited)}
			for _, s := range []v1alpha1.Substitution{v1alpha1.SubstitutionAlways, v1alpha1.SubstitutionMaybe, ""} { // "": no trigger
				files := &folder{files: map[string]string{"app.yaml": git}}
				got, err := NewPlanner(1, kustomize.Build).Plan(".", Reading{Settings: render.Settings{Substitution: s, Variables: map[string]string{"ZONE": "eu-west-1"}}}, files, nil, []Intent{in})
				if err != nil {
					t.Fatal(err)
				}
				if row.want == refused {
					if len(got.Files) > 0 || len(got.Refused) != 1 || strings.Contains(got.Refused[0].Reason, password) {
						t.Errorf("%q: wrote %s, refused %v", s, got.Files, got.Refused)
					}
					continue
				}
				doc, _ := yamledit.Decode(got.Files["app.yaml"])
				want, err := yamledit.Decode([]byte(thing("app", row.want)))
				if diff := cmp.Diff(want, doc); err != nil || diff != "" || len(got.Refused) > 0 {
					t.Errorf("%q: %v, refused %v\n%s", s, err, got.Refused, diff)
				}
			}
		})
	}
}

func TestValuesAreLearnedFromLiveFields(t *testing.T) {
	const patch = `{resources: [app.yaml], patches: [{target: {kind: Thing}, patch: '[{"op":"add","path":"/spec/a","value":"${P}"}]'}]}`
	for _, row := range []struct{ rule, git, kustomization, live, want string }{
		{"a whole field", `a: "${P}"`, "", `a: "PW"`, password},
		{"a part beside an escaped variable", `a: "$${HOME} ${P}"`, "", `a: "${HOME} PW"`, password},
		{"a number", `a: "${P}"`, "", `a: 12345678`, "12345678"},
		{"seven characters are too few", `a: "${P}"`, "", `a: seven77`, ""},
		{"a default is in Git", `a: "${P:=not-a-secret}"`, "", `a: not-a-secret`, ""},
		{"a variable that Flux has left", `a: "${PASSWORD}"`, "", `a: "${PASSWORD}"`, ""},
		{"a line of a text that was changed", `a: "level=1\npass=${P}\n"`, "", `a: "level=2\npass=PW\n"`, password},
		{"an element, but not its neighbour", `a: [--password, "${P}"]`, "", `a: [-v, --password, "PW"]`, password},
		{"below a name with a variable", `a: [{name: "${APP}", b: "${P}"}]`, "", `a: [{name: web, b: "PW"}]`, password},
		{"a variable for a whole map", `a: "${P}"`, "", `a: {b: "PW"}`, password},
		{"an inline patch", `b: c`, patch, `a: "PW"`, password},
	} {
		t.Run(row.rule, func(t *testing.T) {
			f := &folder{files: map[string]string{"apps/app.yaml": thing("app", row.git)}}
			if row.kustomization != "" {
				f.files["apps/kustomization.yaml"] = row.kustomization
			}
			templates, err := rendered(t, f).Templates(true)
			got := ""
			for _, s := range templates.Substitutes(filled(t, thing("app", row.live))) {
				got += s.Value
			}
			if err != nil || got != row.want {
				t.Errorf("learned %q, %v", got, err)
			}
		})
	}
}
