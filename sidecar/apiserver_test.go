package main

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

// apiserver is an API server that has every kind a holder reads and no object of any. Who asks for one may read it only while
// allowed; nothing can be written.
type apiserver struct {
	allowed atomic.Bool
	listed  func() // when FluxTriggers are listed, if it is set; set it before the server is asked anything
}

var groups = map[string][]string{ // by group and version: kind and resource
	"holdfast.dev/v1alpha1":          {"FluxTrigger fluxtriggers", "GitOpsSource gitopssources", "GitTarget gittargets", "GitProvider gitproviders", "KubeProvider kubeproviders"},
	"kustomize.toolkit.fluxcd.io/v1": {"Kustomization kustomizations"},
	"source.toolkit.fluxcd.io/v1":    {"GitRepository gitrepositories"},
	"coordination.k8s.io/v1":         {"Lease leases"},
}

func (s *apiserver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	if !strings.HasPrefix(r.URL.Path, "/apis") && r.URL.Path != "/api/v1/namespaces" {
		bare(w, r)
		return
	}
	if r.URL.Path == "/apis" {
		var all []string
		for gv := range groups {
			group, version, _ := strings.Cut(gv, "/")
			all = append(all, fmt.Sprintf(`{"name":%q,"versions":[{"groupVersion":%q,"version":%q}]}`, group, gv, version))
		}
		fmt.Fprintf(w, `{"kind":"APIGroupList","apiVersion":"v1","groups":[%s]}`, strings.Join(all, ","))
		return
	}
	for gv, kinds := range groups {
		if r.URL.Path == "/apis/"+gv {
			var all []string
			for _, k := range kinds {
				kind, resource, _ := strings.Cut(k, " ")
				all = append(all, fmt.Sprintf(`{"name":%q,"kind":%q,"namespaced":true,"verbs":["get","list","watch"]}`, resource, kind))
			}
			fmt.Fprintf(w, `{"kind":"APIResourceList","groupVersion":%q,"resources":[%s]}`, gv, strings.Join(all, ","))
			return
		}
	}
	s.list(w, r)
}

// list lists what there is of a kind, which is nothing, or watches it, which ends with who watches.
func (s *apiserver) list(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	if s.listed != nil && strings.HasSuffix(r.URL.Path, "/fluxtriggers") && q.Get("watch") == "" {
		s.listed()
	}
	switch {
	case r.Method != http.MethodGet || !s.allowed.Load() || q.Has("sendInitialEvents"):
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Forbidden","code":403,"message":"that is forbidden"}`)
	case q.Get("watch") != "":
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	case r.URL.Path == "/api/v1/namespaces":
		fmt.Fprint(w, `{"kind":"PartialObjectMetadataList","apiVersion":"meta.k8s.io/v1","metadata":{"resourceVersion":"1"},"items":[]}`)
	default:
		gv := strings.TrimPrefix(r.URL.Path, "/apis/")
		gv, resource := gv[:strings.LastIndex(gv, "/")], gv[strings.LastIndex(gv, "/")+1:]
		for _, k := range groups[gv] {
			if kind, name, _ := strings.Cut(k, " "); name == resource {
				fmt.Fprintf(w, `{"kind":"%sList","apiVersion":%q,"metadata":{"resourceVersion":"1"},"items":[]}`, kind, gv)
			}
		}
	}
}

func TestAHolderIsReadyWithItsRightsAndSuspendsWhenItStops(t *testing.T) {
	s, stopping, listed := &apiserver{}, atomic.Bool{}, make(chan struct{}, 1)
	s.listed = func() {
		if stopping.Load() {
			listed <- struct{}{}
		}
	}
	ask, stop := begun(t, answering(t, s.ServeHTTP))
	until(t, ask, "/readyz", http.StatusInternalServerError, "the holder has not read all its objects yet")
	s.allowed.Store(true)
	until(t, ask, "/readyz", http.StatusOK, "ok")

	for _, row := range []struct {
		host, path string
		code       int
		want       string
	}{
		{"localhost", "/", 200, "<!doctype html>"},
		{"localhost", "/status", 200, `"total": 0`},
		{"localhost", "/healthz", 200, "ok"},
		{"localhost", "/metrics", 200, "\nholdfast_holder_held 0\n"},
		{podAddress(t), "/", 403, ""},
		{podAddress(t), "/status", 403, ""},
		{podAddress(t), "/readyz", 200, "ok"},
		{podAddress(t), "/metrics", 200, "holdfast_holder_"},
	} {
		if code, said := ask(row.host, row.path); code != row.code || !strings.Contains(said, row.want) {
			t.Errorf("%s at %s: %d %.200s", row.path, row.host, code, said)
		}
	}

	stopping.Store(true)
	if err := stop(); err == nil || !strings.Contains(err.Error(), "delete Lease") { // this API server refuses every write
		t.Errorf("it ends with %v", err)
	}
	select {
	case <-listed:
	default:
		t.Error("it does not look for what is resumed")
	}
}

// podAddress returns an address of this machine that is not the loopback interface's.
func podAddress(t *testing.T) string {
	t.Helper()
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range addresses {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			return n.IP.String()
		}
	}
	t.Fatal("this machine has no address besides the loopback interface's")
	return ""
}
