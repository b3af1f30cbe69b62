package access

import (
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Remembering returns a mapper that repeats the successful answers of another one. Each answer of client-go's mapper searches all
// kinds of the cluster, and hundreds of apps ask about the same dozen. The result never notices a new version, so do not keep it for
// long. Its answers are shared and must not be written to.
func Remembering(mapper meta.RESTMapper) meta.RESTMapper {
	return &rememberingMapper{RESTMapper: mapper}
}

type rememberingMapper struct {
	meta.RESTMapper
	kind      answers[schema.GroupVersionResource, schema.GroupVersionKind]
	kinds     answers[schema.GroupVersionResource, []schema.GroupVersionKind]
	resources answers[schema.GroupVersionResource, []schema.GroupVersionResource]
	mapping   answers[kindInVersions, *meta.RESTMapping]
	mappings  answers[kindInVersions, []*meta.RESTMapping]
}

type kindInVersions struct {
	kind     schema.GroupKind
	versions string
}

func (m *rememberingMapper) KindFor(resource schema.GroupVersionResource) (schema.GroupVersionKind, error) {
	return m.kind.of(resource, m.RESTMapper.KindFor)
}

func (m *rememberingMapper) KindsFor(resource schema.GroupVersionResource) ([]schema.GroupVersionKind, error) {
	return m.kinds.of(resource, m.RESTMapper.KindsFor)
}

func (m *rememberingMapper) ResourcesFor(resource schema.GroupVersionResource) ([]schema.GroupVersionResource, error) {
	return m.resources.of(resource, m.RESTMapper.ResourcesFor)
}

func (m *rememberingMapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	return m.mapping.of(kindInVersions{kind, strings.Join(versions, " ")}, func(kindInVersions) (*meta.RESTMapping, error) {
		return m.RESTMapper.RESTMapping(kind, versions...)
	})
}

func (m *rememberingMapper) RESTMappings(kind schema.GroupKind, versions ...string) ([]*meta.RESTMapping, error) {
	return m.mappings.of(kindInVersions{kind, strings.Join(versions, " ")}, func(kindInVersions) ([]*meta.RESTMapping, error) {
		return m.RESTMapper.RESTMappings(kind, versions...)
	})
}

// answers remembers the successful answers to one kind of question. A failure is not kept, because a CRD may come at any moment.
type answers[Question comparable, Answer any] struct{ known sync.Map }

func (a *answers[Question, Answer]) of(question Question, ask func(Question) (Answer, error)) (Answer, error) {
	if answer, found := a.known.Load(question); found {
		return answer.(Answer), nil
	}
	answer, err := ask(question)
	if err == nil {
		a.known.Store(question, answer)
	}
	return answer, err
}
