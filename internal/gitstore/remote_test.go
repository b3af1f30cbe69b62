package gitstore_test

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/gitstore/gitstoretest"
)

func TestWalkFindsACommitUnderSomebodyElsesPush(t *testing.T) {
	s := gitstoretest.New(t)
	base := s.Push("main", "bob", "start", map[string]string{"a": "1"})
	r := open(t, s)
	ours := commit(t, r, fetch(t, r), map[string]string{"a": "2"})
	push(t, r, base, ours)
	s.Push("main", "bob", "on top", map[string]string{"b": "1"})
	tip := fetch(t, r)
	for _, row := range []struct {
		says, stop string
		most       int
		want       string
	}{
		{"to the beginning", "", 9, "on top, update something, start"},
		{"not to the stop", base, 9, "on top, update something"},
		{"no further than it is asked", "", 2, "on top, update something"},
		{"nothing above the tip", tip, 9, ""},
	} {
		t.Run(row.says, func(t *testing.T) {
			var seen []string
			err := r.Walk(tip, row.stop, func(_, message string) bool {
				seen = append(seen, strings.TrimSpace(message))
				return len(seen) < row.most
			})
			if got := strings.Join(seen, ", "); err != nil || got != row.want {
				t.Errorf("saw %q, %v, want %q", got, err, row.want)
			}
		})
	}
}

func TestAFetchFollowsABranchThatWasRewritten(t *testing.T) {
	s := gitstoretest.New(t)
	s.Push("main", "bob", "start", map[string]string{"a": "1"})
	r := open(t, s)
	old := fetch(t, r)
	s.Git("update-ref", "-d", "refs/heads/main")
	s.Git("reflog", "expire", "--expire=now", "--all")
	s.Git("gc", "--quiet", "--prune=now")
	rewritten := s.Push("main", "bob", "another start", map[string]string{"b": "1"})
	if got := fetch(t, r); got != rewritten {
		t.Fatalf("fetched %s, want %s", got, rewritten)
	}
	var moved *gitstore.MovedError
	if err := r.Push(t.Context(), "main", old, []gitstore.Commit{commit(t, r, old, map[string]string{"a": "2"})}); !errors.As(err, &moved) {
		t.Errorf("a push on the old history = %v, want moved", err)
	}
	push(t, r, rewritten, commit(t, r, rewritten, map[string]string{"b": "2"}))
	s.Fsck()
}

func TestErrorsTellWhatIsWrongAndNeverTheCredentials(t *testing.T) {
	s := gitstoretest.New(t)
	s.Push("main", "bob", "start", map[string]string{"a": "1"})
	closed := httptest.NewServer(http.NotFoundHandler())
	closed.Close()
	notGit := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<html>log in</html>") }))
	defer notGit.Close()
	fixed := func(c gitstore.Credentials) func(context.Context) (gitstore.Credentials, error) {
		return func(context.Context) (gitstore.Credentials, error) { return c, nil }
	}
	const secret = "wrong-s3cret"
	for _, row := range []struct {
		says, url string
		creds     gitstore.Credentials
		want      error
	}{
		{"a wrong password", s.URL, gitstore.Credentials{Username: "holdfast", Password: secret}, gitstore.ErrAuthentication},
		{"a wrong token", s.URL, gitstore.Credentials{BearerToken: secret}, gitstore.ErrAuthentication},
		{"no credentials", s.URL, gitstore.Credentials{}, gitstore.ErrAuthentication},
		{"a right token", s.URL, gitstore.Credentials{BearerToken: gitstoretest.Token}, nil},
		{"a missing repository", strings.Replace(s.URL, "repo.git", "gone.git", 1), gitstore.Credentials{BearerToken: gitstoretest.Token}, gitstore.ErrRepositoryNotFound},
		{"a dead server", closed.URL + "/repo.git", gitstore.Credentials{Password: secret}, gitstore.ErrUnreachable},
		{"a web page", notGit.URL + "/repo.git", gitstore.Credentials{Password: secret}, gitstore.ErrUnreachable},
	} {
		t.Run(row.says, func(t *testing.T) {
			r := openWith(t, row.url, gitstore.Options{Credentials: fixed(row.creds)})
			_, err := r.Probe(t.Context())
			if !errors.Is(err, row.want) {
				t.Errorf("Probe() = %v, want %v", err, row.want)
			}
			if err != nil && strings.Contains(err.Error(), secret) {
				t.Errorf("the error repeats a secret: %v", err)
			}
		})
	}
}

func TestCredentialsThatMayReadAndNotPushAreNotAccepted(t *testing.T) {
	s := gitstoretest.New(t)
	r := openWith(t, s.URL, gitstore.Options{Credentials: password})
	s.Git("config", "http.receivepack", "false")
	if _, err := r.Probe(t.Context()); !errors.Is(err, gitstore.ErrAuthentication) || !strings.Contains(err.Error(), "push") {
		t.Errorf("Probe() = %v", err)
	}
}

func TestARotatedPasswordIsUsedAtOnce(t *testing.T) {
	s := gitstoretest.New(t)
	current := gitstoretest.Password
	r := openWith(t, s.URL, gitstore.Options{Credentials: func(context.Context) (gitstore.Credentials, error) {
		return gitstore.Credentials{Username: gitstoretest.Username, Password: current}, nil
	}})
	if _, err := r.Probe(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.SetPassword("rotated")
	if _, err := r.Probe(t.Context()); !errors.Is(err, gitstore.ErrAuthentication) {
		t.Errorf("the old password: %v", err)
	}
	current = "rotated"
	if _, err := r.Probe(t.Context()); err != nil {
		t.Errorf("the new password: %v", err)
	}
}

func TestARedirectToAnotherHostIsNotFollowed(t *testing.T) {
	reached := make(chan string, 10)
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) { reached <- req.Header.Get("Authorization") }))
	defer other.Close()
	first := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		http.Redirect(w, req, other.URL+req.URL.RequestURI(), http.StatusFound)
	}))
	defer first.Close()
	r := openWith(t, first.URL+"/repo.git", gitstore.Options{Credentials: password})
	if _, err := r.Probe(t.Context()); !errors.Is(err, gitstore.ErrUnreachable) || !strings.Contains(err.Error(), "redirects to another host") {
		t.Errorf("Probe() = %v", err)
	}
	if len(reached) != 0 {
		t.Errorf("the other host was asked, with Authorization %q", <-reached)
	}
}

func TestAServerThatHangsIsLeftAfterTheTimeout(t *testing.T) {
	release := make(chan struct{})
	hung := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) {
		select {
		case <-release:
		case <-req.Context().Done():
		}
	}))
	defer hung.Close()
	defer close(release)
	r := openWith(t, hung.URL+"/repo.git", gitstore.Options{Timeout: 50 * time.Millisecond})
	_, err := r.Probe(t.Context())
	if !errors.Is(err, gitstore.ErrUnreachable) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Probe() = %v", err)
	}
}

func TestAFetchThatBreaksLeavesTheStoreUsable(t *testing.T) {
	s := gitstoretest.New(t)
	files := map[string]string{}
	for i := range 300 {
		files[fmt.Sprintf("f/%d", i)] = strings.Repeat(fmt.Sprint(i), 50)
	}
	s.Push("main", "bob", "start", files)
	data := t.TempDir()
	r, err := gitstore.Open(data, s.URL, gitstore.Options{Credentials: password})
	if err != nil {
		t.Fatal(err)
	}
	s.Intercept(func(w http.ResponseWriter, req *http.Request, serve http.Handler) {
		if !strings.HasSuffix(req.URL.Path, "/git-upload-pack") {
			serve.ServeHTTP(w, req)
			return
		}
		full := httptest.NewRecorder()
		serve.ServeHTTP(full, req)
		w.Header().Set("Content-Type", full.Header().Get("Content-Type"))
		w.Header().Set("Content-Length", fmt.Sprint(full.Body.Len()))
		_, _ = w.Write(full.Body.Bytes()[:full.Body.Len()/2])
	})
	if _, err := r.Fetch(t.Context(), "main"); !errors.Is(err, gitstore.ErrUnreachable) {
		t.Fatalf("Fetch() = %v", err)
	}
	s.Intercept(nil)
	if left, _ := filepath.Glob(filepath.Join(data, "*", "fetching-*")); len(left) != 0 {
		t.Errorf("left behind: %v", left)
	}
	tree, err := r.Tree(fetch(t, r), ".")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := tree.Files(); err != nil || len(got) != 300 {
		t.Errorf("%d files, %v", len(got), err)
	}
}

func TestASecondProcessGoesOnWithTheStoreOfTheFirst(t *testing.T) {
	s := gitstoretest.New(t)
	s.Push("main", "bob", "start", map[string]string{"a": "1"})
	data := t.TempDir()
	for round := range 2 {
		r, err := gitstore.Open(data, s.URL, gitstore.Options{Credentials: password})
		if err != nil {
			t.Fatal(err)
		}
		base := fetch(t, r)
		push(t, r, base, commit(t, r, base, map[string]string{"a": fmt.Sprint("round ", round)}))
	}
	s.Fsck()
}

func TestTheURLCarriesNoCredentials(t *testing.T) {
	for _, raw := range []string{"https://user:secret@host/repo", "ssh://git:secret@host/repo", "/tmp/repo", "https:///repo", "https://host/repo?token=secret", "https://host/\x7f"} {
		if _, err := gitstore.Open(t.TempDir(), raw, gitstore.Options{}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("Open(%q) = %v", raw, err)
		}
	}
}

func TestAServerWithItsOwnAuthorityIsReachedIfTheCredentialsNameIt(t *testing.T) {
	s := gitstoretest.New(t)
	s.Push("main", "bob", "start", map[string]string{"a.yaml": "a: 1\n"})
	plain, err := url.Parse(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	plain.Path = ""
	server := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(plain))
	t.Cleanup(server.Close)
	authority := ""
	r := openWith(t, server.URL+"/repo.git", gitstore.Options{Credentials: func(context.Context) (gitstore.Credentials, error) {
		return gitstore.Credentials{Username: gitstoretest.Username, Password: gitstoretest.Password, Authorities: authority}, nil
	}})
	if _, err := r.Fetch(t.Context(), "main"); !errors.Is(err, gitstore.ErrUnreachable) || !strings.Contains(err.Error(), "unknown authority") {
		t.Errorf("without it: %v", err)
	}
	authority = "none"
	if _, err := r.Fetch(t.Context(), "main"); !errors.Is(err, gitstore.ErrAuthentication) || !strings.Contains(err.Error(), "ca.crt") {
		t.Errorf("with text that is no certificate: %v", err)
	}
	authority = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	push(t, r, fetch(t, r), commit(t, r, s.Tip("main"), map[string]string{"a.yaml": "a: 2\n"}))
}

func TestALargeFileIsLeftOutOfAFetchOrRefused(t *testing.T) {
	s := gitstoretest.New(t)
	s.Push("main", "bob", "a dump", map[string]string{"dump.sql": strings.Repeat("x", 51<<20), "apps/a.yaml": "a: 1\n"})
	if _, err := open(t, s).Fetch(t.Context(), "main"); !errors.Is(err, gitstore.ErrTooLarge) || !strings.Contains(err.Error(), "uploadpack.allowFilter") {
		t.Errorf("Fetch = %v", err)
	}
	s.Git("config", "uploadpack.allowFilter", "true")
	r := open(t, s)
	tip := fetch(t, r)
	tree, err := r.Tree(tip, ".")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tree.Read("dump.sql"); !errors.Is(err, gitstore.ErrTooLarge) {
		t.Errorf("Read = %v", err)
	}
	push(t, r, tip, commit(t, r, tip, map[string]string{"apps/a.yaml": "a: 2\n"}))
	s.Fsck()
}

func TestOnlyTheNewestCommitsOfALongHistoryAreFetched(t *testing.T) {
	s := gitstoretest.New(t)
	s.Grow("main", gitstore.MaxHistory+50)
	r := open(t, s)
	walked := func(tip string) int {
		n := 0
		if err := r.Walk(tip, "", func(string, string) bool { n++; return true }); err != nil {
			t.Fatal(err)
		}
		return n
	}
	old := fetch(t, r)
	if got := walked(old); got != gitstore.MaxHistory {
		t.Errorf("%d commits, want %d", got, gitstore.MaxHistory)
	}
	push(t, r, old, commit(t, r, old, map[string]string{"apps/7.yaml": "a: ours\n"}))
	s.Git("update-ref", "refs/heads/main", old+"~20") // a force push
	s.Push("main", "bob", "another history", map[string]string{"apps/8.yaml": "a: theirs\n"})
	tip := fetch(t, r)
	push(t, r, tip, commit(t, r, tip, map[string]string{"apps/9.yaml": "a: ours\n"}))
	s.Fsck()
}

func TestAProbeFindsTheDefaultBranch(t *testing.T) {
	s := gitstoretest.New(t)
	s.Push("main", "bob", "start", map[string]string{"a": "1"})
	s.Git("branch", "release/1", "main")
	for head, want := range map[string]string{"main": "main", "release/1": "release/1", "missing": ""} {
		s.Git("symbolic-ref", "HEAD", "refs/heads/"+head)
		if got, err := open(t, s).Probe(t.Context()); got != want || err != nil {
			t.Errorf("HEAD is %s: got %q, %v", head, got, err)
		}
	}
}
