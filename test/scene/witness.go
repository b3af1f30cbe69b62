package scene

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// Witness records all values that a field of a live object has had. It also notices an edit that was undone and came
// back.
type Witness struct {
	field []string

	mu     sync.Mutex
	values []string // without repetitions
	err    error    // why no more values come
}

// Witness watches a field of one of the team's objects until ctx ends. The object must exist.
func (t *Team) Witness(ctx context.Context, kind schema.GroupVersionKind, name string, field ...string) (*Witness, error) {
	c, err := client.NewWithWatch(t.World.RESTConfig(cluster.Admin), client.Options{})
	if err != nil {
		return nil, err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	// List first: with an old etcd, a watch without a resourceVersion times out if its resource is quiet.
	in, named := client.InNamespace(t.Name), client.MatchingFields{"metadata.name": name}
	if err := c.List(ctx, list, in, named); err != nil {
		return nil, fmt.Errorf("list %s %s: %w", kind.Kind, name, err)
	}
	stream, err := c.Watch(ctx, list, in, named, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}})
	if err != nil {
		return nil, fmt.Errorf("watch %s %s: %w", kind.Kind, name, err)
	}
	w := &Witness{field: field}
	for i := range list.Items {
		w.see(&list.Items[i])
	}
	go func() {
		defer stream.Stop()
		for event := range stream.ResultChan() {
			w.see(event.Object)
		}
		w.end(fmt.Errorf("the watch of %s %s ended", kind.Kind, name))
	}()
	return w, nil
}

func (w *Witness) see(event any) {
	obj, ok := event.(*unstructured.Unstructured)
	if !ok {
		w.end(fmt.Errorf("the watch brought %v", event))
		return
	}
	value, _, err := unstructured.NestedFieldNoCopy(obj.Object, w.field...)
	if err != nil {
		w.end(err)
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if text := fmt.Sprint(value); len(w.values) == 0 || w.values[len(w.values)-1] != text {
		w.values = append(w.values, text)
	}
}

// Count returns how many values the field has had.
func (w *Witness) Count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.values)
}

// Values returns the values that the field has had. The error says why later ones are missing.
func (w *Witness) Values() ([]string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.values), w.err
}

func (w *Witness) end(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err == nil {
		w.err = err
	}
}

// AwaitValues waits until the field has had the values of want, and fails as soon as it has another one.
func (t *Team) AwaitValues(ctx context.Context, w *Witness, want ...string) error {
	what := fmt.Sprintf("%s was %s and nothing else", strings.Join(w.field, "."), strings.Join(want, ", then "))
	var wrong error
	err := t.Await(ctx, what, func(context.Context) (bool, string, error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if len(w.values) > len(want) || !slices.Equal(w.values, want[:len(w.values)]) {
			wrong = fmt.Errorf("%s was %s; want %s", strings.Join(w.field, "."), strings.Join(w.values, ", then "), strings.Join(want, ", then "))
			return true, "", nil
		}
		return len(w.values) == len(want), strings.Join(w.values, ", then "), w.err
	})
	if err != nil {
		return err
	}
	return wrong
}
