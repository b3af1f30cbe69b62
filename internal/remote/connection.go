package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/connrotation"
)

const (
	// CheckEvery is how long after a Check the next one is due.
	CheckEvery = 10 * time.Second

	// RetryAfter is the same after a Check that has failed.
	RetryAfter = 2 * time.Second

	answerWithin = 5 * time.Second
)

// ErrOtherCluster means that a kubeconfig leads to another cluster than before.
var ErrOtherCluster = errors.New("the kubeconfig leads to another cluster than before")

// UID returns the uid of the namespace kube-system, which identifies a cluster.
func UID(ctx context.Context, config *rest.Config) (string, error) {
	core, err := corev1.NewForConfig(config)
	if err != nil {
		return "", err
	}
	system, err := core.Namespaces().Get(ctx, metav1.NamespaceSystem, metav1.GetOptions{})
	if err != nil {
		return "", fmt.Errorf("read namespace kube-system, whose uid names the cluster: %w", err)
	}
	return string(system.UID), nil
}

// Identity says which cluster a kubeconfig leads to.
type Identity struct {
	UID    string
	Server string
}

// Connection is the way to one cluster. Its clients outlive each kubeconfig. It is closed until a Check succeeds, and after each
// that fails. While it is closed, each request fails at once, and watches wait to go on where they stopped.
//
// Its clients and Err are safe for concurrent use. Only one goroutine at a time may call Check and Close.
type Connection struct {
	name  string
	state atomic.Pointer[state]
}

// state has either a link, or why there is none.
type state struct {
	link *link
	err  error
}

// link is the transport of one kubeconfig.
type link struct {
	kubeconfig []byte
	server     *url.URL
	transport  http.RoundTripper
	dialer     *connrotation.Dialer
	closed     atomic.Bool
}

// NewConnection returns a closed Connection. name stands for the server in the errors of its clients.
func NewConnection(name string) *Connection {
	c := &Connection{name: name}
	c.state.Store(&state{err: errors.New("the cluster was not asked yet")})
	return c
}

// Config returns the configuration for clients of the Connection.
func (c *Connection) Config() *rest.Config {
	return &rest.Config{Host: "https://" + c.name, Transport: c, QPS: -1}
}

// Err returns why the Connection is closed, or nil if it is open.
func (c *Connection) Err() error { return c.state.Load().err }

// Check asks the cluster of a kubeconfig who it is, and then uses that kubeconfig for all requests. If it is a new one, the
// watches of the old one end. uid is the cluster that must answer; any may if it is empty.
func (c *Connection) Check(ctx context.Context, kubeconfig []byte, uid string) (Identity, error) {
	l, err := c.state.Load().link, error(nil)
	if l == nil || !bytes.Equal(l.kubeconfig, kubeconfig) {
		if l, err = newLink(kubeconfig); err != nil {
			c.Close(err)
			return Identity{}, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	found, err := UID(ctx, &rest.Config{Host: l.server.String(), Transport: l.transport})
	if err == nil && uid != "" && found != uid {
		err = fmt.Errorf("%w: the uid of kube-system at %s is %s, and was %s", ErrOtherCluster, l.server, found, uid)
	}
	if err != nil {
		c.Close(err)
		l.close()
		return Identity{}, err
	}
	if old := c.state.Swap(&state{link: l}).link; old != nil && old != l {
		old.close()
	}
	return Identity{UID: found, Server: l.server.String()}, nil
}

// Close ends all requests, and refuses further ones until a Check succeeds.
func (c *Connection) Close(why error) {
	if old := c.state.Swap(&state{err: why}).link; old != nil {
		old.close()
	}
}

// RoundTrip sends a request with the present kubeconfig.
func (c *Connection) RoundTrip(request *http.Request) (*http.Response, error) {
	l := c.state.Load().link
	if l == nil {
		if request.Body != nil {
			request.Body.Close()
		}
		return nil, errClosed
	}
	sent := request.Clone(request.Context())
	sent.Host, sent.URL.Scheme, sent.URL.Host = "", l.server.Scheme, l.server.Host
	sent.URL.Path, sent.URL.RawPath = strings.TrimSuffix(l.server.Path, "/")+request.URL.Path, ""
	return l.transport.RoundTrip(sent)
}

// errClosed is a refused connection, because only after that client-go resumes a watch. After other errors it lists again, and
// the changes in between would lose their authors.
var errClosed = fmt.Errorf("its KubeProvider is not ready: %w", syscall.ECONNREFUSED)

func newLink(kubeconfig []byte) (*link, error) {
	config, err := Parse(kubeconfig)
	if err != nil {
		return nil, err
	}
	l := &link{kubeconfig: kubeconfig, dialer: connrotation.NewDialer((&net.Dialer{Timeout: answerWithin}).DialContext)}
	config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := l.dialer.DialContext(ctx, network, address)
		if err == nil && l.closed.Load() { // a watch on it would keep the old credential
			conn.Close()
			return nil, errClosed
		}
		return conn, err
	}
	l.server, _ = url.Parse(config.Host) // Parse has checked it
	if l.transport, err = rest.TransportFor(config); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrKubeconfig, err)
	}
	return l, nil
}

func (l *link) close() {
	l.closed.Store(true)
	l.dialer.CloseAll()
}
