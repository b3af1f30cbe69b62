package webhook_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch/webhook"
)

// The secret, the bodies and their signatures are the examples in the documentation of GitHub and Bitbucket.
const (
	secret          = "It's a Secret to Everybody"
	githubBody      = "Hello, World!"
	githubSigned    = "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17"
	bitbucketBody   = "Hello World!"
	bitbucketSigned = "sha256=a4771c39fbe90f317c7824e83ddef3caae9cb3d976c214ace1f2937e133263c9"
)

// host calls a Receiver for which only shop/fleet has a secret.
type host struct {
	http.Handler
	noticed []string
	reads   int

	ofRequest bool
}

func newHost() *host {
	h := &host{}
	h.Handler = webhook.NewReceiver(func(p types.NamespacedName, ofRequest bool) {
		h.noticed, h.ofRequest = append(h.noticed, p.String()), ofRequest
	}, func(_ context.Context, p types.NamespacedName) ([]byte, error) {
		switch h.reads++; p.String() {
		case "shop/fleet":
			return []byte(secret), nil
		case "shop/unread":
			return nil, errors.New("the API server is away")
		}
		return nil, nil
	}).Server("").Server.Handler
	return h
}

func (h *host) post(ctx context.Context, provider, header, value, body string) int {
	call, answer := httptest.NewRequestWithContext(ctx, http.MethodPost, "/notices/"+provider, strings.NewReader(body)), httptest.NewRecorder()
	if call.Header.Set(header, value); header == "Authorization" {
		call.SetBasicAuth("anybody", value)
	}
	h.ServeHTTP(answer, call)
	return answer.Code
}

func TestOnlyAWebhookWithTheSecretCausesAFetch(t *testing.T) {
	for _, row := range []struct {
		says, provider, header, value, body string
		want                                int
	}{
		{"GitHub and Gitea", "shop/fleet", "X-Hub-Signature-256", githubSigned, githubBody, http.StatusOK},
		{"Bitbucket", "shop/fleet", "X-Hub-Signature", bitbucketSigned, bitbucketBody, http.StatusOK},
		{"GitLab", "shop/fleet", "X-Gitlab-Token", secret, "{}", http.StatusOK},
		{"Azure DevOps", "shop/fleet", "Authorization", secret, "{}", http.StatusOK},
		{"the signature of another body", "shop/fleet", "X-Hub-Signature-256", githubSigned, bitbucketBody, http.StatusUnauthorized},
		{"a wrong token", "shop/fleet", "X-Gitlab-Token", secret + "!", "{}", http.StatusUnauthorized},
		{"a wrong password", "shop/fleet", "Authorization", "", "{}", http.StatusUnauthorized},
		{"the secret of another GitProvider", "bank/fleet", "X-Gitlab-Token", secret, "{}", http.StatusUnauthorized},
		{"no secret on both sides", "bank/fleet", "X-Gitlab-Token", "", "{}", http.StatusUnauthorized},
		{"a secret that cannot be read", "shop/unread", "X-Gitlab-Token", secret, "{}", http.StatusServiceUnavailable},
		{"a body at the limit", "shop/fleet", "X-Gitlab-Token", secret, strings.Repeat(" ", 25<<20), http.StatusOK},
		{"a body past the limit", "shop/fleet", "X-Gitlab-Token", secret, strings.Repeat(" ", 25<<20+1), http.StatusRequestEntityTooLarge},
	} {
		t.Run(row.says, func(t *testing.T) {
			h := newHost()
			got := h.post(t.Context(), row.provider, row.header, row.value, row.body)
			if fetches := strings.Join(h.noticed, " ") == row.provider; got != row.want || fetches != (row.want == http.StatusOK) {
				t.Errorf("answered %d and told of %q, want %d", got, h.noticed, row.want)
			}
		})
	}
}

func TestAFloodReadsTheSecretOnce(t *testing.T) {
	h := newHost()
	for range 100 {
		h.post(t.Context(), "shop/fleet", "X-Gitlab-Token", "a guess", "{}")
	}
	if h.reads != 1 {
		t.Errorf("read it %d times", h.reads)
	}
}

func TestAWebhookSaysWhetherItIsAboutAPullRequest(t *testing.T) {
	for header, want := range map[[2]string]bool{
		{"X-GitHub-Event", "pull_request"}: true, {"X-GitHub-Event", "push"}: false,
		{"X-Gitlab-Event", "Merge Request Hook"}: true, {"X-Gitlab-Event", "Push Hook"}: false,
	} {
		h, call := newHost(), httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/notices/shop/fleet", nil)
		call.SetBasicAuth("anybody", secret)
		call.Header.Set(header[0], header[1])
		h.ServeHTTP(httptest.NewRecorder(), call)
		if len(h.noticed) != 1 || h.ofRequest != want {
			t.Errorf("%v: told of %v, of a request: %v", header, h.noticed, h.ofRequest)
		}
	}
}
