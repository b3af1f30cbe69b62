package scene

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
)

// RemoteBasesAllowed are the Args of a world whose kustomize-controller clones remote bases, as it does by default.
var RemoteBasesAllowed = map[string][]string{cluster.KustomizeController: {"--no-remote-bases=false"}}

// ServeBases serves the repositories of a world on loopback without credentials, as a public host does. The caller must close it.
// /NAME.git is a repository, /raw/NAME/FILE a file of its main branch, and /latest/NAME/FILE redirects there.
func ServeBases(w *cluster.World) *httptest.Server {
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(out http.ResponseWriter, r *http.Request) {
		r.SetBasicAuth(cluster.GitFlux, w.Git.Password(cluster.GitFlux))
		w.Git.ServeHTTP(out, r)
	})
	mux.HandleFunc("GET /latest/", func(out http.ResponseWriter, r *http.Request) {
		http.Redirect(out, r, strings.Replace(r.URL.Path, "latest", "raw", 1), http.StatusFound)
	})
	mux.HandleFunc("GET /raw/{name}/{file...}", func(out http.ResponseWriter, r *http.Request) {
		text, err := w.Git.ReadFile(r.Context(), r.PathValue("name"), gitserver.Branch, r.PathValue("file"))
		if err != nil {
			http.NotFound(out, r)
			return
		}
		_, _ = io.WriteString(out, text) // the client reports a broken answer
	})
	return httptest.NewServer(mux)
}
