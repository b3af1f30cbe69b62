package editable

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

var begin = time.Unix(1000, 0)

func decoded(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	content, err := yamledit.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return &unstructured.Unstructured{Object: content}
}

// deployed is a ConfigMap of the HelmRelease web, of which helm-controller owns the key a.
type deployed struct{ at, data, annotations, managers string }

func (d deployed) live(t *testing.T) *unstructured.Unstructured {
	t.Helper()
	return decoded(t, fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, data: {%s}, metadata: {name: web, namespace: shop, uid: u, annotations: {%s},
  labels: {helm.toolkit.fluxcd.io/name: web, helm.toolkit.fluxcd.io/namespace: shop},
  managedFields: [{manager: helm-controller, operation: Apply, time: %q, fieldsV1: {"f:data": {"f:a": {}}}}, %s]}}`, d.data, d.annotations, d.at, d.managers))
}

func releasesOf(inGit string, mirrored ...*unstructured.Unstructured) []Release {
	return Releases(target.Spec{}, Folder{}, mirrored, func(Release) string { return inGit })
}

func TestWhichChangeCausesARender(t *testing.T) {
	const helmRelease = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: web, namespace: shop}, status: {%s}}"
	for _, row := range []struct {
		rule, inGit, status string
		live                deployed
		want                bool
	}{
		{"none", "a", "", deployed{}, false},
		{"an edit", "a", "", deployed{data: "b: new", managers: "{manager: kubectl, time: later}"}, false},
		{"a condition of the HelmRelease", "a", "conditions: []", deployed{}, false},
		{"an upgrade", "a", "", deployed{at: "later"}, true},
		{"an upgrade that changes no object", "a", "lastAttemptedRevision: 2.0.0", deployed{}, true},
		{"a push to its files", "b", "", deployed{}, true},
	} {
		var b Book
		b.Observe(begin, releasesOf("a", deployed{}.live(t), decoded(t, fmt.Sprintf(helmRelease, ""))))
		b.Take(begin, b.Due(begin)[0], Result{})
		b.Observe(begin, releasesOf(row.inGit, row.live.live(t), decoded(t, fmt.Sprintf(helmRelease, row.status))))
		if len(b.Due(begin)) > 0 || (len(b.Due(begin.Add(time.Hour))) > 0) != row.want {
			t.Errorf("%s: due at once %v, and later %v", row.rule, b.Due(begin), b.Due(begin.Add(time.Hour)))
		}
	}
}

func TestWhichReleasesAreRendered(t *testing.T) {
	if got := releasesOf("", deployed{}.live(t)); len(got) > 0 {
		t.Errorf("one of another folder: %v", got)
	}
	if got := releasesOf("a", deployed{annotations: "helm.sh/hook: pre-install"}.live(t)); len(got) > 0 {
		t.Errorf("one with only a hook: %v", got)
	}
}

func TestAChartThatCannotBeHadIsTriedLessAndLess(t *testing.T) {
	var b Book
	release := releasesOf("a", deployed{}.live(t))[0]
	b.Observe(begin, []Release{release})
	down := Result{Findings: []Finding{NotRendered(release, release.Objects, Failure{Err: errors.New("status 503")})}}
	var tries []int
	for second := range 1200 {
		now := begin.Add(time.Duration(second) * time.Second)
		if len(b.Due(now)) == 0 {
			continue
		}
		b.Take(now, release, down)
		tries = append(tries, second)
		if listed := b.List().Status; (listed.Count == 1) != (len(tries) > 1) || listed.Count+listed.Unchecked != 1 {
			t.Fatalf("after try %d: %+v", len(tries), listed)
		}
	}
	if want := []int{0, 2, 6, 14, 30, 62, 126, 254, 510, 810, 1110}; !slices.Equal(tries, want) {
		t.Errorf("tried at %v, want %v", tries, want)
	}
	name := v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "shop", Name: "web"}
	b.Take(begin, release, Result{Postponed: true})
	if got := b.List().CauseOf(name); got != v1alpha1.UneditableChartUnavailable {
		t.Errorf("after a postponed render: %q", got)
	}
	b.Take(begin, release, Result{})
	if b.List().CauseOf(name) != "" || len(b.Due(begin.Add(time.Hour))) > 0 {
		t.Errorf("after a good render: %+v", b.List().Status)
	}
}

func TestTheListIsBoundedAndBeginsWithMissingHosts(t *testing.T) {
	var b Book
	release := releasesOf("a", deployed{}.live(t))[0]
	b.Observe(begin, []Release{release})
	findings := slices.Repeat([]Finding{Differs(release.Objects[0], &search.Refusal{})}, 100)
	hosts := slices.Repeat([]v1alpha1.MissingHost{{Host: "charts.example"}}, 100)
	b.Take(begin, release, Result{Findings: append(findings, NotRendered(release, nil, Failure{Hosts: hosts}))})
	got := b.List().Status
	if got.Count != 101 || len(got.Parts) != v1alpha1.MaxUneditableParts || len(got.MissingHosts) != v1alpha1.MaxMissingHosts {
		t.Errorf("%d counted, %d listed, %d hosts", got.Count, len(got.Parts), len(got.MissingHosts))
	}
	if want := "gitmirror may not pull its chart from charts.example"; got.Parts[0].Reason != want {
		t.Errorf("it begins with %q", got.Parts[0].Reason)
	}
	b.Observe(begin, nil)
	if got := b.List().Status; got.Count > 0 {
		t.Errorf("a release that is gone leaves %d", got.Count)
	}
}

func TestWhichObjectDiffersFromItsRender(t *testing.T) {
	const ofKubectl = `{manager: kubectl, operation: Update, fieldsV1: {"f:data": {"f:b": {}}}}`
	rendered := []map[string]any{decoded(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {a: one}}").Object}
	for _, row := range []struct {
		rule     string
		live     deployed
		edited   []string
		rendered []map[string]any
		want     string
	}{
		{"not an equal one", deployed{data: "a: one"}, nil, rendered, "no"},
		{"one with another value of the applier", deployed{data: "a: two"}, nil, rendered, "data.a"},
		{"not for a field of another manager", deployed{data: "a: one, b: new", managers: ofKubectl}, nil, rendered, "no"},
		{"not for an edit that the applier has kept", deployed{data: "a: two"}, []string{"data.a"}, rendered, "no"},
		{"one that the chart lacks", deployed{data: "a: one"}, nil, nil, ""},
	} {
		release := releasesOf("a", row.live.live(t))[0]
		release.Edited = map[v1alpha1.ObjectReference][]string{{Kind: "ConfigMap", Namespace: "shop", Name: "web"}: row.edited}
		got := "no"
		if refusal := release.Compare(row.rendered, release.Objects[0]); refusal != nil {
			got = refusal.Field.String()
		}
		if got != row.want {
			t.Errorf("%s: %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestTheHostsOfRemoteBasesAreMissingHosts(t *testing.T) {
	var b Book
	omitted := []*render.Problem{{Code: render.Remote, Hosts: []string{"a.example", "b.example"}}}
	b.TakeFolder(begin, OfFolder(target.Spec{}, &render.Snapshot{Omitted: omitted}, nil))
	got := b.List().Status
	if len(got.MissingHosts) != 2 || got.Parts[0].Cause != v1alpha1.UneditableHostNotListed || b.FolderDue(begin.Add(time.Hour)) {
		t.Errorf("got %+v", got)
	}
}

func TestWhatAFolderRefusesAlready(t *testing.T) {
	const configMap = "{apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: shop}}"
	spec := target.Spec{Folder: "apps/web", Resources: []target.Resource{{Kind: "ConfigMap"}}}
	for _, row := range []struct {
		rule  string
		files rendertest.Files
		want  string
	}{
		{"nothing in a good one", rendertest.Files{"apps/web/a.yaml": configMap}, "[]"},
		{"helmCharts", rendertest.Files{"apps/web/kustomization.yaml": "helmCharts: [{name: db}]"}, "[Chart apps/web/kustomization.yaml]"},
		{"a broken file", rendertest.Files{"apps/web/a.yaml": "kind: ["}, "[Unreadable apps/web/a.yaml]"},
		{"two documents, once", rendertest.Files{"apps/web/a.yaml": configMap, "apps/web/b.yaml": configMap}, "[Duplicate apps/web/b.yaml]"},
		{"not the file of another GitTarget", rendertest.Files{"apps/web/a.yaml": configMap, "apps/db/a.yaml": "kind: ["}, "[]"},
	} {
		s, err := render.New(10, kustomize.Build).Render(spec.Folder, render.Settings{From: "apps"}, row.files.In(spec.Folder))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, found := range OfFolder(spec, s, []string{"apps/db"}).Findings {
			got = append(got, string(found.Code), found.File)
		}
		if fmt.Sprint(got) != row.want {
			t.Errorf("%s: %v, want %s", row.rule, got, row.want)
		}
	}
}
