package controller

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
)

// Mapper knows the resources of the cluster. The mapper of controller-runtime learns new ones, but never notices
// that a known resource has gained or lost a version. So it is renewed once a minute.
type Mapper struct {
	// New returns a mapper that knows nothing yet.
	New func() (meta.RESTMapper, error)

	mu       sync.Mutex
	current  meta.RESTMapper
	made     time.Time
	resolved *cache.Expiring // the resources of each ruleVersion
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

// ruleVersion identifies the spec of a WatchRule.
type ruleVersion struct {
	uid        types.UID
	generation int64
}

// resolvedLasts is how long the resources of a rule are remembered after their last use.
const resolvedLasts = time.Hour

// toWatch is Resolve, except that a rule keeps its resources if the cluster loses one, or does not answer. Otherwise a
// deleted CRD would end the watches of all others. The watch of the lost resource reports the failure.
func (m *Mapper) toWatch(mapper meta.RESTMapper, rule *v1alpha1.WatchRule) ([]mirror.Resource, conditions.Fault) {
	resources, fault := Resolve(mapper, rule)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.resolved == nil {
		m.resolved = cache.NewExpiring()
	}
	key := ruleVersion{rule.UID, rule.Generation}
	if before, known := m.resolved.Get(key); known && (fault.Passing || fault.Reason == v1alpha1.ReasonResourceNotFound) {
		resources, fault = before.([]mirror.Resource), conditions.Fault{}
	}
	if fault.None() {
		m.resolved.Set(key, resources, resolvedLasts)
	}
	return resources, fault
}
