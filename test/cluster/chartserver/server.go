// Package chartserver serves one chart on loopback, as a Helm repository and as an OCI registry. It can only be read.
package chartserver

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
)

// Server serves a chart until Close.
type Server struct {
	*httptest.Server
	name string
}

// document is what the server has at one path.
type document struct {
	mediaType string
	content   []byte
}

func (d document) digest() string { return fmt.Sprintf("sha256:%x", sha256.Sum256(d.content)) }

// descriptor names the document in an OCI manifest.
func (d document) descriptor() string {
	return fmt.Sprintf(`{"mediaType":%q,"digest":%q,"size":%d}`, d.mediaType, d.digest(), len(d.content))
}

func (d document) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", d.mediaType)
	w.Header().Set("Content-Length", strconv.Itoa(len(d.content)))
	w.Header().Set("Docker-Content-Digest", d.digest())
	_, _ = w.Write(d.content) // the client reports a broken connection
}

// Start serves the chart with these files, by their paths in the chart.
func Start(name, version string, files map[string]string) (*Server, error) {
	packed, err := pack(name, files)
	if err != nil {
		return nil, fmt.Errorf("pack the chart %s: %w", name, err)
	}
	const manifestType = "application/vnd.oci.image.manifest.v1+json"
	chart := document{"application/vnd.cncf.helm.chart.content.v1.tar+gzip", packed}
	config := document{"application/vnd.cncf.helm.config.v1+json", fmt.Appendf(nil, `{"apiVersion":"v2","name":%q,"version":%q}`, name, version)}
	manifest := document{manifestType, fmt.Appendf(nil, `{"schemaVersion":2,"mediaType":%q,"config":%s,"layers":[%s]}`, manifestType, config.descriptor(), chart.descriptor())}
	index := fmt.Appendf(nil, "apiVersion: v1\nentries:\n  %[1]s:\n  - {apiVersion: v2, name: %[1]s, version: %[2]s, urls: [%[1]s.tgz]}\n", name, version)

	routes, registry := http.NewServeMux(), "GET /v2/charts/"+name
	routes.Handle("GET /index.yaml", document{"application/yaml", index})
	routes.Handle("GET /"+name+".tgz", chart)
	routes.Handle("GET /v2/{$}", document{"application/json", []byte("{}")})
	routes.Handle(registry+"/manifests/"+version, manifest)
	routes.Handle(registry+"/manifests/"+manifest.digest(), manifest)
	routes.Handle(registry+"/blobs/"+config.digest(), config)
	routes.Handle(registry+"/blobs/"+chart.digest(), chart)
	return &Server{Server: httptest.NewServer(routes), name: name}, nil
}

// OCI returns the URL of the chart for an OCIRepository. That for a HelmRepository is URL.
func (s *Server) OCI() string {
	return "oci://" + strings.TrimPrefix(s.URL, "http://") + "/charts/" + s.name
}

// pack returns the archive of a chart, as helm package makes it.
func pack(name string, files map[string]string) ([]byte, error) {
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressed)
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if err := archive.WriteHeader(&tar.Header{Name: name + "/" + path, Mode: 0o644, Size: int64(len(files[path]))}); err != nil {
			return nil, err
		}
		if _, err := archive.Write([]byte(files[path])); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(archive.Close(), compressed.Close()); err != nil {
		return nil, err
	}
	return packed.Bytes(), nil
}
