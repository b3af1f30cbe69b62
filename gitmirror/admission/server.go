package admission

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	registration "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
)

// ConfigurationName is the ValidatingWebhookConfiguration that a Server fills. The chart creates it empty.
const ConfigurationName = "holdfast-authors"

const (
	recheckEvery = time.Minute // another client may have changed the configuration
	retryAfter   = 5 * time.Second
)

// Server serves a Receiver with a certificate that it makes at its start, and tells the API server what to call it for.
type Server struct {
	*Receiver
	Client  client.Client         // without a cache
	Watched func() []watch.Scope  // all that is mirrored
	Turned  func(context.Context) // is called when State may have changed

	log     logr.Logger
	http    *manager.Server
	to      registration.WebhookClientConfig
	wake    chan struct{}
	problem atomic.Pointer[string]
}

// Listen opens address. The API server reaches it at rawURL; a host NAME.NAMESPACE.svc there is a Service.
func Listen(address, rawURL string, bounds Bounds, log logr.Logger) (*Server, error) {
	u, err := url.Parse(rawURL)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" {
		return nil, fmt.Errorf("--admission-url is %q, and must be https://HOST or https://HOST:PORT", rawURL)
	}
	chain, key, err := cert.GenerateSelfSignedCertKeyWithOptions(cert.SelfSignedCertKeyOptions{Host: u.Hostname(), MaxAge: 10 * 365 * 24 * time.Hour})
	if err != nil {
		return nil, fmt.Errorf("make the certificate for admission: %w", err)
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		return nil, fmt.Errorf("make the certificate for admission: %w", err)
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for admission calls: %w", err)
	}
	s := &Server{Receiver: NewReceiver(bounds), log: log, wake: make(chan struct{}, 1), to: registration.WebhookClientConfig{CABundle: chain}}
	if parts := strings.Split(u.Hostname(), "."); len(parts) == 3 && parts[2] == "svc" {
		port, _ := strconv.ParseInt(cmp.Or(u.Port(), "443"), 10, 32) // the API server refuses one that is too large
		s.to.Service = &registration.ServiceReference{Name: parts[0], Namespace: parts[1], Port: new(int32(port)), Path: &s.path}
	} else {
		s.to.URL = new("https://" + u.Host + s.path)
	}
	s.http = &manager.Server{Name: "admission", ShutdownTimeout: new(time.Second),
		Listener: tls.NewListener(listener, &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}, NextProtos: []string{"h2", "http/1.1"}}),
		Server: &http.Server{Handler: s.Receiver, ReadTimeout: 5 * time.Second, WriteTimeout: 5 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10,
			ErrorLog: slog.NewLogLogger(logr.ToSlogHandler(log), slog.LevelDebug)}}
	return s, nil
}

// Start serves and keeps the configuration until ctx ends. The configuration then stays, and its calls fail at once.
func (s *Server) Start(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go s.configure(ctx)
	return s.http.Start(ctx)
}

// Wake says that Watched may have changed. It does not block, and s may be nil.
func (s *Server) Wake() {
	if s == nil {
		return
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// State returns whether the API server has called since the start, and why the configuration cannot be written, or "".
func (s *Server) State() (called bool, problem string) {
	select {
	case <-s.called:
		called = true
	default:
	}
	return called, *cmp.Or(s.problem.Load(), new(""))
}

func (s *Server) configure(ctx context.Context) {
	var wanted []registration.ValidatingWebhook
	due, called := time.NewTimer(0), s.called
	defer due.Stop()
	for {
		recheck := false
		select {
		case <-ctx.Done():
			return
		case <-called:
			called = nil
			s.Turned(ctx)
		case <-s.wake:
		case <-due.C:
			recheck = true
		}
		next := webhooks(s.Watched(), s.Bounds, s.to)
		if !recheck && equality.Semantic.DeepEqual(next, wanted) {
			continue
		}
		problem := ""
		wanted = next
		due.Reset(recheckEvery)
		if err := s.write(ctx, wanted); err != nil && ctx.Err() == nil {
			problem = strings.ReplaceAll(err.Error(), s.path, "/…")
			due.Reset(retryAfter)
		}
		if _, before := s.State(); before != problem {
			s.log.Info("the state of the webhook configuration has changed", "name", ConfigurationName, "problem", problem)
			s.problem.Store(&problem)
			s.Turned(ctx)
		}
	}
}

func (s *Server) write(ctx context.Context, wanted []registration.ValidatingWebhook) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		var c registration.ValidatingWebhookConfiguration
		if err := s.Client.Get(ctx, client.ObjectKey{Name: ConfigurationName}, &c); err != nil || equality.Semantic.DeepEqual(c.Webhooks, wanted) {
			return err
		}
		c.Webhooks = wanted
		return s.Client.Update(ctx, &c)
	})
}
