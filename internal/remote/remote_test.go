package remote

import (
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

func kubeconfig(cluster, user string) []byte {
	return fmt.Appendf(nil, `apiVersion: v1
kind: Config
current-context: here
contexts:
- {name: here, context: {cluster: here, user: here}}
- {name: other, context: {cluster: here, user: other}}
clusters: [{name: here, cluster: {%s}}]
users:
- {name: here, user: {%s}}
- {name: other, user: {exec: {command: aws}}}
`, cluster, user)
}

func TestAKubeconfigMayNotReachIntoThePod(t *testing.T) {
	const server, token = "server: https://spoke.example", "token: hunter2"
	clean := string(kubeconfig(server, token))
	for _, row := range []struct {
		text []byte
		want string // in the error; "": none
	}{
		{[]byte(clean), ""},
		{[]byte("\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n")), ""},
		{[]byte(strings.NewReplacer("current-context: here\n", "", "- {name: other, context: {cluster: here, user: other}}\n", "").Replace(clean)), ""},
		{[]byte(strings.Replace(clean, "current-context: here\n", "", 1)), "current-context"},
		{kubeconfig(server, "exec: {command: /bin/hunter2}"), "exec"},
		{kubeconfig(server, `token: ""`), "no credential"},
		{kubeconfig(server, "auth-provider: {name: gcp}"), "auth-provider"},
		{kubeconfig(server, "tokenFile: /var/run/secrets/token"), "tokenFile"},
		{kubeconfig(server, "client-certificate: /a"), "client-certificate"},
		{kubeconfig(server, "client-key: /a"), "client-key"},
		{kubeconfig(server+", certificate-authority: /a", token), "certificate-authority"},
		{kubeconfig(server+", insecure-skip-tls-verify: true", token), "insecure-skip-tls-verify"},
		{kubeconfig("server: http://spoke.example", token), "https://"},
		{kubeconfig("server: https://me:hunter2@spoke.example", token), "without a user"},
		{[]byte("users: hunter2"), "not a kubeconfig"},
	} {
		_, err := Parse(row.text)
		if said := fmt.Sprint(err); (err == nil) != (row.want == "") || !strings.Contains(said, row.want) || strings.Contains(said, "hunter2") {
			t.Errorf("want %q, got %v, for\n%s", row.want, err, row.text)
		}
	}
}

// apiServer has the namespace kube-system below a path, as behind a proxy. Each other request is a watch without an end.
func apiServer(t *testing.T, uid string) func(token string) []byte {
	s := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.URL.Path == "/proxy/api/v1/namespaces/kube-system" {
			fmt.Fprintf(w, `{"apiVersion":"v1","kind":"Namespace","metadata":{"uid":%q}}`, uid)
			return
		}
		w.Header().Set("Saw", r.URL.Path+" "+r.Header.Get("Authorization"))
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}))
	t.Cleanup(s.Close)
	ca := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}))
	return func(token string) []byte {
		return kubeconfig("server: "+s.URL+"/proxy/, certificate-authority-data: "+ca, "token: "+token)
	}
}

func TestAConnectionFollowsItsKubeconfigWithinOneCluster(t *testing.T) {
	spoke, other, c := apiServer(t, "spoke"), apiServer(t, "other"), NewConnection("spoke")
	watch := func() (*http.Response, error) { return (&http.Client{Transport: c}).Get(c.Config().Host + "/watch") }
	if _, err := watch(); !utilnet.IsConnectionRefused(err) {
		t.Errorf("before the first check: %v", err)
	}
	var open *http.Response
	for _, token := range []string{"old", "new"} {
		if found, err := c.Check(t.Context(), spoke(token), "spoke"); err != nil || found.UID != "spoke" || c.Err() != nil {
			t.Fatalf("%+v, %v", found, err)
		}
		if open != nil {
			if _, err := io.ReadAll(open.Body); !utilnet.IsProbableEOF(err) {
				t.Errorf("the watch with the old token ends with %v, after which client-go lists again", err)
			}
		}
		var err error
		if open, err = watch(); err != nil || open.Header.Get("Saw") != "/proxy/watch Bearer "+token {
			t.Fatalf("%+v, %v", open, err)
		}
	}
	if _, err := c.Check(t.Context(), other("new"), "spoke"); !errors.Is(err, ErrOtherCluster) || c.Err() == nil {
		t.Errorf("another cluster: %v", err)
	}
	if _, err := watch(); !utilnet.IsConnectionRefused(err) {
		t.Errorf("after a failed check, an older credential is still used: %v", err)
	}
}
