package peer

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func secretWith(data map[string][]byte) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "witnesses"}, Data: data}
}

func newCluster() client.WithWatch {
	return fake.NewClientBuilder().WithObjects(secretWith(nil)).Build()
}

func open(t *testing.T, c client.Client, peers ...string) *Log {
	t.Helper()
	l, err := Open(t.Context(), Options{
		Secret: Secret{Name: client.ObjectKey{Name: "witnesses"}, Client: c}, Address: "127.0.0.1:0", Peers: peers,
		Take: func(json.RawMessage, time.Time) {}, Memories: func() []json.RawMessage { return nil }, Trust: func(*Authority) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// pair returns two Logs that answer each other, and ask only when told to.
func pair(t *testing.T) (a, b *Log) {
	c := newCluster()
	a, b = open(t, c, ""), open(t, c, "")
	for l, other := range map[*Log]*Log{a: b, b: a} {
		l.peers[0].address = other.server.Listener.Addr().String()
		close(l.copied)
		go func() { _ = l.server.Start(t.Context()) }()
	}
	return a, b
}

func TestReplicasAgreeOnOneAuthority(t *testing.T) {
	c := newCluster()
	var winner *Log
	loser := open(t, interceptor.NewClient(c, interceptor.Funcs{
		Update: func(ctx context.Context, _ client.WithWatch, o client.Object, _ ...client.UpdateOption) error {
			winner = open(t, c)
			return c.Update(ctx, o)
		},
	}))
	same := func(a, b *Log) bool { return a.shelf.authority.Token("") == b.shelf.authority.Token("") }
	replace := func(data map[string][]byte) {
		if err := c.Update(t.Context(), secretWith(data)); err != nil {
			t.Fatal(err)
		}
	}
	if !same(winner, loser) {
		t.Error("two first starts differ")
	}
	for _, data := range []map[string][]byte{nil, {authorityKey: []byte("damaged"), evidenceKey: []byte("damaged")}} {
		replace(data)
		winner.load(t.Context())
		if !same(open(t, c), loser) {
			t.Errorf("it is not put back into %q", data)
		}
	}
	replace(nil)
	quicker := open(t, c)
	winner.load(t.Context())
	if !same(winner, quicker) {
		t.Error("a replica that runs does not take the new one")
	}
}

func TestOnlyAReplicaWithTheAuthorityGetsEntries(t *testing.T) {
	a, _ := pair(t)
	own := a.tls.Load()
	for name, certificates := range map[string][]tls.Certificate{"none": nil, "another install's": open(t, newCluster()).tls.Load().Certificates, "its own": own.Certificates} {
		config := own.Clone()
		config.Certificates = certificates
		a.client = &http.Client{Transport: &http.Transport{TLSClientConfig: config}}
		if err := a.pull(t.Context(), a.peers[0], pullWithin, false); (err == nil) != (name == "its own") {
			t.Errorf("%s certificate: %v", name, err)
		}
	}
}

func TestALeaderThatWakesAsksItsPeerFirst(t *testing.T) {
	a, b := pair(t)
	a.CatchUp()
	b.Add([]byte("1"), false)
	a.with(func(r *record) { r.until = r.until.Add(-time.Minute) })
	a.CatchUp()
	if a.progress()[b.record.process] != 1 {
		t.Error("it lacks what the peer has heard meanwhile")
	}
}

func TestAPeerThatHasStoppedAskingIsNoPlaceForEntries(t *testing.T) {
	a, b := pair(t)
	a.pullAll(t.Context(), pullWithin)
	b.pullAll(t.Context(), pullWithin)
	if a.handOver() {
		t.Error("it relies on that peer")
	}
}

func TestABreakCountsUnlessAPeerHasListenedMeanwhile(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	for _, row := range []struct{ since, until, want int64 }{{5, 61, 5}, {5, 59, 60}, {61, 62, 60}} {
		r := record{known: progress{}}
		for _, second := range []int64{10, 60, 61} {
			r.beat(at(second))
		}
		r.merge(batch{Since: at(row.since), Until: at(row.until)}, at(62))
		if r.since.Unix() != row.want {
			t.Errorf("%+v: since %d", row, r.since.Unix())
		}
	}
}

func TestMemoryAndSecretKeepTheNewestEntries(t *testing.T) {
	const last = 100_000
	r, start := record{process: "a", known: progress{}}, time.Now()
	for i := range int64(last) {
		r.add(entry{Process: "a", Number: i + 1, At: start.Add(time.Duration(i)), Body: fmt.Appendf(nil, "%q", rand.Text())})
	}
	packed := pack(r.after(nil))
	b, err := unpack(packed)
	if err != nil || r.bytes > 8<<20 || len(packed) > 512<<10 {
		t.Fatalf("%d bytes in memory, %d stored: %v", r.bytes, len(packed), err)
	}
	if b.Entries[len(b.Entries)-1].Number != last || !b.Since.Equal(b.Entries[0].At.Add(-1)) {
		t.Errorf("it begins with %+v, and claims all since %v", b.Entries[0], b.Since)
	}
	if news := r.merge(b, start); len(news) > 0 {
		t.Errorf("%d entries are taken twice", len(news))
	}
	r.beat(start.Add(Lasts + time.Second))
	if r.bytes != 0 {
		t.Errorf("%d bytes do not expire", r.bytes)
	}
}
