package cluster

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/crypto/ssh"
)

// GiteaUser owns all repositories of a Gitea.
const GiteaUser = "team"

// nobody is the user that runs Gitea in the place of root, which Gitea refuses.
const nobody = 65534

// Gitea is a real Git host on loopback, over HTTPS and SSH.
type Gitea struct {
	Token      string // of GiteaUser
	Authority  string // of its certificate, PEM
	KnownHosts string
	HostKey    string            // as in authorized_keys
	Transport  http.RoundTripper // trusts Authority

	world      *World
	names      []string // on its certificate, besides those of loopback
	attr       *syscall.SysProcAttr
	https, ssh int
	dir        string
	password   string
	process    *process
}

// StartGitea starts the gitea that is on PATH. Its certificate is also valid for names. The caller must stop it.
func (w *World) StartGitea(ctx context.Context, names ...string) (g *Gitea, err error) {
	ca, err := newAuthority("holdfast test gitea") // a joined world has no authority
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AddCert(ca.cert)
	ports, errPorts := w.ports.more(2)
	dir, errDir := os.MkdirTemp("", "holdfast-gitea-") // only its owner may enter the world's folder
	if err := errors.Join(errPorts, errDir); err != nil {
		return nil, err
	}
	g = &Gitea{world: w, names: names, https: ports[0], ssh: ports[1], dir: dir, password: rand.Text(), Authority: string(ca.pem)}
	g.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	if err := g.start(ctx, ca); err != nil {
		return nil, errors.Join(err, g.Stop())
	}
	return g, nil
}

func (g *Gitea) start(ctx context.Context, ca *authority) (err error) {
	if g.attr, err = g.furnish(ca); err != nil {
		return err
	}
	if err := g.run(ctx, "migrate"); err != nil {
		return err
	}
	if err := g.AddUser(ctx, GiteaUser); err != nil {
		return err
	}
	if err := g.Up(ctx); err != nil {
		return err
	}
	g.Token, err = g.NewToken(ctx, GiteaUser)
	return err
}

// command returns the program, the arguments and the environment for a subcommand of Gitea.
func (g *Gitea) command(subcommand ...string) (program string, args, env []string) {
	args = append([]string{"--config=" + filepath.Join(g.dir, "app.ini")}, subcommand...)
	return filepath.Join(g.dir, "gitea"), args, g.world.environment("HOME="+g.dir, "TMPDIR="+g.dir, "GITEA_WORK_DIR="+g.dir)
}

// run runs a subcommand of Gitea to its end.
func (g *Gitea) run(ctx context.Context, subcommand ...string) error {
	program, args, env := g.command(subcommand...)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env, cmd.Dir, cmd.SysProcAttr = env, g.dir, g.attr
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("gitea %s: %w\n%s", subcommand[0], err, out)
	}
	return nil
}

// Up starts Gitea's server unless it runs, and waits until it answers.
func (g *Gitea) Up(ctx context.Context) (err error) {
	if g.process != nil {
		return nil
	}
	program, args, env := g.command("web")
	if g.process, err = startProcess("gitea", program, args, env, g.world.logFile("gitea"), g.attr); err != nil {
		return err
	}
	return g.process.waitReady(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		return g.Call(ctx, http.MethodGet, "/version", "", nil)
	})
}

// Down kills Gitea's server. Its repositories and users stay.
func (g *Gitea) Down() error {
	if g.process == nil {
		return nil
	}
	err := g.process.kill()
	g.process = nil
	return err
}

// AddUser creates a user, who has no access to any repository yet.
func (g *Gitea) AddUser(ctx context.Context, name string) error {
	return g.run(ctx, "admin", "user", "create", "--username="+name, "--password="+g.password, "--email="+name+"@example.org", "--must-change-password=false")
}

// NewToken returns a token with which a user can push, and which has these further scopes. A user has at most one.
func (g *Gitea) NewToken(ctx context.Context, user string, scopes ...string) (string, error) {
	all := strings.Join(append([]string{"write:repository"}, scopes...), `","`)
	var token struct{ SHA1 string }
	err := g.callAs(ctx, user, http.MethodPost, "/users/"+user+"/tokens", `{"name":"git","scopes":["`+all+`"]}`, &token)
	return token.SHA1, err
}

// RevokeToken deletes the token of a user.
func (g *Gitea) RevokeToken(ctx context.Context, user string) error {
	return g.callAs(ctx, user, http.MethodDelete, "/users/"+user+"/tokens/git", "", nil)
}

// furnish fills Gitea's folder, with a copy of the program, and returns how to run that.
func (g *Gitea) furnish(ca *authority) (*syscall.SysProcAttr, error) {
	found, err := exec.LookPath("gitea")
	if err != nil {
		return nil, err
	}
	program, errProgram := os.ReadFile(found)
	serving, errServing := ca.server("gitea", g.names...)
	hostKey, public, errKey := NewSSHKey()
	if err := errors.Join(errProgram, errServing, errKey); err != nil {
		return nil, err
	}
	g.HostKey = public
	g.KnownHosts = fmt.Sprintf("[127.0.0.1]:%d %s\n", g.ssh, public)
	attr := dieWithParent()

	// A process that another goroutine starts now would inherit the open copy of the program, which could then not run: "text file busy".
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	for name, content := range map[string][]byte{"gitea": program, "tls.crt": serving.cert, "tls.key": serving.key, "host.key": []byte(hostKey), "app.ini": fmt.Appendf(nil, `
[server]
PROTOCOL=https
CERT_FILE=%[1]s/tls.crt
KEY_FILE=%[1]s/tls.key
DOMAIN=127.0.0.1
HTTP_ADDR=127.0.0.1
HTTP_PORT=%[2]d
OFFLINE_MODE=true
START_SSH_SERVER=true
BUILTIN_SSH_SERVER_USER=git
SSH_SERVER_HOST_KEYS=%[1]s/host.key
SSH_LISTEN_HOST=127.0.0.1
SSH_LISTEN_PORT=%[3]d
SSH_PORT=%[3]d
[database]
DB_TYPE=sqlite3
SQLITE_JOURNAL_MODE=WAL
[security]
INSTALL_LOCK=true
; Each call of the API hashes the password, by default 50,000 times.
PASSWORD_HASH_ALGO=pbkdf2$100$50
[cron.update_checker]
ENABLED=false
[webhook]
ALLOWED_HOST_LIST=loopback
`, g.dir, g.https, g.ssh)} {
		err = errors.Join(err, os.WriteFile(filepath.Join(g.dir, name), content, 0o700), handOver(filepath.Join(g.dir, name)))
	}
	if os.Getuid() == 0 {
		attr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	return attr, errors.Join(err, handOver(g.dir))
}

// handOver gives a file of root to the user that runs Gitea.
func handOver(name string) error {
	if os.Getuid() != 0 {
		return nil
	}
	return os.Chown(name, nobody, nobody)
}

// Stop ends Gitea, and removes its files.
func (g *Gitea) Stop() error { return errors.Join(g.Down(), os.RemoveAll(g.dir)) }

// Addresses returns the host:port on which Gitea serves each protocol.
func (g *Gitea) Addresses() (https, ssh string) { return loopback(g.https), loopback(g.ssh) }

// HTTPS is the URL of a repository over HTTPS.
func (g *Gitea) HTTPS(repository string) string {
	return fmt.Sprintf("https://%s/%s/%s.git", loopback(g.https), GiteaUser, repository)
}

// SSH is the URL of a repository over SSH.
func (g *Gitea) SSH(repository string) string {
	return fmt.Sprintf("ssh://git@%s/%s/%s.git", loopback(g.ssh), GiteaUser, repository)
}

// Call sends JSON to a path below /api/v1, as GiteaUser. It decodes the answer into answer, unless that is nil.
func (g *Gitea) Call(ctx context.Context, method, path, body string, answer any) error {
	return g.callAs(ctx, GiteaUser, method, path, body, answer)
}

func (g *Gitea) callAs(ctx context.Context, user, method, path, body string, answer any) error {
	req, err := http.NewRequestWithContext(ctx, method, "https://"+loopback(g.https)+"/api/v1"+path, bytes.NewBufferString(body))
	if err != nil {
		return err
	}
	req.SetBasicAuth(user, g.password)
	req.Header.Set("Content-Type", "application/json")
	res, err := (&http.Client{Transport: g.Transport}).Do(req)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(res.Body)
	switch err = errors.Join(err, res.Body.Close()); {
	case res.StatusCode >= http.StatusMultipleChoices:
		return fmt.Errorf("%s %s: %s: %s", method, path, res.Status, text)
	case err != nil || answer == nil:
		return err
	}
	return json.Unmarshal(text, answer)
}

// NewSSHKey returns a new private key as PEM, and its public key as in authorized_keys.
func NewSSHKey() (private, public string, err error) {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return "", "", err
	}
	block, errBlock := ssh.MarshalPrivateKey(key, "")
	shown, errShown := ssh.NewPublicKey(key.Public())
	if err := errors.Join(errBlock, errShown); err != nil {
		return "", "", err
	}
	return string(pem.EncodeToMemory(block)), string(bytes.TrimSpace(ssh.MarshalAuthorizedKey(shown))), nil
}
