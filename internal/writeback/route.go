package writeback

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// errNotApplied is why a document has no effect. It may be a patch.
var errNotApplied = errors.New("is not applied")

// errUnsupported is why no edit of the objects of a kustomization is written.
var errUnsupported = errors.New("which Holdfast does not support")

// maxRoute bounds the kustomizations between a document and the cluster.
const maxRoute = 100

// route is what happens to the documents of a file before they are applied.
type route struct {
	namespace string // of all objects; "": as their documents say
	through   []*located
}

// route returns the route of file. It fails if an edit of a document there may have no effect, or another one.
func (ks kustomizations) route(file string) (route, error) {
	var r route
	for at := file; len(ks.in) > 0 || ks.overrides != nil; {
		by := ks.listedIn[at]
		switch above := ks.above(at); {
		case len(by) == 0 && ks.patches[at] != nil:
			return r, fmt.Errorf("%s %w alone: it is a patch in %s, and edits are not written to patches", at, errNotApplied, ks.patches[at])
		case len(by) == 0 && above == nil && ks.overrides == nil:
			return r, nil
		case len(by) == 0 && above == nil:
			return r, r.add(ks.overrides)
		case above != nil && above.err != nil:
			return r, fmt.Errorf("%s cannot be read: %w", above.file, above.err)
		case len(by) == 0:
			return r, fmt.Errorf("%s %w, because %s does not list it; add it to resources there", at, errNotApplied, above.file)
		case len(by) > 1:
			return r, fmt.Errorf("%s and %s both apply %s; edit it in Git", by[0].file, by[1].file, at)
		case len(r.through) == maxRoute:
			return r, fmt.Errorf("%s applies itself, by its resources", by[0].file)
		}
		if err := r.add(by[0]); err != nil {
			return r, err
		}
		at = path.Dir(by[0].file)
	}
	return r, nil
}

// add adds the next kustomization on the way to the cluster.
func (r *route) add(k *located) error {
	switch {
	case k.missing != "":
		return fmt.Errorf("%s lists %s, which does not exist; mend it, and make the edit again", k, k.missing)
	case k.unsupported != "":
		return fmt.Errorf("%s has %s, %w; edit the object in Git", k, k.unsupported, errUnsupported)
	}
	r.through = append(r.through, k)
	r.namespace = cmp.Or(k.namespace, r.namespace)
	return nil
}

// start returns what the applier begins with to apply file: the outermost folder with a kustomization, or file itself.
func (r route) start(file string) string {
	for _, k := range r.through {
		if k.applier == "" {
			file = path.Dir(k.file)
		}
	}
	return file
}

// overrides returns an error if a kustomization sets a label or annotation that c changes.
func (r route) overrides(c object.Change) error {
	for _, k := range r.through {
		if key := overridden(k.sets, c.Path, c.Value); key != "" {
			return fmt.Errorf("%s sets %s on all its objects; change it there", k, key)
		}
	}
	return nil
}

// overridden returns the first of keys that is a label or annotation at or below p; "": none is.
func overridden(keys map[string]any, p object.Path, value any) string {
	if len(p) > 1 && keys[p[len(p)-1].Key] != nil && slices.Contains([]string{"labels", "annotations", "selector", "matchLabels"}, p[len(p)-2].Key) {
		return p[len(p)-1].Key
	}
	below := object.MapOf(value)
	for _, key := range slices.Sorted(maps.Keys(below)) {
		if found := overridden(keys, p.With(object.Step{Key: key}), below[key]); found != "" {
			return found
		}
	}
	return ""
}
