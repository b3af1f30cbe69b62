package mirror

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestAnApplicationReportsTheCommitOfItsGitSource(t *testing.T) {
	for sync, want := range map[string]string{
		"null": "",
		"{revision: abc, comparedTo: {source: {repoURL: g}}}":                                       "abc",
		"{revisions: [1.0.0, abc], comparedTo: {sources: [{repoURL: h, chart: db}, {repoURL: g}]}}": "abc",
	} {
		var o unstructured.Unstructured
		if err := yaml.Unmarshal([]byte("status: {sync: "+sync+"}"), &o.Object); err != nil {
			t.Fatal(err)
		}
		if got := (Fetcher{Resource: Applications}).commitIn(&o); got != want {
			t.Errorf("%s: got %q, want %q", sync, got, want)
		}
	}
}
