package gitstore

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing/cache"
	"github.com/go-git/go-git/v5/plumbing/transport"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
	gitssh "github.com/go-git/go-git/v5/plumbing/transport/ssh"
	"github.com/go-git/go-git/v5/storage/filesystem"
)

// Credentials of a Git server. The zero value is anonymous. Over HTTP, a bearer token is preferred to a password.
type Credentials struct {
	Username    string
	Password    string // over SSH: of Identity, if it is encrypted
	BearerToken string
	Identity    string // private key for SSH, PEM
	KnownHosts  string // host keys for SSH, as in a known_hosts file
	Authorities string // for HTTPS, PEM, besides those of the machine
}

// CredentialsIn returns the credentials in the data of a Secret, with the keys of Flux or Argo CD.
func CredentialsIn(data map[string][]byte) Credentials {
	return Credentials{
		Username: string(data["username"]), Password: string(data["password"]), BearerToken: string(data["bearerToken"]),
		Identity: cmp.Or(string(data["identity"]), string(data["sshPrivateKey"])), KnownHosts: string(data["known_hosts"]),
		Authorities: string(data["ca.crt"]),
	}
}

// auth returns c as go-git wants it for an endpoint; nil is anonymous.
func (r *Repository) auth(c Credentials, at *transport.Endpoint) (transport.AuthMethod, error) {
	switch {
	case at.Protocol == "ssh":
		return r.sshAuth(c, at)
	case c.BearerToken != "":
		return &githttp.TokenAuth{Token: c.BearerToken}, nil
	case c.Username != "" || c.Password != "":
		return &githttp.BasicAuth{Username: c.Username, Password: c.Password}, nil
	}
	return nil, nil
}

// Options say how to connect to a repository.
type Options struct {
	// Credentials is called before every exchange, so that a rotated Secret is used at once. Nil means anonymous.
	Credentials func(context.Context) (Credentials, error)
	// Timeout bounds listing the refs and pushing, each. Default 30s.
	Timeout time.Duration
	// FetchTimeout bounds one fetch. The first one of a branch brings all its files. Default 10m.
	FetchTimeout time.Duration
	// Depth is how many commits the first fetch of a branch brings. Default MaxHistory.
	Depth int
}

// Repository is one remote repository and its objects on disk. It may be used by several goroutines.
type Repository struct {
	url  string
	dir  string
	opts Options

	connecting  sync.Mutex          // guards client and authorities
	client      transport.Transport // keeps its connections for the next exchange
	authorities string              // of client

	mu     sync.Mutex // guards store, which go-git does not
	store  *filesystem.Storage
	cached cache.Object // of store
}

// maxObjectCache bounds the decoded objects kept in memory.
const maxObjectCache = 16 * cache.MiByte

// Open returns the repository at rawURL with its objects in a folder of its own under dataDir. It does not connect to
// the server. A process opens a URL once and shares the Repository. The URL is http, https or ssh and carries no
// password, query or fragment.
func Open(dataDir, rawURL string, opts Options) (*Repository, error) {
	if err := checkURL(rawURL); err != nil {
		return nil, err
	}
	if opts.Timeout <= 0 {
		opts.Timeout = 30 * time.Second
	}
	if opts.FetchTimeout <= 0 {
		opts.FetchTimeout = 10 * time.Minute
	}
	sum := sha256.Sum256([]byte(rawURL))
	dir := filepath.Join(dataDir, hex.EncodeToString(sum[:12])+".git")
	if err := tidy(dir); err != nil {
		return nil, fmt.Errorf("tidy the object store: %w", err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("make the object store: %w", err)
	}
	cached := cache.NewObjectLRU(maxObjectCache)
	// Not with ExclusiveAccess: that lists every object anew after each one written.
	store := filesystem.NewStorage(osfs.New(dir), cached)
	if err := store.Init(); err != nil {
		return nil, fmt.Errorf("make the object store: %w", err)
	}
	return &Repository{url: rawURL, dir: dir, opts: opts, store: store, cached: cached}, nil
}

// clientFor returns a client that trusts the authorities of c.
func (r *Repository) clientFor(c Credentials) (transport.Transport, error) {
	r.connecting.Lock()
	defer r.connecting.Unlock()
	switch {
	case r.client != nil && r.authorities == c.Authorities:
	case strings.HasPrefix(r.url, "ssh:"):
		r.client = gitssh.NewClient(nil)
	default:
		over, err := newClient(c.Authorities)
		if err != nil {
			return nil, err
		}
		r.client = githttp.NewClientWithOptions(over, &githttp.ClientOptions{RedirectPolicy: githttp.FollowInitialRedirects})
	}
	r.authorities = c.Authorities
	return r.client, nil
}

func checkURL(raw string) error {
	u, err := url.Parse(raw)
	switch {
	case err != nil:
		return errors.New("the url does not parse; it must be https://host/path or ssh://user@host/path")
	case u.Scheme != "http" && u.Scheme != "https" && u.Scheme != "ssh", u.Host == "":
		return errors.New("the url must be https://host/path or ssh://user@host/path")
	case u.User != nil && (u.Scheme != "ssh" || strings.Contains(u.User.String(), ":")):
		return errors.New("the url must not carry credentials; put them into the Secret")
	case u.RawQuery != "" || u.Fragment != "":
		return errors.New("the url must not have a query or a fragment")
	}
	return nil
}

// What tidy allows to gather before it starts the store anew.
const (
	maxPacks     = 64
	maxFanOutDir = 400 // loose objects in one of the 256 folders; about 100 000 in all
)

// tidy removes what a killed fetch left in dir, and the whole store when it has gathered more than it should: it is a
// cache, and go-git has no way to repack it while it is in use.
func tidy(dir string) error {
	left, err := filepath.Glob(filepath.Join(dir, fetchPattern))
	if err != nil {
		return err
	}
	for _, f := range left {
		if err := os.Remove(f); err != nil {
			return err
		}
	}
	packs, err := filepath.Glob(filepath.Join(dir, "objects", "pack", "*.pack"))
	if err != nil {
		return err
	}
	// Hashes are spread evenly, so the size of this folder shows that of all.
	loose, err := filepath.Glob(filepath.Join(dir, "objects", "00", "*"))
	if err != nil {
		return err
	}
	if len(packs) > maxPacks || len(loose) > maxFanOutDir {
		return os.RemoveAll(dir)
	}
	return nil
}
