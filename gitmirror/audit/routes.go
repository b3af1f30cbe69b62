package audit

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"sync"
)

// RoutePrefix begins the path for the audit events of another cluster. The name of its KubeProvider follows.
const RoutePrefix = "/clusters/"

// Routes pass the batches of other clusters to their receivers. Each route has a token of its own, so no cluster can name authors
// for another. A wrong route and a wrong token get the same answer.
type Routes struct {
	// Metrics counts refused batches. Required.
	Metrics *Metrics

	open sync.Map // by name: route
}

type route struct {
	token    []byte
	receiver *Receiver
}

// Set opens the route of that name, or closes it if token is blank.
func (r *Routes) Set(name string, token []byte, to *Receiver) {
	if token = bytes.TrimSpace(token); len(token) == 0 {
		r.open.Delete(name)
		return
	}
	r.open.Store(name, route{token, to})
}

// ServeHTTP answers one batch.
func (r *Routes) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	found, _ := r.open.Load(strings.TrimPrefix(req.URL.Path, RoutePrefix))
	to, known := found.(route)
	if !known || !bears(req, to.token) {
		r.Metrics.batches.WithLabelValues(fmt.Sprint(http.StatusUnauthorized)).Inc()
		http.Error(w, "the path must be "+RoutePrefix+"KUBEPROVIDER, and the bearer token the auditToken of its Secret", http.StatusUnauthorized)
		return
	}
	to.receiver.ServeHTTP(w, req)
}
