package why

import "testing"

func TestAWorkloadIsNotMirroredWhileItsAppHasAnOverride(t *testing.T) {
	for kind, want := range map[string]string{"Deployment": "Unknown Overridden", "ConfigMap": "Mirrored note:Overridden"} {
		q := question(t, deleted)
		q.Object.Kind = kind
		m := mirror(t, `protection: {overrides: [spec.images]}, files: [{object: {kind: `+kind+`, namespace: shop, name: web}, file: web.yaml}]`)
		for _, answer := range []Answer{FromStatus(q, m), Explain(q, []Mirror{m})} {
			if got := brief(answer); got != want {
				t.Errorf("%s: got %s, want %s", kind, got, want)
			}
		}
	}
}
