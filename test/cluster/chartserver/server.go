// Package chartserver serves the versions of one chart on loopback, as a Helm repository and as an OCI registry. Clients can
// only read.
package chartserver

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Server serves a chart until Close.
type Server struct {
	*httptest.Server
	name string

	mu        sync.Mutex
	versions  []string
	documents map[string]document // by path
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
	s := &Server{name: name, documents: map[string]document{"/v2/": {"application/json", []byte("{}")}}}
	if err := s.Publish(version, files); err != nil {
		return nil, err
	}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /", s.serve)
	s.Server = httptest.NewServer(routes)
	return s, nil
}

// Publish adds a version of the chart. Its Chart.yaml must name that version.
func (s *Server) Publish(version string, files map[string]string) error {
	packed, err := pack(s.name, files)
	if err != nil {
		return fmt.Errorf("pack the chart %s: %w", s.name, err)
	}
	const manifestType = "application/vnd.oci.image.manifest.v1+json"
	chart := document{"application/vnd.cncf.helm.chart.content.v1.tar+gzip", packed}
	config := document{"application/vnd.cncf.helm.config.v1+json", fmt.Appendf(nil, `{"apiVersion":"v2","name":%q,"version":%q}`, s.name, version)}
	manifest := document{manifestType, fmt.Appendf(nil, `{"schemaVersion":2,"mediaType":%q,"config":%s,"layers":[%s]}`, manifestType, config.descriptor(), chart.descriptor())}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.versions = append(s.versions, version)
	index := fmt.Appendf(nil, "apiVersion: v1\nentries:\n  %s:\n", s.name)
	for _, v := range s.versions {
		index = fmt.Appendf(index, "  - {apiVersion: v2, name: %[1]s, version: %[2]s, urls: [%[1]s-%[2]s.tgz]}\n", s.name, v)
	}
	tags, _ := json.Marshal(map[string]any{"name": "charts/" + s.name, "tags": s.versions}) // strings do not fail
	registry := "/v2/charts/" + s.name
	s.documents["/index.yaml"] = document{"application/yaml", index}
	s.documents["/"+s.name+"-"+version+".tgz"] = chart
	s.documents[registry+"/tags/list"] = document{"application/json", tags}
	s.documents[registry+"/manifests/"+version] = manifest
	s.documents[registry+"/manifests/"+manifest.digest()] = manifest
	s.documents[registry+"/blobs/"+config.digest()] = config
	s.documents[registry+"/blobs/"+chart.digest()] = chart
	return nil
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	found, ok := s.documents[r.URL.Path]
	s.mu.Unlock()
	if !ok {
		http.NotFound(w, r)
		return
	}
	found.ServeHTTP(w, r)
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
