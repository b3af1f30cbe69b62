package chart

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
)

func TestMain(m *testing.M) {
	ServeIfAsked()
	os.Exit(m.Run())
}

type (
	files  = map[string]string
	values = map[string]any
)

const chartYAML = "apiVersion: v2\nname: web\nversion: 1.0.0\n"

// archiveOf packs a chart named web.
func archiveOf(t *testing.T, own files) []byte {
	t.Helper()
	all := files{"Chart.yaml": chartYAML}
	maps.Copy(all, own)
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	packed := tar.NewWriter(zipped)
	for name, text := range all {
		errHeader := packed.WriteHeader(&tar.Header{Name: "web/" + name, Size: int64(len(text))})
		_, errText := packed.Write([]byte(text))
		if err := errors.Join(errHeader, errText); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(packed.Close(), zipped.Close()); err != nil {
		t.Fatal(err)
	}
	return archive.Bytes()
}

func open(t *testing.T, own files, release Options) *Chart {
	t.Helper()
	release.Name = "shop"
	c, err := NewRenderer(os.Args[0]).Open(t.Context(), "team", archiveOf(t, own), release)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// printing returns a chart with a ConfigMap that has the result of a template.
func printing(template string) files {
	return files{"templates/a.yaml": "kind: ConfigMap\nmetadata: {name: a}\ntext: |-\n  " + template}
}

func with(own files, name, text string) files {
	own[name] = text
	return own
}

// printed returns the texts of the rendered objects.
func printed(t *testing.T, c *Chart, given values) string {
	t.Helper()
	objects, err := c.Render(given)
	if err != nil {
		t.Fatal(err)
	}
	var texts []string
	for _, obj := range objects {
		texts = append(texts, fmt.Sprint(obj["text"]))
	}
	return strings.Join(texts, ",")
}

func TestATemplateSeesItsReleaseAndNothingElse(t *testing.T) {
	hooks := files{"templates/a.yaml": "{kind: Job, metadata: {annotations: {helm.sh/hook: 'test,pre-upgrade'}}, text: job}\n---\n" +
		"{kind: Pod, metadata: {annotations: {helm.sh/hook: test}}, text: test}"}
	for _, row := range []struct {
		says    string
		chart   files
		release Options
		want    string
	}{
		{"an upgrade", printing("{{.Release.IsUpgrade}} {{.Release.IsInstall}} {{.Release.Revision}}"), Options{IsUpgrade: true, Revision: 4}, "true false 4"},
		{"an install if no upgrade works", printing(`{{if .Release.IsUpgrade}}{{fail "no password"}}{{end}}a`), Options{IsUpgrade: true}, "a"},
		{"the names", printing("{{.Release.Namespace}}/{{.Release.Name}}"), Options{Namespace: "team"}, "team/shop"},
		{"the cluster's version", printing("{{.Capabilities.KubeVersion.Minor}}"), Options{KubeVersion: "v1.33.4-gke.1"}, "33"},
		{"the cluster's APIs", printing(`{{.Capabilities.APIVersions.Has "a.example/v1"}}`), Options{APIVersions: []string{"a.example/v1"}}, "true"},
		{"a digest in the version", printing("{{.Chart.Version}}"), Options{Version: "1.0.0+abc"}, "1.0.0+abc"},
		{"not the version of another archive", printing("{{.Chart.Version}}"), Options{Version: "0.9.0+abc"}, "1.0.0"},
		{"no Secret", printing(`{{lookup "v1" "Secret" "team" "token" | len}}`), Options{}, "0"},
		{"no address", printing(`[{{getHostByName "localhost"}}]`), Options{}, "[]"},
		{"no notes and no definitions", with(with(printing("a"), "templates/NOTES.txt", "Hello"), "crds/b.yaml", "text: b"), Options{}, "a"},
		{"the items of a list", files{"templates/a.yaml": "{kind: List, items: [{text: a}, {text: b}]}"}, Options{}, "a,b"},
		{"hooks without tests", hooks, Options{}, "job"},
		{"tests if they run", hooks, Options{Tests: true}, "job,test"},
		{"forbidden values if asked", with(printing("a"), "values.schema.json", "false"), Options{SkipSchema: true}, "a"},
	} {
		t.Run(row.says, func(t *testing.T) {
			if got := printed(t, open(t, row.chart, row.release), nil); got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestTwoRendersAreEqual(t *testing.T) {
	c := open(t, printing(`{{randAlphaNum 9}} {{uuidv4}} {{now}} {{htpasswd "a" "b"}} {{$ca := genCA "ca" 1}}`+
		`{{(genSignedCert "web" nil (list "web") 1 $ca).Cert}} {{keys (dict "a" 1 "b" 2 "c" 3 "d" 4)}}`), Options{})
	if first, second := printed(t, c, nil), printed(t, c, nil); first != second {
		t.Errorf("got %q, and then %q", first, second)
	}
}

// umbrella has the subchart db under the alias store.
var umbrella = files{
	"Chart.yaml":                 chartYAML + "dependencies: [{name: db, version: 1.0.0, alias: store, condition: store.enabled}]",
	"values.yaml":                "replicas: null",
	"templates/a.yaml":           `{{ with (.Values.pod).labels }}{{ end }}`,
	"values.schema.json":         `{"properties": {"apps": {"additionalProperties": {"$ref": "app.json"}}}}`,
	"app.json":                   `{"allOf": [{"properties": {"pod": {"properties": {"dns": {"properties": {"deep": {}}}}}}}]}`,
	"charts/db/Chart.yaml":       "apiVersion: v2\nname: db\nversion: 1.0.0",
	"charts/db/values.yaml":      "size: small",
	"charts/db/templates/b.yaml": `text: {{.Values.size}}{{$_ := set .Values "size" "changed"}}`,
}

func TestARenderLeavesNothingToTheNextOne(t *testing.T) {
	c := open(t, umbrella, Options{})
	for _, step := range []struct {
		store values
		want  string
	}{{values{"enabled": false}, ""}, {values{"size": "large"}, "large"}, {values{}, "small"}, {values{}, "small"}} {
		if got := printed(t, c, values{"store": step.store}); got != step.want {
			t.Errorf("%v: got %q, want %q", step.store, got, step.want)
		}
	}
}

func TestTheOutlineHasDefaultsTemplatesAndSchemas(t *testing.T) {
	outline, err := open(t, umbrella, Options{}).Outline(values{"apps": values{"main": values{}}})
	defaults, _ := json.Marshal(outline.Defaults)
	if want := `{"replicas":null,"store":{"global":{},"size":"small"}}`; err != nil || string(defaults) != want {
		t.Errorf("got %s, %v, want %s", defaults, err, want)
	}
	if got, want := fmt.Sprint(outline.Paths), "[apps.main.pod apps.main.pod.dns pod pod.labels replicas store.size]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAChartIsRefusedWithoutItsValues(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		fmt.Fprint(w, "{}")
	}))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "schema.json")
	if err := os.WriteFile(file, []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	schema := func(text string) files { return files{"values.schema.json": text} }
	const rejected, unusable = search.Rejected, search.Unusable
	for _, row := range []struct {
		says   string
		chart  files
		code   search.Code
		detail string
	}{
		{"a loop", printing("{{range until 100000}}{{range until 100000}}{{end}}{{end}}"), unusable, "more than 5s"},
		{"one large text", printing(`{{repeat 1000000000 "x"}}`), unusable, "more than 256 MiB"},
		{"a text that doubles", printing(`{{$a := "x"}}{{range until 30}}{{$a = cat $a $a}}{{end}}`), unusable, "more than 256 MiB"},
		{"a map in itself", printing(`{{$a := dict}}{{$_ := set $a "a" $a}}{{$a}}`), unusable, "more than 256 MiB"},
		{"a large result", printing(`{{repeat 17000000 "x"}}`), unusable, "more than 16 MiB"},
		{"a deep result", files{"templates/a.yaml": `a: {{repeat 200 "["}}{{repeat 200 "]"}}`}, unusable, "100 levels"},
		{"a $ref to an address", schema(`{"$ref": "` + server.URL + `/schema.json"}`), unusable, "$ref to an address"},
		{"a $schema at an address", schema(`{"$schema": "` + server.URL + `/schema.json"}`), unusable, "$ref to an address"},
		{"a $ref to a file", schema(`{"$ref": "file://` + file + `"}`), unusable, "$ref to an address"},
		{"a $ref to the $id of a subchart's schema", files{
			"values.schema.json":            `{"$ref": "` + server.URL + `/values.schema.json"}`,
			"charts/lib/Chart.yaml":         "apiVersion: v2\nname: lib\nversion: 1.0.0",
			"charts/lib/values.schema.json": `{"$id": "` + server.URL + `/values.schema.json", "properties": {"password": {"$ref": "text.json"}}}`,
			"charts/lib/text.json":          `{"pattern": "^a"}`,
		}, rejected, "forbids values.password"},
		{"a forbidden value", schema(`{"properties": {"password": {"pattern": "^a"}}}`), rejected, "forbids values.password"},
		{"fail", printing("{{fail .Values.password}}"), rejected, "web/templates/a.yaml:4 fails"},
		{"a value that is a bad template", printing(`{{tpl (print "{{" .Values.password) .}}`), rejected, "web/templates/a.yaml:4 fails"},
		{"the environment", printing(`{{env "PATH"}}`), rejected, "web/templates/a.yaml:4 fails"},
		{"bad YAML", files{"templates/a.yaml": "a: *{{.Values.password}}"}, rejected, "web/templates/a.yaml does not render YAML"},
	} {
		t.Run(row.says, func(t *testing.T) {
			_, err := open(t, row.chart, Options{}).Render(values{"password": "hunter2"})
			refusal, ok := errors.AsType[*search.Refusal](err)
			if !ok || refusal.Code != row.code || !strings.Contains(refusal.Detail, row.detail) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("got %#v, %v, want %s with %q", err, err, row.code, row.detail)
			}
		})
	}
	if n := requests.Load(); n > 0 {
		t.Errorf("the server got %d requests", n)
	}
}

func TestTheProcessHasNoEnvironmentAndCanOpenNothing(t *testing.T) {
	process := fmt.Sprintf("/proc/%d/", open(t, printing("a"), Options{}).session.Cmd.Process.Pid)
	environment, errEnvironment := os.ReadFile(process + "environ")
	limits, errLimits := os.ReadFile(process + "limits")
	if err := errors.Join(errEnvironment, errLimits); err != nil {
		t.Fatal(err)
	}
	if len(environment) > 0 || !strings.Contains(strings.Join(strings.Fields(string(limits)), " "), "Max open files 0 0") {
		t.Errorf("it has %d bytes of environment, and these limits:\n%s", len(environment), limits)
	}
}

func TestATeamWaitsOnlyForItsOwnCharts(t *testing.T) {
	renderer, archive := NewRenderer(os.Args[0]), archiveOf(t, printing("a"))
	try := func(team string, archive []byte, patience time.Duration) (*Chart, error) {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		t.Cleanup(cancel)
		return renderer.Open(ctx, team, archive, Options{})
	}
	if _, err := try("a", []byte("no archive"), time.Minute); !errors.As(err, new(*search.Refusal)) {
		t.Fatalf("got %v, want a refusal", err)
	}
	for _, team := range []string{"a", "b"} {
		c, err := try(team, archive, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := try(team, archive, 200*time.Millisecond); err == nil || !strings.HasPrefix(err.Error(), "wait") {
			t.Errorf("the second chart of %s: got %v, want it to wait", team, err)
		}
	}
}

func TestAnInterruptedRenderIsNoRefusal(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	c, err := NewRenderer(os.Args[0]).Open(ctx, "team", archiveOf(t, printing("{{range until 99999}}{{range until 99999}}{{end}}{{end}}")), Options{})
	cancel()
	if err == nil {
		_, err = c.Render(nil)
	}
	if !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
