package command

import (
	"bytes"
	"strings"
	"testing"
)

func TestSuspendRefusesBadFlagsBeforeItReachesTheCluster(t *testing.T) {
	for flag, want := range map[string]string{
		"--for=0s":                             "at least 1s",
		"--for=-2h":                            "at least 1s",
		"--for=tomorrow":                       "invalid argument",
		"--reason=" + strings.Repeat("x", 257): "at most 256 characters",
	} {
		var out, errs bytes.Buffer
		code := Run(t.Context(), []string{"suspend", "team/web", flag, "--kubeconfig=/none"}, nil, &out, &errs)
		if code != exitUsage || !strings.Contains(errs.String(), want) {
			t.Errorf("%.20s: exit code %d, %q; want %q", flag, code, errs.String(), want)
		}
	}
}
