package controller

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
)

// Mapper knows the resources of the cluster. The mapper of controller-runtime learns new ones, but never notices
// that a known resource has gained or lost a version. So it is renewed once a minute.
type Mapper struct {
	// New returns a mapper that knows nothing yet.
	New func() (meta.RESTMapper, error)

	mu      sync.Mutex
	current meta.RESTMapper
	made    time.Time
}

func (m *Mapper) get(now time.Time) (_ meta.RESTMapper, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current == nil || now.Sub(m.made) >= recheck {
		m.current, err = m.New()
		m.made = now
	}
	return m.current, err
}

// forget has the resources read again, unless that has just happened.
func (m *Mapper) forget(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if now.Sub(m.made) >= rereadAfter {
		m.current = nil
	}
}
