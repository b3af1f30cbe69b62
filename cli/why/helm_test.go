package why

import "testing"

func TestAnObjectOfAReleaseHasTheFileOfItsValues(t *testing.T) {
	const (
		released = `labels: {helm.toolkit.fluxcd.io/name: web, helm.toolkit.fluxcd.io/namespace: shop}, annotations: {meta.helm.sh/release-name: web}, `
		listed   = `fileCount: 1, files: [{object: {group: helm.toolkit.fluxcd.io, kind: HelmRelease, namespace: shop, name: web}, file: apps/release.yaml}]`
	)
	for _, row := range []struct {
		says, status string
		writes       bool
		want, file   string
	}{
		{"the GitTarget writes values", listed, true, "Mirrored", "apps/release.yaml"},
		{"it does not", listed, false, "NotMirrored Chart", ""},
		{"its status does not name the HelmRelease", another, true, "Unknown NotReported", ""},
	} {
		m := mirror(t, row.status)
		m.Target.Spec.Helm.WriteValues = row.writes
		answer := Explain(question(t, released+writtenBy("helm-controller")), []Mirror{m})
		if got := brief(answer); got != row.want || answer.Findings[0].File != row.file {
			t.Errorf("%s: got %s in %q", row.says, got, answer.Findings[0].File)
		}
	}
}
