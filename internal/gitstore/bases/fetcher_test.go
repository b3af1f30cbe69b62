package bases

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/gitstore/gitstoretest"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

const manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"

// bench is a Fetcher with a clock that the test sets.
type bench struct {
	*testing.T
	*Fetcher
	elapsed atomic.Int64
}

// newBench lists the hosts of some URLs.
func newBench(t *testing.T, listed ...string) *bench {
	var hosts gitstore.Hosts
	for _, address := range listed {
		if err := hosts.Add(hostOf(address)); err != nil {
			t.Fatal(err)
		}
	}
	b := &bench{T: t, Fetcher: New(t.Context(), hosts, "the list", t.TempDir())}
	b.now = func() time.Time { return time.Unix(1, b.elapsed.Load()) }
	return b
}

func hostOf(address string) string { return strings.Split(address, "/")[2] }

// get returns the files of an entry of resources, or the kind and the text of the error.
func (b *bench) get(entry string, notBefore time.Time) string {
	b.Helper()
	a, err := render.ParseAddress(entry, false)
	if err != nil {
		b.Fatal(err)
	}
	base, err := b.Waiting(b.Context()).Get(a, notBefore)
	switch {
	case render.IsFinal(err):
		return "final: " + err.Error()
	case err != nil:
		return "passing: " + err.Error()
	}
	var files []string
	for _, name := range slices.Sorted(maps.Keys(base.Files)) {
		files = append(files, name+"="+string(base.Files[name]))
	}
	return strings.Join(files, " ")
}

func (b *bench) expect(entry string, notBefore time.Time, want string) {
	b.Helper()
	if got := b.get(entry, notBefore); !strings.HasPrefix(got, want) || strings.Contains(got, "hunter2") {
		b.Errorf("%s: %.200s, want %s", entry, got, want)
	}
}

func serve(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func TestFiles(t *testing.T) {
	unlisted := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a host that is not listed was contacted") })
	other := serve(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, manifest, r.Referer()) })
	site := serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/a.yaml", "/install", "/o/r/latest":
			fmt.Fprint(w, manifest, r.Header.Get("Authorization"))
		case "/moved.yaml":
			http.Redirect(w, r, other, http.StatusFound)
		case "/away.yaml", "/o/r/away":
			http.Redirect(w, r, unlisted+"/?hunter2", http.StatusFound)
		case "/loop.yaml":
			http.Redirect(w, r, r.URL.Path, http.StatusFound)
		case "/busy.yaml", "/o/r/busy":
			http.Error(w, "hunter2", http.StatusTooManyRequests)
		case "/endless.yaml":
			for _, err := w.Write(nil); err == nil; {
				_, err = io.WriteString(w, strings.Repeat("#", 1<<16))
			}
		default:
			http.Error(w, "hunter2", http.StatusNotFound)
		}
	})
	b := newBench(t, site, other)
	for entry, want := range map[string]string{
		site + "/a.yaml": ".=" + manifest, site + "/install": ".=" + manifest, site + "/o/r/latest": ".=" + manifest,
		strings.Replace(site, "//", "//u:hunter2@", 1) + "/a.yaml?b": ".=" + manifest,
		site + "/moved.yaml?hunter2":                                 ".=" + manifest,
		unlisted + "/a.yaml":                                         "final: " + hostOf(unlisted) + " is not in the list",
		site + "/away.yaml":                                          "final: " + hostOf(unlisted) + " is not in the list",
		site + "/o/r/away":                                           "final: " + hostOf(unlisted) + " is not in the list",
		site + "/loop.yaml":                                          "final: it redirects more than 10 times",
		site + "/endless.yaml":                                       "final: it has more than 8 MiB",
		site + "/gone.yaml":                                          "final: its host does not have it",
		site + "/o/r/gone":                                           "final: its host does not have it",
		site + "/busy.yaml":                                          "passing: its host answers with status 429",
		site + "/o/r/busy":                                           "passing: its host answers with status 429",
	} {
		b.expect(entry, time.Time{}, want)
	}
	newBench(t).expect(unlisted+"/a.yaml", time.Time{}, "final: "+hostOf(unlisted)+" is not in the list")
}

func TestFolders(t *testing.T) {
	git, private := gitstoretest.New(t), gitstoretest.New(t)
	git.Public.Store(true)
	first := git.Push("main", "bob", "one", map[string]string{
		"prod/kustomization.yaml": "resources: [../base]", "base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": "1", "base/README": "not read",
		"linked/kustomization.yaml": "resources: [a.yaml]", "@linked/a.yaml": "/etc/passwd",
	})
	git.Git("tag", "--annotate", "--message=v1", "v1", first)
	git.Git("tag", "light", first)
	git.Push("main", "bob", "two", map[string]string{"base/a.yaml": "2"})
	git.Git("branch", "v1", "main")
	moved := serve(t, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "http://"+hostOf(git.URL)+r.URL.RequestURI(), http.StatusMovedPermanently)
	}) + "/repo.git"
	const rest = " base/kustomization.yaml=resources: [a.yaml] prod/kustomization.yaml=resources: [../base]"
	b := newBench(t, git.URL, private.URL, moved)
	for entry, want := range map[string]string{
		git.URL + "/prod":              "base/a.yaml=2" + rest,
		git.URL + "//prod?ref=main":    "base/a.yaml=2" + rest,
		git.URL + "/prod?ref=v1":       "base/a.yaml=1" + rest,
		git.URL + "/prod?ref=light":    "base/a.yaml=1" + rest,
		git.URL + "/prod?ref=" + first: "base/a.yaml=1" + rest,
		moved + "/prod":                "base/a.yaml=2" + rest,
		git.URL + "/prod?ref=v9":       "final: its repository has no such branch or tag",
		git.URL + "/linked":            "final: it is no folder, or needs a symbolic link",
		private.URL + "/prod":          "final: its host does not have it, or asks for credentials",
	} {
		b.expect(entry, time.Time{}, want)
	}
	newBench(t, moved).expect(moved+"/prod", time.Time{}, "final: "+hostOf(git.URL)+" is not in the list")
	if left, err := os.ReadDir(b.client.tempDir); err != nil || len(left) > 0 {
		t.Errorf("on disk: %v, %v", left, err)
	}

	git.Git("tag", "--force", "light", "main")
	b.elapsed.Add(int64(time.Hour))
	requests := git.Requests.Load()
	b.expect(git.URL+"/prod?ref="+first, b.now(), "base/a.yaml=1")
	if git.Requests.Load() != requests {
		t.Error("a commit was fetched again")
	}
	b.expect(git.URL+"/prod?ref=light", b.now(), "base/a.yaml=2")
}

func TestABaseStaysWhileItsHostIsDown(t *testing.T) {
	var down atomic.Bool
	entry := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		if down.Load() {
			gitstoretest.Hangup(w)
			return
		}
		fmt.Fprint(w, manifest)
	}) + "/a.yaml"
	b := newBench(t, entry)
	b.expect(entry, time.Time{}, ".="+manifest)
	down.Store(true)
	b.elapsed.Add(int64(time.Hour))
	b.expect(entry, b.now(), "passing: its host does not answer")
	b.expect(entry, time.Time{}, ".="+manifest)
}

func TestGetDoesNotWaitForAHostThatHangs(t *testing.T) {
	entry := serve(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }) + "/a.yaml"
	b := newBench(t, entry)
	b.within = 50 * time.Millisecond
	if _, err := b.Get(render.Address{File: entry}, time.Time{}); !errors.Is(err, render.ErrFetching) {
		t.Error(err)
	}
	b.expect(entry, time.Time{}, "passing: its host takes more than 50ms")
}

func TestMemoryIsBounded(t *testing.T) {
	site := serve(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, manifest) })
	b := newBench(t, site)
	b.free = 2 * len(manifest)
	for i := range 5 {
		b.expect(fmt.Sprint(site, "/", i, ".yaml"), time.Time{}, ".="+manifest)
	}
	if b.entries.Len() != 2 || b.free != 0 {
		t.Errorf("%d bases are kept, and %d bytes are free", b.entries.Len(), b.free)
	}
}
