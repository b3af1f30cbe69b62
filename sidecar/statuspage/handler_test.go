package statuspage

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func cluster(t *testing.T) *fake.ClientBuilder {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	f := trigger("team", "app")
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(&f)
}

func clock() time.Time { return noon }

// ask sends one request as a port-forward does, unless change says otherwise.
func ask(h http.Handler, method, path string, change func(*http.Request)) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, nil)
	r.RemoteAddr, r.Host = "127.0.0.1:40000", "localhost:9797"
	if change != nil {
		change(r)
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func TestOnlyTheLoopbackInterfaceGetsTheStatus(t *testing.T) {
	h := Handler(cluster(t).Build(), fluxTriggers, func() Leadership { return Leadership{} }, clock, nil)
	for name, row := range map[string]struct {
		peer, host string
		want       int
	}{
		"a port-forward":                          {"127.0.0.1:40000", "localhost:9797", 200},
		"a port-forward by address":               {"127.0.0.1:40000", "127.0.0.1:8080", 200},
		"a port-forward over IPv6":                {"[::1]:40000", "[::1]:8080", 200},
		"IPv4 as an IPv6 socket shows it":         {"[::ffff:127.0.0.1]:40000", "localhost", 200},
		"IPv6 without a port":                     {"[::1]:40000", "[::1]", 200},
		"another pod":                             {"10.1.2.3:40000", "10.1.2.4:9797", 403},
		"another pod that claims to be local":     {"10.1.2.3:40000", "localhost:9797", 403},
		"a browser led to 127.0.0.1 by a name":    {"127.0.0.1:40000", "evil.example:9797", 403},
		"a name that only begins like an address": {"127.0.0.1:40000", "127.0.0.1.evil.example", 403},
		"a request without a Host header":         {"127.0.0.1:40000", "", 403},
		"a peer without an address":               {"@", "localhost", 403},
	} {
		t.Run(name, func(t *testing.T) {
			for _, path := range []string{"/", "/status", "/status.js", "/status.css", "/status.svg"} {
				w := ask(h, http.MethodGet, path, func(r *http.Request) { r.RemoteAddr, r.Host = row.peer, row.host })
				if w.Code != row.want || row.want == 403 && strings.Contains(w.Body.String(), "team") {
					t.Errorf("%s: got %d %s", path, w.Code, w.Body)
				}
				if w.Header().Get("Cache-Control") != "no-store" || w.Header().Get("Content-Security-Policy") != policy {
					t.Errorf("%s: the security headers are missing", path)
				}
			}
		})
	}
}

func TestTheStatusIsReadOnly(t *testing.T) {
	h := Handler(cluster(t).Build(), fluxTriggers, func() Leadership { return Leadership{} }, clock, nil)
	for _, path := range []string{"/", "/status"} {
		if w := ask(h, http.MethodPost, path, nil); w.Code != http.StatusMethodNotAllowed {
			t.Errorf("POST %s: got %d", path, w.Code)
		}
	}
}

func fluxTriggers() v1alpha1.TriggerList { return &v1alpha1.FluxTriggerList{} }

func TestACacheThatCannotBeReadIsNotAnEmptyStatus(t *testing.T) {
	cached := cluster(t).WithInterceptorFuncs(interceptor.Funcs{
		List: func(ctx context.Context, _ client.WithWatch, _ client.ObjectList, _ ...client.ListOption) error {
			if _, bounded := ctx.Deadline(); !bounded {
				t.Error("the read has no deadline")
			}
			return errors.New("not synced")
		},
	}).Build()
	for _, path := range []string{"/", "/status"} {
		if w := ask(Handler(cached, fluxTriggers, func() Leadership { return Leadership{} }, clock, nil), http.MethodGet, path, nil); w.Code != http.StatusServiceUnavailable {
			t.Errorf("%s: got %d %s", path, w.Code, w.Body)
		}
	}
}

func TestThePageIsSentAgainOnlyAfterAChange(t *testing.T) {
	cached, leads, path, tag := cluster(t).Build(), false, "/", ""
	h := Handler(cached, fluxTriggers, func() Leadership { return Leadership{Leads: leads} }, clock, nil)
	for _, row := range []struct {
		after  string
		change func()
		want   int
	}{
		{"the first request", func() {}, 200},
		{"no change", func() {}, 304},
		{"another leader", func() { leads = true }, 200},
		{"another filter", func() { path = "/?show=held" }, 200},
		{"a new trigger", func() { f := trigger("team", "new"); _ = cached.Create(t.Context(), &f) }, 200},
		{"no change again", func() {}, 304},
		{"a change of a trigger", func() {
			f := trigger("team", "new")
			_ = cached.Get(t.Context(), client.ObjectKeyFromObject(&f), &f)
			f.Spec.KustomizationRef.Name = "other"
			_ = cached.Update(t.Context(), &f)
		}, 200},
	} {
		row.change()
		w := ask(h, http.MethodGet, path, func(r *http.Request) { r.Header.Set("If-None-Match", tag) })
		if w.Code != row.want || (w.Body.Len() > 0) != (row.want == 200) {
			t.Errorf("after %s: got %d with %d bytes, want %d", row.after, w.Code, w.Body.Len(), row.want)
		}
		tag = w.Header().Get("ETag")
	}
}
