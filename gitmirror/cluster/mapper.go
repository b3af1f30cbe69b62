package cluster

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/holdfast-gitops/holdfast/internal/access"
)

const (
	mapperLasts = time.Minute
	mapperRests = 2 * time.Second // the least time between two reads of the resources
)

// Mapper knows the resources of a cluster. The mapper of controller-runtime learns new ones, but never notices
// that a known resource has gained or lost a version. So it is renewed once a minute.
type Mapper struct {
	// New returns a mapper that knows nothing yet.
	New func() (meta.RESTMapper, error)

	mu      sync.Mutex
	current meta.RESTMapper
	made    time.Time
}

// Get returns the present mapper.
func (m *Mapper) Get(now time.Time) (_ meta.RESTMapper, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current == nil || now.Sub(m.made) >= mapperLasts {
		if m.current, err = m.New(); err == nil {
			m.current = access.Remembering(m.current)
		}
		m.made = now
	}
	return m.current, err
}

// Forget has the resources read again, unless that has just happened.
func (m *Mapper) Forget(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if now.Sub(m.made) >= mapperRests {
		m.current = nil
	}
}
