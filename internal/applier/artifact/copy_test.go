package artifact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fluxcd/pkg/apis/meta"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	watcherv1 "github.com/fluxcd/source-watcher/api/v2/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"
)

var apps = types.NamespacedName{Namespace: "flux-system", Name: "apps"}

// generator returns one that makes the artifact apps with these fields.
func generator(t *testing.T, artifact string) *watcherv1.ArtifactGenerator {
	t.Helper()
	g := &watcherv1.ArtifactGenerator{}
	text := `{metadata: {namespace: flux-system, name: all, generation: 2}, spec: {artifacts: [{name: apps, ` + artifact + `}],
sources: [{alias: git, kind: GitRepository, name: fleet}, {alias: oci, kind: OCIRepository, name: base}]}}`
	if err := yaml.UnmarshalStrict([]byte(text), g); err != nil {
		t.Fatal(err)
	}
	return g
}

// rules returns the fields of an artifact for pairs such as "apps/** /".
func rules(pairs ...string) string {
	var all []string
	for _, pair := range pairs {
		from, to, _ := strings.Cut(pair, " ")
		all = append(all, fmt.Sprintf(`{from: "@git/%s", to: "@artifact%s"}`, from, to))
	}
	return `originRevision: "@git", copy: [` + strings.Join(all, ", ") + `]`
}

func TestAFolderOfAnArtifactIsOneOfTheRepository(t *testing.T) {
	for _, row := range []struct{ rule, artifact, folder, want string }{
		{"the contents of a folder", rules("infra/** /"), "configs", "infra/configs of [infra]"},
		{"a base and an overlay", rules("apps/base/** /base/", "apps/prod/** /prod/"), "prod", "apps/prod of [apps/base apps/prod]"},
		{"the whole repository", rules("** /"), "apps", "apps of [.]"},
		{"a folder in its own place", rules("apps/** /apps/"), ".", ". of [apps]"},
		{"a folder under another name", rules("deploy/** /app"), "app/web", "deploy/web of [deploy]"},
		{"a folder that keeps its name", rules("apps/base/ /", "apps/prod /"), "prod", "apps/prod of [apps/base apps/prod]"},
		{"a file", rules("apps/web.yaml /web.yaml", "apps/db.yaml /"), ".", "apps of [apps/web.yaml apps/db.yaml]"},
		{"the revision of the source", `revision: "@git", copy: [{from: "@git/a/**", to: "@artifact/", strategy: Overwrite}]`, ".", "a of [a]"},
		{"a path that leaves the repository", rules("../a/** /"), ".", "a of [a]"},
		{"a folder above the copy", rules("deploy/** /app/"), ".", "none"},
		{"a folder beside the copy", rules("deploy/** /app/"), "apps", "none"},
	} {
		c := Declared(apps, generator(t, row.artifact))
		folder, inside := c.InRepository(row.folder)
		got := fmt.Sprint(folder, " of ", c.Copied)
		if !inside {
			got = "none"
		}
		if got != row.want || c.Repository.String() != "flux-system/fleet" {
			t.Errorf("%s: %s in %s, want %s. %s", row.rule, got, c.Repository, row.want, c.Problem)
		}
	}
}

func TestOtherRulesAreRefusedByName(t *testing.T) {
	const origin = `originRevision: "@git", `
	for artifact, want := range map[string]string{
		rules("a/** /", "b/** /"):           `the rules for "@git/a/**" and "@git/b/**", which rearrange`,
		rules("a/*.yaml /"):                 `the rule for "@git/a/*.yaml", which is a pattern`,
		rules("a/prod.yaml /values.yaml"):   "may give a file another name",
		rules():                             "no rule",
		`copy: [{from: "@git/**", to: /}]`:  `set originRevision of the artifact to "@git"`,
		`copy: [{from: "@oci/**", to: /}]`:  "@oci, which is no GitRepository",
		`copy: [{from: "@typo/**", to: /}]`: "@typo, which is no GitRepository",
		`originRevision: "@oci", revision: "@git", copy: [{from: "@git/**", to: /}]`: "set originRevision",
		origin + `copy: [{from: "@git/**", to: /}, {from: "@oci/**", to: /}]`:        "both @git and @oci",
		origin + `copy: [{from: "@git/**", to: /, strategy: Merge}]`:                 "the strategy Merge",
		origin + `copy: [{from: "@git/**", to: /, exclude: ["*.md"]}]`:               "has exclude",
	} {
		if c := Declared(apps, generator(t, artifact)); c.Traced() || !strings.Contains(c.Problem, want) {
			t.Errorf("%s: %q lacks %q", artifact, c.Problem, want)
		}
	}
	g := generator(t, rules("** /"))
	g.Spec.PathPattern = "@git/apps/{app}"
	if c := Declared(apps, g); !strings.Contains(c.Problem, "spec.pathPattern") {
		t.Errorf("with a pattern: %q", c.Problem)
	}
}

func TestACopyLagsUntilItsGeneratorHasMadeIt(t *testing.T) {
	repository := &sourcev1.GitRepository{Status: sourcev1.GitRepositoryStatus{Artifact: &meta.Artifact{Revision: "main@sha1:2"}}}
	from := func(revision string) *meta.Artifact {
		return &meta.Artifact{Revision: "latest@sha256:1", Metadata: map[string]string{watcherv1.ArtifactOriginRevisionAnnotation: revision}}
	}
	for _, row := range []struct {
		rule       string
		artifact   *meta.Artifact
		ready      metav1.ConditionStatus
		generation int64
		lags       bool
	}{
		{"the same commit", from("main@sha1:2"), metav1.ConditionTrue, 2, false},
		{"the same commit as its revision", &meta.Artifact{Revision: "main@sha1:2"}, metav1.ConditionTrue, 2, false},
		{"another artifact of the generator has failed", from("main@sha1:2"), metav1.ConditionFalse, 2, false},
		{"an older commit", from("main@sha1:1"), metav1.ConditionTrue, 2, true},
		{"older rules", from("main@sha1:2"), metav1.ConditionTrue, 1, true},
		{"a copy is being made", from("main@sha1:2"), metav1.ConditionUnknown, 2, true},
		{"no artifact", nil, metav1.ConditionTrue, 2, true},
	} {
		g := generator(t, rules("** /"))
		g.Status.Conditions = []metav1.Condition{{Type: meta.ReadyCondition, Status: row.ready, ObservedGeneration: row.generation}}
		e := &sourcev1.ExternalArtifact{ObjectMeta: metav1.ObjectMeta{Namespace: apps.Namespace, Name: apps.Name}}
		e.Status.Artifact = row.artifact
		if got := Of(e, g).Lags(repository); got != row.lags {
			t.Errorf("%s: lags is %v", row.rule, got)
		}
	}
}

func TestAnArtifactCannotNameTheGeneratorOfAnotherNamespace(t *testing.T) {
	e := &sourcev1.ExternalArtifact{ObjectMeta: metav1.ObjectMeta{Namespace: "team"}}
	for namespace, want := range map[string]bool{"": true, "team": true, "flux-system": false} {
		e.Spec.SourceRef = &meta.NamespacedObjectKindReference{Kind: watcherv1.ArtifactGeneratorKind, Namespace: namespace, Name: "all"}
		if _, got := GeneratorOf(e); got != want {
			t.Errorf("in %q: %v", namespace, got)
		}
	}
}
