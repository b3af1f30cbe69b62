package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/holdfast-gitops/holdfast/test/cluster/buildcache"
)

// ArgoCDServer is the component behind the page of Argo CD, and ArgoCDServerUser is its user in Kubernetes.
const (
	ArgoCDServer     = "argocd-server"
	ArgoCDServerUser = "system:serviceaccount:argocd:argocd-server"
)

// argoCDPassword is that of each user of the world's argocd-server.
const argoCDPassword = "only-on-loopback"

// argoCDCommand is the command that users type. It has a folder of its own, because bin/argocd is the program that git asks for a password.
const argoCDCommand = "bin/users/argocd"

// ArgoCDSession is a user who has signed in to argocd-server.
type ArgoCDSession struct{ url, token string }

// StartArgoCDServer starts argocd-server beside a running Argo CD, and signs in each of the users as an administrator. It builds the
// program if the cache has none. That takes minutes, so only stories with the label soak may call it.
func (w *World) StartArgoCDServer(ctx context.Context, users ...string) (map[string]ArgoCDSession, error) {
	controller := w.find(ApplicationController)
	if controller == nil {
		return nil, w.notRunning("start argocd-server beside", ApplicationController)
	}
	if err := w.installArgoCDServer(ctx); err != nil {
		return nil, fmt.Errorf("install argocd-server: %w", err)
	}
	if err := w.addArgoCDUsers(ctx, users); err != nil {
		return nil, fmt.Errorf("add the users of argocd-server: %w", err)
	}
	ports, err := w.ports.more(2)
	if err != nil {
		return nil, err
	}
	args := []string{
		"--insecure", "--address=127.0.0.1", fmt.Sprintf("--port=%d", ports[0]),
		"--metrics-address=127.0.0.1", fmt.Sprintf("--metrics-port=%d", ports[1]),
	}
	for _, arg := range controller.args { // both programs use the same namespace and servers
		if !strings.HasPrefix(arg, "--metrics-") {
			args = append(args, arg)
		}
	}
	url := "http://" + loopback(ports[0])
	env := append(w.argoCDEnv(), "KUBECONFIG="+w.Kubeconfig(ArgoCDServerUser))
	if err := w.run(ctx, component{name: ArgoCDServer, grace: time.Second, env: env, args: args, ready: w.answers(url + "/healthz")}); err != nil {
		return nil, err
	}
	sessions := map[string]ArgoCDSession{}
	for _, user := range users {
		if sessions[user], err = signInToArgoCD(ctx, url, user); err != nil {
			return nil, fmt.Errorf("sign in as %s: %w", user, err)
		}
	}
	return sessions, nil
}

// installArgoCDServer gives the world the program, and its user the rights that the manifests of Argo CD give.
func (w *World) installArgoCDServer(ctx context.Context) error {
	cache, err := openCache(w.options.Out)
	if err != nil {
		return err
	}
	built, err := cache.Get(ctx, buildcache.Program{Name: ArgoCDServer, Dir: pins(w.root, "argocdserver"), Package: ".", LDFlags: "-s -w"})
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(w.path(argoCDCommand)), 0o755); err != nil {
		return err
	}
	if err := (binaries{"bin/" + ArgoCDServer: built, argoCDCommand: built}).linkInto(w.path(".")); err != nil {
		return err
	}
	return w.addArgoCDAccount(ctx, ArgoCDServerUser,
		"base/server/argocd-server-role.yaml", "base/server/argocd-server-rolebinding.yaml",
		"cluster-rbac/server/argocd-server-clusterrole.yaml", "cluster-rbac/server/argocd-server-clusterrolebinding.yaml")
}

// ArgoCDCommand returns the command `argocd` with these arguments, signed in to the world's argocd-server as the user of the session.
func (w *World) ArgoCDCommand(ctx context.Context, session ArgoCDSession, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, w.path(argoCDCommand), args...)
	server := strings.TrimPrefix(session.url, "http://")
	cmd.Env = w.environment("ARGOCD_SERVER="+server, "ARGOCD_AUTH_TOKEN="+session.token, "ARGOCD_OPTS=--plaintext")
	return cmd
}

// addArgoCDUsers creates local accounts of Argo CD, which may do everything there.
func (w *World) addArgoCDUsers(ctx context.Context, users []string) error {
	hash, err := bcrypt.GenerateFromPassword([]byte(argoCDPassword), bcrypt.MinCost)
	if err != nil {
		return err
	}
	var accounts, passwords []string
	for _, user := range users {
		accounts = append(accounts, fmt.Sprintf("accounts.%s: login", user))
		passwords = append(passwords, fmt.Sprintf("accounts.%s.password: %q", user, hash))
	}
	return w.Apply(ctx, fmt.Sprintf(`---
{apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-cm, %[1]s}, data: {%[2]s}}
---
{apiVersion: v1, kind: Secret, metadata: {name: argocd-secret, %[1]s}, stringData: {%[3]s}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-rbac-cm, %[1]s}, data: {policy.default: "role:admin"}}`,
		"namespace: "+ArgoCDNamespace+", labels: {app.kubernetes.io/part-of: argocd}", strings.Join(accounts, ", "), strings.Join(passwords, ", ")))
}

func signInToArgoCD(ctx context.Context, url, user string) (ArgoCDSession, error) {
	answer, err := ArgoCDSession{url: url}.Call(ctx, http.MethodPost, "session", map[string]string{"username": user, "password": argoCDPassword})
	if err != nil {
		return ArgoCDSession{}, err
	}
	var session struct{ Token string }
	err = json.Unmarshal(answer, &session)
	return ArgoCDSession{url: url, token: session.Token}, err
}

// Call sends body as JSON to a path below /api/v1/, as the page does, and returns the answer. body may be nil.
func (s ArgoCDSession) Call(ctx context.Context, method, path string, body any) ([]byte, error) {
	var text bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&text).Encode(body); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, s.url+"/api/v1/"+path, &text)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	if s.token != "" {
		request.Header.Set("Authorization", "Bearer "+s.token)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %s: %s", method, path, response.Status, answer)
	}
	return answer, err
}
