package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors/admission"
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
		_, err := checkAuthorFlags(authors.Options{Audit: row.audit})
		if row.want == "" && err != nil || row.want != "" && (err == nil || !strings.Contains(err.Error(), row.want)) {
			t.Errorf("%s: %v, want %q", row.says, err, row.want)
		}
	}
}

func TestWhatIsReceivedNowhereOpensNoPort(t *testing.T) {
	o := authors.Options{Audit: audit.ServerOptions{Address: "0"}, RemoteAudit: "0"}
	o.Admission.Address = "0"
	o, _ = checkAuthorFlags(o)
	by, err := authors.Listen(o, prometheus.NewRegistry(), logr.Discard())
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []*authors.Source{by.Own, by.Remote("spoke")} {
		if s.Admission != nil || s.Audit.Expected() || s.Audit.Received() {
			t.Errorf("%+v waits for authors", s)
		}
	}
}

func TestTheWaitForAnAuthorIsBounded(t *testing.T) {
	for wait, valid := range map[time.Duration]bool{-time.Second: false, 0: true, 30 * time.Second: true, 31 * time.Second: false} {
		if _, err := checkAuthorFlags(authors.Options{Wait: wait}); (err == nil) != valid {
			t.Errorf("%s: %v", wait, err)
		}
	}
}

func TestSeveralReplicasNeedASecretAndAURLEach(t *testing.T) {
	for _, row := range []struct{ peers, secret, urls, want string }{
		{"a=a:1,b=[::1]:1", "s", "https://a,https://b", "<nil>"},
		{"a=a:1,b=b:1", "", "https://a,https://b", "needs -witness-secret"},
		{"a=a:1,b=b:1", "s", "https://a", "2, not 1"},
		{"a=a:1,b:1", "s", "", `"b:1" must be`},
		{"a=a", "s", "", `"a=a" must be`},
	} {
		peers, err := parsePeers(row.peers)
		if err == nil {
			_, err = checkAuthorFlags(authors.Options{Peers: peers, Secret: row.secret, Admission: admission.ServerOptions{Address: ":1", URL: row.urls}})
		}
		if !strings.Contains(fmt.Sprint(err), row.want) {
			t.Errorf("%+v: %v", row, err)
		}
	}
}
