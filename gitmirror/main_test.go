package main

import (
	"strings"
	"testing"

	"github.com/go-logr/logr"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit"
)

func TestAReceiverNeedsItsFilesAndNoReceiverNone(t *testing.T) {
	for _, row := range []struct {
		says  string
		audit audit.ServerOptions
		want  string // in the error; "": none
	}{
		{"a receiver without a certificate", audit.ServerOptions{Address: ":9443"}, "are not set: -audit-tls-cert-file, -audit-tls-key-file, -audit-client-ca-file;"},
		{"a receiver without a key", audit.ServerOptions{Address: ":9443", CertFile: "c"}, "are not set: -audit-tls-key-file, -audit-client-ca-file;"},
		{"a receiver without client authorities", audit.ServerOptions{Address: ":9443", CertFile: "c", KeyFile: "k"}, "are not set: -audit-client-ca-file;"},
		{"a receiver with all files", audit.ServerOptions{Address: ":9443", CertFile: "c", KeyFile: "k", ClientCAFile: "a"}, ""},
		{"none", audit.ServerOptions{Address: "0"}, ""},
	} {
		err := settings{audit: row.audit}.check()
		if row.want == "" && err != nil || row.want != "" && (err == nil || !strings.Contains(err.Error(), row.want)) {
			t.Errorf("%s: %v, want %q", row.says, err, row.want)
		}
	}
}

func TestWhatIsReceivedNowhereOpensNoPort(t *testing.T) {
	by, err := listenForAuthors(settings{audit: audit.ServerOptions{Address: "0"}, admission: admissionSettings{address: "0"}}, nil, logr.Discard())
	if err != nil || by.audit != nil || by.admission != nil || by.facts == nil || by.facts.Expected() {
		t.Fatalf("%+v: %v", by, err)
	}
	if first, _ := by.facts.Received(); !first.IsZero() {
		t.Errorf("a fact arrived at %s", first)
	}
}
