package ui

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

const (
	// recheckEvery is how often to ask whether a holder still acts.
	recheckEvery = 30 * time.Second

	// searchEvery is how often to search while no holder acts.
	searchEvery = 2 * time.Second
)

// Server serves one status page.
type Server struct {
	Config    *rest.Config
	Client    client.Client
	Namespace string // of the holder; "": any
	Page      Page

	// Ready is called once, when the page is served at an address.
	Ready func(address string)

	// Report gets a sentence for the user when the connection changes.
	Report func(sentence string)

	current atomic.Pointer[connection] // nil while no holder answers
}

// connection is a tunnel to a holder that has answered.
type connection struct {
	*tunnel
	acting bool
}

func (c *connection) String() string {
	if c.acting {
		return fmt.Sprintf("Showing the page of the leading holder, in pod %s.", c.pod)
	}
	return fmt.Sprintf("The leading holder does not answer. Until one does, showing the holder in pod %s, which stands by.", c.pod)
}

// Run serves the page on a port of 127.0.0.1 until ctx ends. Port 0 is any free one. Run returns an error if it reaches no
// holder at the start; later it keeps trying.
func (s *Server) Run(ctx context.Context, port uint16) error {
	listener, err := net.Listen("tcp4", fmt.Sprintf("%s:%d", loopback, port))
	if err != nil {
		return fmt.Errorf("port %d cannot be used; choose another with --port, or any free one with --port 0: %w", port, err)
	}
	defer listener.Close()
	chosen, err := s.connect(ctx, s.Page)
	if err != nil {
		return err
	}
	s.Ready("http://" + listener.Addr().String() + "/")
	for _, command := range chosen.others {
		s.Report("Another holder has a page of its own: " + command)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	server := &http.Server{Handler: http.HandlerFunc(s.serve), ReadHeaderTimeout: answerWithin}
	defer server.Close()
	failed := make(chan error, 1)
	go func() {
		failed <- server.Serve(listener)
		cancel()
	}()
	s.follow(ctx, chosen.page)
	select {
	case err := <-failed:
		return fmt.Errorf("serve the page: %w", err)
	default:
		return nil
	}
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	current := s.current.Load()
	if current == nil {
		answerUnavailable(w)
		return
	}
	current.forward(w, r)
}

// follow keeps the page connected to its acting holder until ctx ends.
func (s *Server) follow(ctx context.Context, page Page) {
	var reported string
	var err error
	for ctx.Err() == nil {
		current := s.current.Load()
		sentence := fmt.Sprintf("Waiting for a holder: %v", err)
		if current != nil {
			sentence = current.String()
		}
		if sentence != reported {
			s.Report(sentence)
			reported = sentence
		}
		if current != nil && current.acting {
			current.waitWhileActing(ctx)
		}
		select {
		case <-ctx.Done():
		case <-time.After(searchEvery):
			_, err = s.connect(ctx, page)
		}
	}
}

// waitWhileActing returns when the tunnel has ended, or its holder no longer acts.
func (c *connection) waitWhileActing(ctx context.Context) {
	for {
		select {
		case <-c.ended:
			return
		case <-time.After(recheckEvery):
		}
		acting, err := c.acts(ctx)
		if err != nil || !acting {
			return
		}
	}
}

// connect replaces the current connection by the best one to a page that matches wanted. After an error, there is none.
func (s *Server) connect(ctx context.Context, wanted Page) (choice, error) {
	var next *connection
	defer func() { s.replace(next) }()
	holders, err := findHolders(ctx, s.Client, s.Namespace)
	if err != nil {
		return choice{}, err
	}
	chosen, err := choose(holders, wanted)
	if err != nil {
		return choice{}, err
	}
	next, err = s.best(ctx, chosen.pods)
	return chosen, err
}

// replace gives the requests on the old connection time to end.
func (s *Server) replace(next *connection) {
	old := s.current.Swap(next)
	if old != nil {
		time.AfterFunc(searchEvery, old.close)
	}
}

// best returns a connection to the holder that acts, or else to the first that answers.
func (s *Server) best(ctx context.Context, pods []types.NamespacedName) (*connection, error) {
	var standby *connection
	var failures []error
	for _, pod := range pods {
		switch reached, err := s.reach(ctx, pod); {
		case err != nil:
			failures = append(failures, err)
		case reached.acting:
			if standby != nil {
				standby.close()
			}
			return reached, nil
		case standby == nil:
			standby = reached
		default:
			reached.close()
		}
	}
	if standby == nil {
		return nil, errors.Join(failures...)
	}
	return standby, nil
}

func (s *Server) reach(ctx context.Context, pod types.NamespacedName) (*connection, error) {
	opened, err := openTunnel(ctx, s.Config, pod)
	if err != nil {
		if s.forbidden(ctx, pod) {
			return nil, fmt.Errorf("you may not create pods/portforward for pod %s; get this right, or use holdfast status", pod)
		}
		return nil, fmt.Errorf("forward a port to pod %s: %w", pod, err)
	}
	acting, err := opened.acts(ctx)
	if err != nil {
		opened.close()
		if broken, ok := errors.AsType[*net.OpError](err); ok {
			err = broken.Err // without the local ports, which differ in each attempt
		}
		return nil, fmt.Errorf("the holder in pod %s does not serve its page (%w); holdfast doctor checks it", pod, err)
	}
	return &connection{opened, acting}, nil
}

// forbidden reports whether the user lacks the right to forward a port. The errors of client-go's forwarder are only text.
func (s *Server) forbidden(ctx context.Context, pod types.NamespacedName) bool {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	ports := remedy.Scope{Namespace: pod.Namespace, Resource: "pods/portforward"}
	lacking, err := access.CallerLacks(ctx, s.Client, remedy.Right{Verb: "create", Scope: ports, Name: pod.Name})
	return err == nil && len(lacking) > 0
}
