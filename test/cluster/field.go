package cluster

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Field returns what `kubectl get OBJECTS -o jsonpath=TEMPLATE` prints for the administrator, and starts no program for it.
// objects is one object, such as "deployment/web", or a list, such as "cm,secrets" or "deployment/web,cm/settings". A list
// leaves out the objects that do not exist.
func (w *World) Field(ctx context.Context, namespace, objects, template string) (string, error) {
	path := jsonpath.New("field").AllowMissingKeys(true)
	if err := path.Parse(template); err != nil {
		return "", fmt.Errorf("parse %s: %w", template, err)
	}
	list := &unstructured.UnstructuredList{}
	names := strings.Split(objects, ",")
	for _, name := range names {
		found, err := w.read(ctx, namespace, name)
		if err != nil && (len(names) == 1 || !apierrors.IsNotFound(err)) {
			return "", fmt.Errorf("get %s: %w", name, err)
		}
		list.Items = append(list.Items, found...)
	}
	content := list.UnstructuredContent()
	if len(names) == 1 && strings.Contains(objects, "/") {
		content = list.Items[0].Object
	}
	var out strings.Builder
	err := path.Execute(&out, content)
	return out.String(), err
}

// read returns the object "kind/name", or all objects of a kind.
func (w *World) read(ctx context.Context, namespace, objects string) ([]unstructured.Unstructured, error) {
	resource, name, isOne := strings.Cut(objects, "/")
	kind, err := w.kindOf(resource)
	if err != nil {
		return nil, err
	}
	if !isOne {
		var all unstructured.UnstructuredList
		all.SetGroupVersionKind(kind)
		err := w.client.List(ctx, &all, client.InNamespace(namespace))
		return all.Items, err
	}
	var one unstructured.Unstructured
	one.SetGroupVersionKind(kind)
	if err := w.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &one); err != nil {
		return nil, err
	}
	return []unstructured.Unstructured{one}, nil
}

// kindOf returns the kind of a resource, named in any way that kubectl takes.
func (w *World) kindOf(resource string) (schema.GroupVersionKind, error) {
	versioned, grouped := schema.ParseResourceArg(resource)
	find := func() (schema.GroupVersionKind, error) {
		if versioned != nil {
			if kind, err := w.kinds.KindFor(*versioned); err == nil {
				return kind, nil
			}
		}
		return w.kinds.KindFor(grouped.WithVersion(""))
	}
	kind, err := find()
	if meta.IsNoMatchError(err) { // a story may have added it
		meta.MaybeResetRESTMapper(w.kinds)
		return find()
	}
	return kind, err
}
