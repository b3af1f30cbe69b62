package pull

import (
	"context"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/opencontainers/go-digest"
)

var (
	anonymous = Access{PlainHTTP: true}
	schemes   = []string{"http", "oci"}
)

const missing = "final: no such"

func TestAVersionIsResolved(t *testing.T) {
	s := serve(t, "1.2.0", "1.10.0", "1.2.5", "2.0.0-rc.1", "v0.9.0", "1.3.0+b7", "latest")
	s.routes.Store(ociPath+"/manifests/latest", text(manifest(packed("1.2.5"))))
	ofManifest := digest.FromString(manifest(packed("1.2.0"))).String()
	for _, row := range []struct{ version, index, registry string }{
		{"1.2.0", "1.2.0", "1.2.0"},
		{"", "1.10.0", "1.10.0"},
		{"~1.2", "1.2.5", "1.2.5"},
		{"1.x", "1.10.0", "1.10.0"},
		{">=1.0.0-0", "2.0.0-rc.1", "2.0.0-rc.1"},
		{"1.2", "1.2.5", missing},
		{"v0.9.0", "v0.9.0", "v0.9.0"},
		{"0.9.0", "v0.9.0", missing},
		{"0.x", "v0.9.0", "v0.9.0"},
		{"1.3.0+b7", "1.3.0+b7", "1.3.0+b7"},
		{"1.3.x", "1.3.0+b7", "1.3.0+b7"},
		{"latest", missing, "1.2.5"},
		{"3.x", missing, missing},
		{"no version", missing, "final: cannot have this name or version"},
		{ofManifest, missing, "1.2.0"},
		{"1.2.5@" + ofManifest, missing, "1.2.0"},
		{digest.FromString(packed("1.2.0")).String(), "1.2.0", missing},
	} {
		expect(t, pullerFor(t, s.host), s.chart("http", row.version), anonymous, row.index)
		expect(t, pullerFor(t, s.host), s.chart("oci", row.version), anonymous, row.registry)
	}
}

func TestTheSpellingsOfARepository(t *testing.T) {
	s := serve(t, "1.0.0")
	for _, row := range []struct{ repository, name, want string }{
		{"http://HOST/charts/", "web", "1.0.0"},
		{"HOST/charts", "web", "1.0.0"},
		{"HOST", "charts/web", "1.0.0"},
		{"oci://HOST/charts/web", "", "1.0.0"},
		{"oci://HOST/charts/web:0.1.0", "", "final: ends in a tag"},
		{"oci://HOST/charts", "db", missing},
		{"http://HOST/charts", "db", missing},
		{"http://HOST/charts", "", "final: name is missing"},
		{"oci://HOST/other", "../charts/web", "final: not valid"},
		{"http://HOST/other/%2e%2e/charts", "web", "final: two dots"},
		{"http://alice:" + hidden + "@HOST/charts", "web", "final: no credentials"},
		{"http://HOST/charts?sig=" + hidden, "web", "final: query"},
		{"@stable", "web", "final: alias"},
		{"s3://HOST", "web", "final: is not https://"},
		{"", "web", "final: pull a chart"},
	} {
		chart := Chart{Repository: strings.Replace(row.repository, "HOST", s.host, 1), Name: row.name}
		expect(t, pullerFor(t, s.host), chart, anonymous, row.want)
	}
}

func TestWhatAnAnswerMeans(t *testing.T) {
	const archivePath, manifestPath = "/charts/web-1.0.0.tgz", ociPath + "/manifests/1.0.0"
	archive, large := packed("1.0.0"), strings.Repeat("x", maxArchive+1)
	otherDigest := digest.FromString("").String()
	for _, row := range []struct {
		scheme, path string
		answer       http.Handler
		want         string
	}{
		{"http", indexPath, indexWith(archivePath), "1.0.0"},
		{"http", indexPath, status(403), "retry: credentials"},
		{"http", indexPath, status(503), "retry: status 503"},
		{"http", indexPath, status(404), missing},
		{"http", indexPath, text("<html>" + hidden), "final: cannot be read as an index"},
		{"http", indexPath, text(strings.Repeat("#"+large[:1023]+"\n", maxAnswer>>10)), "final: more than 64 MiB"},
		{"http", indexPath, redirect(indexPath), "retry: redirects more"},
		{"http", indexPath, indexWith("index.yaml"), "final: not a Helm chart"},
		{"http", indexPath, indexWith("file:" + hidden), "final: no valid URL"},
		{"http", indexPath, withHeader("Content-Length", "9", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})), "retry: broken off"},
		{"http", archivePath, withHeader("Content-Encoding", "gzip", text(archive)), "1.0.0"},
		{"http", archivePath, text(packed("6.6.6")), "6.6.6"},
		{"http", archivePath, text(large), "final: more than 8 MiB"},
		{"oci", manifestPath, status(429), "retry: status 429"},
		{"oci", manifestPath, text(`{"layers":[{"mediaType":"image"}]}`), "final: not a Helm chart"},
		{"oci", manifestPath, text(manifest(large)), "final: more than 8 MiB"},
		{"oci", manifestPath, withHeader("Docker-Content-Digest", otherDigest, text(manifest(archive))), "retry: not valid"},
		{"oci", blobPath("1.0.0"), text(large[:len(archive)]), "retry: digest"},
	} {
		s := serve(t, "1.0.0")
		s.routes.Store(row.path, row.answer)
		expect(t, pullerFor(t, s.host), s.chart(row.scheme, "1.0.0"), anonymous, row.want)
	}
}

func TestWithoutAListNoHostIsAsked(t *testing.T) {
	s := serve(t, "1.0.0")
	for _, scheme := range schemes {
		expect(t, pullerFor(t), s.chart(scheme, ""), anonymous, "final: add it to --chart-hosts")
	}
	if s.requests.Load() > 0 {
		t.Error("the server got a request")
	}
}

func TestASecondHostMustBeListedAndGetsNoCredentials(t *testing.T) {
	second := serve(t, "1.0.0")
	second.routes.Store("/again", redirect(blobPath("1.0.0")))
	for i, row := range []struct {
		scheme, path string
		answer       http.Handler
	}{
		{"http", indexPath, redirect(second.URL + indexPath)},
		{"http", indexPath, indexWith(second.URL + "/again")},
		{"http", indexPath, indexWith("oci://" + second.host + "/charts/web:1.0.0")},
		{"oci", blobPath("1.0.0"), redirect(second.URL + "/again")},
	} {
		s := serve(t, "1.0.0")
		s.challenge = "Basic"
		s.routes.Store(row.path, row.answer)
		second.requests.Store(0)
		expect(t, pullerFor(t, s.host), s.chart(row.scheme, ""), alice, "final: the host "+second.host)
		unlisted := second.requests.Load()
		expect(t, pullerFor(t, s.host, second.host), s.chart(row.scheme, ""), alice, "1.0.0")
		if unlisted > 0 || second.authorized.Load() > 0 {
			t.Errorf("row %d: %d requests while it was not listed, %d with credentials", i, unlisted, second.authorized.Load())
		}
	}
}

func TestARegistryInAnIndexGetsNoCredentialsIfItAsks(t *testing.T) {
	s, second := serve(t), serve(t, "1.0.0")
	second.challenge = "Basic"
	s.routes.Store(indexPath, indexWith("oci://"+second.host+"/charts/web:1.0.0"))
	expect(t, pullerFor(t, s.host, second.host), s.chart("http", ""), alice, "retry: status 401")
}

func TestATokenComesFromAListedHost(t *testing.T) {
	s, tokens := serve(t, "1.0.0"), serve(t)
	s.challenge, tokens.challenge = `Bearer realm="`+tokens.URL+`/token"`, "Basic"
	tokens.routes.Store("/token", text(`{"token":"of-alice"}`))
	expect(t, pullerFor(t, s.host), s.chart("oci", ""), alice, "final: the host "+tokens.host)
	expect(t, pullerFor(t, s.host, tokens.host), s.chart("oci", ""), alice, "1.0.0")
	expect(t, pullerFor(t, s.host, tokens.host), s.chart("oci", ""), anonymous, "retry: status 401")
}

func TestTheCacheGivesAPrivateChartOnlyForItsCredentials(t *testing.T) {
	private, onlyDigests := serve(t, "1.0.0"), serve(t, "1.0.0")
	private.challenge = "Basic"
	onlyDigests.routes.Delete("/charts/web-1.0.0.tgz")
	onlyDigests.routes.Delete(blobPath("1.0.0"))
	p := pullerFor(t, private.host, onlyDigests.host)
	for _, scheme := range schemes {
		chart := private.chart(scheme, "1.0.0")
		expect(t, p, chart, alice, "1.0.0")
		expect(t, p, chart, anonymous, "retry: status 401")
		expect(t, p, chart, Access{Username: "alice", Password: "wrong", PlainHTTP: true}, "retry: status 401")
		expect(t, p, onlyDigests.chart(scheme, "1.0.0"), anonymous, missing)
	}
}

func TestARangeMovesAndAnExactVersionNeedsNoServer(t *testing.T) {
	for _, scheme := range schemes {
		s, now := serve(t, "1.0.0"), time.Now()
		p := pullerFor(t, s.host)
		p.now = func() time.Time { return now }
		exact, moving := s.chart(scheme, "1.0.0"), s.chart(scheme, "1.x")
		expect(t, p, exact, anonymous, "1.0.0")
		expect(t, p, moving, anonymous, "1.0.0")
		s.publish("1.0.0", "1.1.0")
		expect(t, p, moving, anonymous, "1.0.0")
		now = now.Add(resolveAfter)
		expect(t, p, moving, anonymous, "1.1.0")

		s.routes.Delete("/charts/web-1.1.0.tgz") // a range that has not moved needs no download
		s.routes.Delete(blobPath("1.1.0"))
		now = now.Add(resolveAfter)
		expect(t, p, moving, anonymous, "1.1.0")

		s.Close()
		now = now.Add(resolveAfter)
		expect(t, p, exact, anonymous, "1.0.0")
		expect(t, p, moving, anonymous, "retry: does not answer")
	}
}

func TestTheCacheCountsEachArchiveOnceAndDropsTheOldest(t *testing.T) {
	c := newCache(8)
	for _, key := range []digest.Digest{"aaaa1", "bbbb1", "aaaa2", "cccc1"} {
		c.add(key, []byte(key[:4]), time.Time{})
	}
	for key, want := range map[digest.Digest]string{"aaaa1": "aaaa", "aaaa2": "aaaa", "bbbb1": "", "cccc1": "cccc"} {
		if got, _ := c.get(key); string(got) != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
}

func TestASlowRepositoryDelaysNoOther(t *testing.T) {
	slow, fast := serve(t), serve(t, "1.0.0")
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	slow.routes.Store(indexPath, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		giveUp()
		<-t.Context().Done()
	}))
	p := pullerFor(t, slow.host, fast.host)
	if _, err := p.Pull(ctx, slow.chart("http", ""), anonymous); !errors.Is(err, context.Canceled) {
		t.Errorf("a caller that gives up gets %v", err)
	}
	soon, cancel := context.WithTimeout(t.Context(), pullWithin/2)
	defer cancel()
	if _, err := p.Pull(soon, fast.chart("http", ""), anonymous); err != nil {
		t.Error(err)
	}

	impatient := pullerFor(t, slow.host)
	impatient.within = time.Millisecond
	expect(t, impatient, slow.chart("http", ""), anonymous, "retry: takes more than 1ms")
}

func TestTLSIsVerified(t *testing.T) {
	s := serve(t, "1.0.0")
	expect(t, pullerFor(t, s.host), s.chart("oci", ""), Access{}, "retry: without TLS")
	secure := httptest.NewTLSServer(s)
	defer secure.Close()
	s.host = secure.Listener.Addr().String()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})
	p := pullerFor(t, s.host)
	for _, scheme := range []string{"https", "oci"} {
		expect(t, p, s.chart(scheme, ""), Access{Authorities: string(authority)}, "1.0.0")
		expect(t, p, s.chart(scheme, ""), Access{}, "retry: not trusted")
		expect(t, p, s.chart(scheme, ""), Access{Authorities: hidden}, "retry: no certificate")
	}
}

func TestAChartIsBelowAnAddress(t *testing.T) {
	for _, row := range []struct {
		repository, address string
		want                bool
	}{
		{"r.example/acme/charts", "oci://r.example/acme/", true},
		{"oci://r.example/acme", "r.example/acme/web", true},
		{"https://R.example:443/a", "https://r.example", true},
		{"oci://r.example/acme", "oci://r.example/ac", false},
		{"https://r.example/a", "https://r.example/a/web", false},
		{"http://r.example", "https://r.example", false},
		{"https://r.example:8443", "https://r.example", false},
		{"https://r.example.example", "https://r.example", false},
		{"oci://r.example", "", false},
	} {
		if got := (Chart{Repository: row.repository, Name: "web"}).IsBelow(row.address); got != row.want {
			t.Errorf("%s below %s: %t", row.repository, row.address, got)
		}
	}
}
