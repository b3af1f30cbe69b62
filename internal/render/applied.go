package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// namespaced are the kinds in which a kustomization's namespace changes more than metadata.namespace.
var namespaced = []string{"Namespace", "RoleBinding", "ClusterRoleBinding", "CustomResourceDefinition", "APIService",
	"MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"}

// Applied is an object as kustomize gives it.
type Applied struct {
	File    string
	Content map[string]any
}

// Whole returns all that kustomize gives, before variables and commonMetadata. It fails with a Problem unless it is sure
// of each object. An object without a namespace of its own may have one although its kind has none.
func (s *Snapshot) Whole() (all []Applied, err error) {
	if len(s.Omitted) > 0 {
		return nil, s.Omitted[0]
	}
	for _, file := range slices.Sorted(maps.Keys(s.inputs)) {
		if s.inputs[file].stray {
			return nil, Unreadable.In(file, "%s has a document without apiVersion, kind or name", file)
		}
	}
	if slices.ContainsFunc(s.layers, func(l *Layer) bool { return l.transforms }) ||
		slices.ContainsFunc(s.sources, func(o *Object) bool {
			return o.Source.Item > 0 || slices.Contains(namespaced, o.Kind) && o.Layer.Namespace() != ""
		}) {
		return s.wholeBuild()
	}
	for _, o := range s.Objects {
		if o.Problem != nil {
			return nil, fmt.Errorf("%s: %w", o.Identity, o.Problem)
		}
		text, err := s.textOf(o, 0)
		if err != nil {
			return nil, unreadable(o.File, err)
		}
		content, _ := withoutOrigin(text)
		if namespace := o.Layer.Namespace(); namespace != "" {
			object.MapOf(content["metadata"])["namespace"] = namespace
		}
		all = append(all, Applied{o.File, content})
	}
	return all, nil
}

func (s *Snapshot) wholeBuild() (all []Applied, err error) {
	rendered, err := (&sandbox{Snapshot: s}).build()
	if stray, has := rendered[nil]; has {
		return nil, BuildFailed.In(s.root.File, "%s gives %s, whose document is not known", s.nameOf(s.root), stray.id)
	}
	for _, o := range slices.Concat(s.sources, s.generators) {
		if r, has := rendered[o]; has {
			all = append(all, Applied{o.File, decodeJSON(r.text)})
		}
	}
	return all, err
}

// hasStray reports whether a file has more than the objects that were found in it.
func hasStray(file []byte, found []yamledit.Document) bool {
	items, whole := map[int]int{}, map[int]bool{}
	for _, d := range found {
		if d.Item > 0 && strings.HasSuffix(d.Kind, "List") {
			return true
		}
		items[d.Index], whole[d.Index] = items[d.Index]+1, d.Item == 0
	}
	chunks, _ := yamledit.Split(file)
	for i, chunk := range chunks {
		if whole[i] || yamledit.Empty(chunk) {
			continue
		}
		doc, err := yamledit.Decode(chunk)
		if list, isList := doc["items"].([]any); err != nil || len(doc) > 0 && (!isList || len(list) != items[i]) {
			return true
		}
	}
	return false
}
