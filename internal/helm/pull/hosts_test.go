package pull

import (
	"errors"
	"slices"
	"testing"

	"github.com/opencontainers/go-digest"
)

func TestAllHostsOfAChartAreFoundAtOnce(t *testing.T) {
	index, releases, storage := serve(t), serve(t), serve(t, "1.0.0")
	index.routes.Store(indexPath, indexWith(releases.URL+"/download"))
	releases.routes.Store("/download", redirect(storage.URL+"/charts/web-1.0.0.tgz"))
	chart := index.chart("http", "1.0.0")

	hosts, err := HostsOf(t.Context(), chart)
	if want := []string{index.host, releases.host, storage.host}; err != nil || !slices.Equal(hosts, want) {
		t.Fatalf("got %v and %v, want %v", hosts, err, want)
	}
	expect(t, pullerFor(t, hosts...), chart, anonymous, "1.0.0")
	for i, next := range hosts {
		_, err := pullerFor(t, hosts[:i]...).Pull(t.Context(), chart, anonymous)
		if unlisted, _ := errors.AsType[UnlistedError](err); unlisted.Host != next {
			t.Errorf("with %d hosts: got %v, want it to name %s", i, err, next)
		}
	}

	releases.routes.Store("/download", status(401))
	if hosts, err := HostsOf(t.Context(), chart); err == nil || len(hosts) != 2 {
		t.Errorf("behind a password: got %v and %v", hosts, err)
	}
}

func TestOnlyADigestThatTheUserWroteMustMatch(t *testing.T) {
	s := serve(t, "1.0.0")
	s.routes.Store("/charts/web-1.0.0.tgz", text(packed("6.6.6")))
	expect(t, pullerFor(t, s.host), s.chart("http", digest.FromString(packed("1.0.0")).String()), anonymous, "final: the digest that its version names")
}
