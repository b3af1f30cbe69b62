package timer

import (
	"strings"
	"testing"
)

func TestTheInstallWarnsOfWhatAUnitLacks(t *testing.T) {
	for _, row := range []struct {
		says, plugin, variable string
		kind                   Kind
		want                   []string // in the only warning; nil: there is none
	}{
		{"nothing for a plain kubeconfig", "", "PATH", Systemd, nil},
		{"a plugin", "kubelogin", "", Systemd, []string{`runs "kubelogin"`, "systemctl edit holdfast-gitops-"}},
		{"a proxy", "", "https_proxy", SystemdUser, []string{"sets https_proxy,", "systemctl --user edit holdfast-gitops-"}},
		{"other authorities", "", "SSL_CERT_FILE", Systemd, []string{"sets SSL_CERT_FILE,"}},
	} {
		environment := map[string]string{row.variable: "http://bob:secret@proxy.example"}
		u := Timers{Source: source("site")}.units(row.kind)
		got := u.environmentWarnings(Options{ExecPlugin: row.plugin}, func(name string) string { return environment[name] })
		if len(got) != min(len(row.want), 1) {
			t.Fatalf("%s: %q", row.says, got)
		}
		for _, want := range row.want {
			if !strings.Contains(got[0], want) || strings.Contains(got[0], "secret") {
				t.Errorf("%s: %q, want %q", row.says, got[0], want)
			}
		}
	}
}
