// Package webhook receives the push webhooks of GitHub, GitLab, Gitea, Bitbucket and Azure DevOps.
//
// A notice only causes a fetch, and a look at open pull requests. So the package checks who sent it, and never reads its body.
package webhook

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

const (
	maxBody = 25 << 20 // bytes; GitHub sends no more

	// tokenLasts is how long a token is kept, so that a flood does not reach the API server.
	tokenLasts = 10 * time.Second
	maxTokens  = 10_000
	maxName    = 63 + 1 + 253
)

// Receiver answers POST /notices/NAMESPACE/GITPROVIDER.
type Receiver struct {
	Calls *prometheus.CounterVec

	notice func(provider types.NamespacedName, ofRequest bool)
	token  func(context.Context, types.NamespacedName) ([]byte, error)
	tokens *cache.LRUExpireCache
	asking sync.Mutex
}

// NewReceiver returns a Receiver that calls notice for each true webhook. token returns the secret of a GitProvider's
// webhook, or nil if it has none.
func NewReceiver(notice func(provider types.NamespacedName, ofRequest bool), token func(context.Context, types.NamespacedName) ([]byte, error)) *Receiver {
	return &Receiver{notice: notice, token: token, tokens: cache.NewLRUExpireCache(maxTokens),
		Calls: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "holdfast_gitmirror_notices_total", Help: "Push webhooks, by the HTTP status of the answer."}, []string{"code"})}
}

// Server returns the server for an address.
func (r *Receiver) Server(address string) *manager.Server {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /notices/{namespace}/{name}", func(w http.ResponseWriter, call *http.Request) {
		code, text := r.answer(w, call)
		r.Calls.WithLabelValues(strconv.Itoa(code)).Inc()
		w.WriteHeader(code)
		_, _ = io.WriteString(w, text+"\n") // the host shows it to the user
	})
	return &manager.Server{Name: "notices", ShutdownTimeout: new(time.Second), Server: &http.Server{Addr: address, Handler: routes,
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 30 * time.Second, WriteTimeout: 40 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 32 << 10}}
}

func (r *Receiver) answer(w http.ResponseWriter, call *http.Request) (code int, text string) {
	const wrong = "the secret or the name is wrong; compare with the key token of the Secret in spec.noticeSecretRef of the GitProvider"
	provider := types.NamespacedName{Namespace: call.PathValue("namespace"), Name: call.PathValue("name")}
	token, err := r.tokenOf(call.Context(), provider)
	switch {
	case err != nil:
		return http.StatusServiceUnavailable, "the secret cannot be read at the moment"
	case len(token) == 0:
		return http.StatusUnauthorized, wrong
	}
	sum := hmac.New(sha256.New, token)
	if _, err := io.Copy(sum, http.MaxBytesReader(w, call.Body, maxBody)); errors.As(err, new(*http.MaxBytesError)) {
		return http.StatusRequestEntityTooLarge, "the body has more than 25 MiB"
	} else if err != nil {
		return http.StatusBadRequest, "the body cannot be read"
	}
	if !proves(call, string(token), hex.EncodeToString(sum.Sum(nil))) {
		return http.StatusUnauthorized, wrong
	}
	r.notice(provider, isOfRequest(call.Header))
	return http.StatusOK, "gitmirror fetches"
}

// isOfRequest reports whether a webhook is about a pull request. Gitea sends GitHub's header too.
func isOfRequest(h http.Header) bool {
	return h.Get("X-GitHub-Event") == "pull_request" || h.Get("X-Gitlab-Event") == "Merge Request Hook"
}

// proves reports whether a call has the token, or the signature of its body, where one of the hosts puts it.
func proves(call *http.Request, token, signature string) bool {
	_, password, _ := call.BasicAuth()
	return slices.ContainsFunc([][2]string{
		{call.Header.Get("X-Hub-Signature-256"), "sha256=" + signature}, // GitHub, Gitea, Forgejo
		{call.Header.Get("X-Hub-Signature"), "sha256=" + signature},     // Bitbucket
		{call.Header.Get("X-Gitlab-Token"), token},
		{password, token}, // Azure DevOps
	}, func(pair [2]string) bool { return hmac.Equal([]byte(strings.TrimSpace(pair[0])), []byte(pair[1])) })
}

func (r *Receiver) tokenOf(ctx context.Context, provider types.NamespacedName) ([]byte, error) {
	r.asking.Lock()
	defer r.asking.Unlock()
	if token, known := r.tokens.Get(provider); known {
		return token.([]byte), nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	token, err := r.token(ctx, provider)
	if err == nil && len(provider.String()) <= maxName {
		r.tokens.Add(provider, token, tokenLasts)
	}
	return token, err
}
