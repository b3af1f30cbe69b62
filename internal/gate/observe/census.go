package observe

import (
	"context"
	"fmt"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// pageSize bounds the memory of a list.
const pageSize = 1000

// member is what a plan keeps of a listed object.
type member struct {
	ref    v1alpha1.ObjectReference
	uid    types.UID
	owners []metav1.OwnerReference
}

// census is what the garbage collector sees of one namespace, or of the whole cluster.
type census struct {
	members      []member // of the whole cluster, only those with an owner
	ownedBy      map[types.UID][]member
	unlisted     []unlistedKind
	undiscovered error // some API groups did not answer, so their kinds are not known
}

type unlistedKind struct {
	kind schema.GroupKind
	err  error
}

// memo computes the value of each key once, also if several goroutines ask. The zero memo is ready for use.
type memo[K comparable, V any] struct{ results sync.Map }

func (m *memo[K, V]) get(key K, compute func() (V, error)) (V, error) {
	result, _ := m.results.LoadOrStore(key, sync.OnceValues(compute))
	return result.(func() (V, error))()
}

// census lists each kind in a namespace, once for a plan. The namespace "" stands for the whole cluster.
func (c cluster) census(ctx context.Context, namespace string) (*census, error) {
	return c.censuses.get(namespace, func() (*census, error) {
		kinds, err := c.collectedKinds(namespace != "")
		if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
			return nil, fmt.Errorf("find the kinds of the cluster: %w", err)
		}
		all := &census{ownedBy: map[types.UID][]member{}, undiscovered: err}
		parts, err := each(kinds, func(kind schema.GroupVersionKind) (*census, error) {
			members, err := c.list(ctx, kind, namespace)
			if err != nil {
				return &census{unlisted: []unlistedKind{{kind.GroupKind(), err}}}, ctx.Err()
			}
			if namespace == "" {
				members = slices.Clone(slices.DeleteFunc(members, func(m member) bool { return len(m.owners) == 0 }))
			}
			return &census{members: members}, nil
		})
		for _, part := range parts {
			all.members = append(all.members, part.members...)
			all.unlisted = append(all.unlisted, part.unlisted...)
		}
		for _, m := range all.members {
			for _, owner := range m.owners {
				all.ownedBy[owner.UID] = append(all.ownedBy[owner.UID], m)
			}
		}
		return all, err
	})
}

// collectedKinds returns the kinds that can be listed and deleted. With an error, it returns those of the groups that answered.
func (c cluster) collectedKinds(onlyNamespaced bool) ([]schema.GroupVersionKind, error) {
	groups, err := c.discovery.ServerPreferredResources()
	var kinds []schema.GroupVersionKind
	for _, group := range groups {
		for _, r := range group.APIResources {
			collected := slices.Contains(r.Verbs, "list") && slices.Contains(r.Verbs, "delete") && r.Kind != "Event"
			if collected && (r.Namespaced || !onlyNamespaced) {
				kinds = append(kinds, schema.FromAPIVersionAndKind(group.GroupVersion, r.Kind))
			}
		}
	}
	return kinds, err
}

// list returns the objects of a kind in a namespace, or in all if that is "".
func (c cluster) list(ctx context.Context, kind schema.GroupVersionKind, namespace string) ([]member, error) {
	var all []member
	next := ""
	for {
		var page metav1.PartialObjectMetadataList
		page.SetGroupVersionKind(kind)
		err := c.List(ctx, &page, client.InNamespace(namespace), client.Limit(pageSize), client.Continue(next))
		if apierrors.IsNotFound(err) { // the CRD was just deleted
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		for i := range page.Items {
			o := &page.Items[i]
			ref := v1alpha1.ObjectReference{Group: kind.Group, Kind: kind.Kind, Namespace: o.Namespace, Name: o.Name}
			all = append(all, member{ref: ref, uid: o.UID, owners: o.OwnerReferences})
		}
		next = page.Continue
		if next == "" {
			return all, nil
		}
	}
}

// below returns the objects that an object of a kind owns, directly or through others.
func (all *census) below(kind schema.GroupKind) []v1alpha1.ObjectReference {
	var queue []member
	for _, m := range all.members {
		if slices.ContainsFunc(m.owners, func(owner metav1.OwnerReference) bool { return kindOfOwner(owner) == kind }) {
			queue = append(queue, m)
		}
	}
	var refs []v1alpha1.ObjectReference
	seen := map[types.UID]bool{}
	for i := 0; i < len(queue); i++ {
		if m := queue[i]; !seen[m.uid] {
			seen[m.uid] = true
			refs = append(refs, m.ref)
			queue = append(queue, all.ownedBy[m.uid]...)
		}
	}
	return refs
}

func kindOfOwner(owner metav1.OwnerReference) schema.GroupKind {
	return schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()
}
