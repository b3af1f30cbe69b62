package main

import (
	"context"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// startRelay starts a server on the loopback interface that passes each request to intercept, and then on to the API server as the
// user of config. It writes a kubeconfig for that server. The server stops when ctx ends.
func startRelay(ctx context.Context, config *rest.Config, kubeconfig string, intercept func(*http.Request)) error {
	apiServer, err := url.Parse(config.Host)
	if err != nil {
		return err
	}
	transport, err := rest.TransportFor(config)
	if err != nil {
		return err
	}
	server := httptest.NewUnstartedServer(&httputil.ReverseProxy{
		Transport: transport,
		ErrorLog:  log.New(io.Discard, "", 0), // the client gets each error too
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(apiServer)
			intercept(r.Out)
		},
	})
	server.EnableHTTP2 = true
	server.StartTLS()
	context.AfterFunc(ctx, func() {
		server.CloseClientConnections()
		server.Close()
	})
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	return clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"relay": {Server: server.URL, CertificateAuthorityData: authority}},
		Contexts:       map[string]*clientcmdapi.Context{"relay": {Cluster: "relay"}},
		CurrentContext: "relay",
	}, kubeconfig)
}

// roundTrip is how far away the API server of a user is.
const roundTrip = 30 * time.Millisecond

// distance delays and counts requests. It is safe for concurrent use.
type distance struct {
	mu       sync.Mutex
	requests amounts // by method and resource
}

var resourceInPath = regexp.MustCompile(`^/(?:api|apis/[^/]+)/[^/]+(?:/namespaces/[^/]+)?/([^/]+)`)

// travel counts a request, and delays it by roundTrip.
func (d *distance) travel(r *http.Request) {
	name := "discovery"
	if match := resourceInPath.FindStringSubmatch(r.URL.Path); match != nil {
		name = r.Method + " " + match[1]
	}
	d.mu.Lock()
	d.requests[name]++
	d.mu.Unlock()
	_ = pause(r.Context(), roundTrip) // a request that has ended fails in the transport
}

// takeRequests returns the requests since its last call.
func (d *distance) takeRequests() amounts {
	d.mu.Lock()
	defer d.mu.Unlock()
	taken := d.requests
	d.requests = amounts{}
	return taken
}
