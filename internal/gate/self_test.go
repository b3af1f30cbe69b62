package gate

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAChangeOfASourceNeedsAnApprovalIfItTrustsOrAllowsMore(t *testing.T) {
	for _, c := range []struct{ now, next, want string }{
		{"source: {url: a}", "source: {url: b}", "source.url becomes b"},
		{"source: {ref: a, path: a, interval: 1m}", "{source: {ref: refs/heads/a, path: ./a/}, sync: {automated: true}}", ""},
		{"source: {ref: main, path: a}", "source: {ref: mian}", "source.ref becomes mian; source.path becomes ."},
		{"source: {secretRef: {name: a}}", "{}", "source.secretRef becomes (none)"},
		{"{}", "source: {knownHostsRef: {name: a}}", "source.knownHostsRef becomes a"},
		{"source: {trustedKeysRef: {name: a}}", "source: {trustedKeysRef: {name: b}}", "source.trustedKeysRef becomes b"},
		{"source: {signedCommitsRequired: true}", "{}", "source.signedCommitsRequired becomes false"},
		{"{}", "source: {signedCommitsRequired: true}", ""},
		{"safety: {mode: Enforce}", "safety: {mode: Report}", "safety.mode becomes Report"},
		{"safety: {mode: Report, prune: true, allowEmpty: true}", "{}", ""},
		{"{}", "safety: {allow: [Create, Update, NoOp]}", ""},
		{"safety: {allow: [Update]}", "{}", "safety.allow becomes [Create Update]"},
		{"{}", "safety: {prune: true, allowEmpty: true}", "safety.prune becomes true; safety.allowEmpty becomes true"},
		{"safety: {maximumDeletes: 1}", "safety: {maximumDeletes: 2}", "safety.maximumDeletes becomes 2"},
		{"safety: {maximumDeletes: 1}", "safety: {maximumDeletes: 1}", ""},
		{"safety: {maximumDeletes: 0}", "{}", "safety.maximumDeletes becomes unlimited"},
		{"safety: {protectedResources: [A/a, B/b]}", "safety: {protectedResources: [B/b]}", "safety.protectedResources becomes [B/b]"},
		{"safety: {protectedResources: [B/b]}", "safety: {protectedResources: [A/a, B/b], maximumDeletes: 9}", ""},
	} {
		spec := func(text string) (spec v1alpha1.GitOpsSourceSpec) {
			if err := yaml.UnmarshalStrict([]byte(text), &spec); err != nil {
				t.Fatal(err)
			}
			return spec
		}
		if got := Loosens(spec(c.now), spec(c.next)); got != c.want {
			t.Errorf("from %s to %s: %q, want %q", c.now, c.next, got, c.want)
		}
	}
}
