package cluster

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch/masking"
	"github.com/holdfast-gitops/holdfast/internal/remote"
)

// Options connect a Set with the rest of gitmirror. All fields are required.
type Options struct {
	Scheme *runtime.Scheme
	Ports  *authors.Ports
	Masker *masking.Masker

	// Watched returns what is mirrored of the cluster with that uid.
	Watched func(cluster string) []watch.Scope
	// WatchTurned is called when the status of a watch has changed. It must not block.
	WatchTurned func(watch.Scope)
	// AccessEnded is called when the access of a provider has ended. It must not block.
	AccessEnded func()
	// AuthorsTurned is called when the state of a source of authors has changed.
	AuthorsTurned func(context.Context)
	// Guard wraps the transport to each other cluster. It is optional.
	Guard transport.WrapperFunc
}

// Set has the Cluster of each KubeProvider. It is safe for concurrent use, with one call at a time for each provider.
type Set struct {
	options Options
	own     *Cluster
	running context.Context // ends when gitmirror is told to stop

	mu     sync.Mutex
	others map[string]*provided // by the name of the KubeProvider
}

// provided is what a Set has for the name of a KubeProvider with a kubeconfig. It outlives the provider, so that the watches of
// its GitTargets go on if another one takes the name for the same cluster.
type provided struct {
	connection *remote.Connection
	cluster    *Cluster    // nil until a uid is known; under the Set's lock
	provider   types.UID   // whose cluster that is; "" after it was deleted; under the Set's lock
	unfollow   func(error) // ends authors.Follow with a cause, and waits for it; nil unless the provider leads
}

// Credential is what the Secret of a KubeProvider has.
type Credential struct {
	Kubeconfig []byte
	AuditToken []byte
	Err        error // why there is no kubeconfig
}

var errUnknown = errors.New("gitmirror has not connected to it yet")

// NewSet returns a Set with gitmirror's own cluster. After ctx has ended, the webhooks in other clusters stay as they are.
func NewSet(ctx context.Context, own *rest.Config, o Options) (*Set, error) {
	uid, err := remote.UID(ctx, own)
	if err != nil {
		return nil, err
	}
	s := &Set{options: o, running: ctx, others: map[string]*provided{}}
	s.own, err = newCluster(own, o, uid, o.Ports.Own)
	return s, err
}

// Start follows the authors of gitmirror's own cluster until ctx ends.
func (s *Set) Start(ctx context.Context) error {
	s.follow(ctx, s.own)
	return nil
}

func (s *Set) follow(ctx context.Context, c *Cluster) {
	s.options.Ports.Follow(ctx, c.Authors, c.Client, func() []watch.Scope { return s.options.Watched(c.UID) }, s.options.AuthorsTurned)
}

// Of returns the Cluster of a provider, and why it cannot be reached now. The Cluster is nil if it has never answered. A nil
// provider stands for gitmirror's own cluster.
func (s *Set) Of(p *v1alpha1.KubeProvider) (*Cluster, error) {
	if !p.Remote() {
		return s.own, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.others[p.Name]
	switch {
	case known == nil:
		return nil, errUnknown
	case known.cluster == nil || known.provider != p.UID:
		return nil, cmp.Or(known.connection.Err(), errUnknown)
	}
	return known.cluster, known.connection.Err()
}

// Connect checks the credential of a provider with a kubeconfig, and uses it from then on. After an error, no older one is used.
// It returns the address of the API server.
func (s *Set) Connect(ctx context.Context, p *v1alpha1.KubeProvider, with Credential) (server string, err error) {
	known, uid := s.enter(p.Name), p.Status.ClusterUID
	switch known.provider {
	case "":
	case p.UID:
		uid = known.cluster.UID
	default:
		s.Remove(p.Name)
	}
	if uid != "" && known.cluster != nil && uid != known.uid() { // it was restored with its status
		s.retire(p.Name, known)
		known = s.enter(p.Name)
	}
	var found remote.Identity
	if err = with.Err; err != nil {
		known.connection.Close(err)
	} else {
		found, err = known.connection.Check(ctx, with.Kubeconfig, cmp.Or(uid, known.uid()))
	}
	if uid == "" && errors.Is(err, remote.ErrOtherCluster) { // the old watches must not see the new cluster
		s.retire(p.Name, known)
		return s.Connect(ctx, p, with)
	}
	if uid = cmp.Or(uid, found.UID); uid == "" || known.provider == p.UID {
		return found.Server, err
	}
	c := known.cluster
	if c == nil {
		by := s.own.Authors
		if uid != s.own.UID {
			by = s.options.Ports.Remote(uid)
		}
		var errNew error
		config := known.connection.Config()
		config.Wrap(s.options.Guard)
		c, errNew = newCluster(config, s.options, uid, by)
		if errNew != nil {
			return "", errNew
		}
		c.connection = known.connection
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	known.cluster, known.provider = c, p.UID
	return found.Server, err
}

// uid returns that of the cluster that the watches are of, or "".
func (p *provided) uid() string {
	if p.cluster == nil {
		return ""
	}
	return p.cluster.UID
}

// enter returns what the Set has for the name of a provider, and makes it if necessary.
func (s *Set) enter(provider string) *provided {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.others[provider] == nil {
		s.others[provider] = &provided{connection: remote.NewConnection(provider)}
	}
	return s.others[provider]
}

// retire ends the watches of a cluster whose name a provider of another one has taken.
func (s *Set) retire(provider string, known *provided) {
	s.mu.Lock()
	delete(s.others, provider)
	s.mu.Unlock()
	known.cluster.endWatches()
}

func (s *Set) find(provider string) *provided {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.others[provider]
}

// Lead says whether the authors of a provider's cluster come by this provider: its audit route is open, and its credential
// configures admission. Of the providers of one cluster, only one may lead.
func (s *Set) Lead(provider string, leads bool, auditToken []byte) {
	known := s.find(provider)
	if known == nil || known.cluster == nil || known.cluster.UID == s.own.UID {
		return
	}
	if !leads {
		s.resign(provider, known, nil)
		return
	}
	s.options.Ports.Route(provider, known.cluster.UID, auditToken)
	if known.unfollow == nil {
		ctx, end := context.WithCancelCause(s.running)
		var following sync.WaitGroup
		following.Go(func() { s.follow(ctx, known.cluster) })
		known.unfollow = func(cause error) { end(cause); following.Wait() }
	}
}

func (s *Set) resign(provider string, known *provided, cause error) {
	if known.unfollow != nil {
		s.options.Ports.Route(provider, known.cluster.UID, nil)
		known.unfollow(cause)
		known.unfollow = nil
	}
}

// Expect says whether audit events are expected of a cluster that has sent none since the start.
func (s *Set) Expect(c *Cluster, events bool) { s.options.Ports.Expect(c.Authors, events) }

// Remove ends the access of a provider that is deleted.
func (s *Set) Remove(provider string) {
	known := s.find(provider)
	if known == nil {
		return
	}
	s.resign(provider, known, authors.ErrUnused)
	known.connection.Close(authors.ErrUnused)
	s.mu.Lock()
	known.provider = ""
	s.mu.Unlock()
	s.options.AccessEnded()
}

// EndWatches ends the watches of all clusters, and waits for their end.
func (s *Set) EndWatches() {
	all := []*Cluster{s.own}
	s.mu.Lock()
	for _, known := range s.others {
		if known.cluster != nil {
			all = append(all, known.cluster)
		}
	}
	s.mu.Unlock()
	for _, c := range all {
		c.endWatches()
	}
}
