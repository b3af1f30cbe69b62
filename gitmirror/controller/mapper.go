package controller

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
)

// mapperLasts is the least time between two renewals of a Mapper.
const mapperLasts = 2 * time.Second

// Mapper knows the resources of the cluster. The mapper of controller-runtime learns new ones, but never forgets a
// version that the cluster has stopped serving.
type Mapper struct {
	// New returns a mapper that knows nothing yet.
	New func() (meta.RESTMapper, error)

	mu      sync.Mutex
	current meta.RESTMapper
	made    time.Time
}

func (m *Mapper) get() (_ meta.RESTMapper, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current == nil {
		m.current, err = m.New()
		m.made = time.Now()
	}
	return m.current, err
}

// forget has the resources read again.
func (m *Mapper) forget() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.made) >= mapperLasts {
		m.current = nil
	}
}
