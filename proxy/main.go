// Command proxy stands between kustomize-controller and the API server, in the controller's pod. It makes local holds possible.
//
// It changes two things, and passes all else on as it is:
//
//   - In lists and watches, it shows a held Kustomization as its holder asks, and a postponed one as suspended (lists.go).
//   - In writes of a Kustomization's status, it moves the holder's token into an annotation (status.go).
//
// It listens only on loopback, with TLS. It has no credential: each request carries the token of the controller. It remembers
// nothing between requests, and needs none of Holdfast's roles or kinds, so it also works after an uninstall.
package main

import (
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/holdfast-gitops/holdfast/internal/program"
)

const loopback = "127.0.0.1"

// settings are what the flags say.
type settings struct {
	dir        string
	port       int
	apiServer  string
	accountDir string
	probe      bool
}

func (s settings) address() string { return net.JoinHostPort(loopback, strconv.Itoa(s.port)) }

func main() {
	var s settings
	flags := flag.NewFlagSet("proxy", flag.ExitOnError)
	flags.StringVar(&s.dir, "dir", "", "folder in which the proxy keeps its certificate, and writes the file kubeconfig for kustomize-controller; required")
	flags.IntVar(&s.port, "port", 9793, "port on 127.0.0.1 at which the proxy listens")
	flags.StringVar(&s.apiServer, "api-server", "", "URL of the API server; empty: https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT")
	flags.StringVar(&s.accountDir, "account-dir", "/var/run/secrets/kubernetes.io/serviceaccount",
		"folder with the files ca.crt and namespace; the kubeconfig names the file token there, which the proxy never reads")
	flags.BoolVar(&s.probe, "probe", false, "only test whether a proxy with the same --dir and --port listens, and exit")
	program.AddVersionFlag(flags, "proxy", os.Stdout, os.Exit)
	slog.SetDefault(slog.New(slog.NewJSONHandler(os.Stderr, nil)))

	err := errors.Join(flags.Parse(os.Args[1:]), program.NoArguments(flags))
	switch {
	case err != nil:
	case s.dir == "":
		err = errors.New("--dir is empty: name a folder that kustomize-controller can read")
	case s.probe:
		err = probe(s)
	default:
		err = serve(s)
	}
	if err != nil {
		slog.Error("the proxy ends", "error", err)
		os.Exit(1)
	}
}

// serve passes requests on until the process is told to end. kubelet does that after kustomize-controller has ended.
func serve(s settings) error {
	if s.apiServer == "" {
		s.apiServer = "https://" + net.JoinHostPort(os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT"))
	}
	apiServer, err := url.Parse(s.apiServer)
	if err != nil || apiServer.Scheme != "https" || apiServer.Hostname() == "" {
		return errors.New("the address of the API server is no https URL: set --api-server, or KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT")
	}
	transport, err := newTransport(filepath.Join(s.accountDir, "ca.crt"))
	if err != nil {
		return err
	}
	certificate, err := prepareFolder(s)
	if err != nil {
		return fmt.Errorf("prepare --dir: %w", err)
	}
	// Each request passes the proxy, and takes a third less CPU time with HTTP/1.1 on loopback and with one thread.
	runtime.GOMAXPROCS(1)
	var onlyHTTP1 http.Protocols
	onlyHTTP1.SetHTTP1(true)
	server := &http.Server{
		Protocols:         &onlyHTTP1,
		Addr:              s.address(),
		Handler:           newHandler(apiServer, transport, s.dir),
		TLSConfig:         &tls.Config{Certificates: []tls.Certificate{certificate}, MinVersion: tls.VersionTLS12},
		ReadHeaderTimeout: time.Minute,
	}
	stopped, failed := make(chan os.Signal, 1), make(chan error, 1)
	signal.Notify(stopped, syscall.SIGTERM, os.Interrupt)
	go func() { failed <- server.ListenAndServeTLS("", "") }()
	slog.Info("the proxy starts", "address", s.address(), "apiServer", apiServer.Host)
	select {
	case <-stopped:
		return nil
	case err := <-failed:
		return err
	}
}

// newTransport returns the connection to the API server. Like client-go, it sends pings, so that a watch does not hang on a
// connection to an API server that is gone.
func newTransport(caFile string) (*http.Transport, error) {
	roots, err := cert.NewPool(caFile)
	if err != nil {
		return nil, fmt.Errorf("read the certificate of the API server: %w", err)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: 30 * time.Second}
	transport.DisableCompression = true // the controller asks for it by itself
	return transport, nil
}

// probe returns nil if the proxy listens. It has written the kubeconfig by then.
func probe(s settings) error {
	roots, err := cert.NewPool(filepath.Join(s.dir, identityFile))
	if err != nil {
		return err
	}
	connection, err := tls.DialWithDialer(&net.Dialer{Timeout: 5 * time.Second}, "tcp", s.address(), &tls.Config{RootCAs: roots})
	if err != nil {
		return err
	}
	return connection.Close()
}
