package observe

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"

	ssaerrors "github.com/fluxcd/pkg/ssa/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured/unstructuredscheme"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/openapi"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/object/managed"
)

// Handed is an object whose edited fields the applier gets between the plan and the run.
type Handed struct {
	UID  string
	Give func(live map[string]any) map[string]any // returns a copy, as the hand-over will leave it
}

// handOverOf returns nil if live is nil, or is not handed over.
func (r *dryRun) handOverOf(live *unstructured.Unstructured) *Handed {
	i := slices.IndexFunc(r.handed, func(h Handed) bool { return live != nil && h.UID == string(live.GetUID()) })
	if i < 0 {
		return nil
	}
	return &r.handed[i]
}

// afterHandOver returns a live object as the run will find it. The hand-over may remove a mark that makes Flux skip the object.
// live may be nil.
func (r *dryRun) afterHandOver(live *unstructured.Unstructured) *unstructured.Unstructured {
	if handed := r.handOverOf(live); handed != nil {
		return &unstructured.Unstructured{Object: handed.Give(live.Object)}
	}
	return live
}

// sendAfterHandOver is send for the object as the run will find it. One dry run cannot build on another. So the API server's
// library merges the document here, and the API server defaults, admits and validates the result.
func (r *dryRun) sendAfterHandOver(ctx context.Context, d Document, live *unstructured.Unstructured, forced bool) (*unstructured.Unstructured, error) {
	after, err := r.send(ctx, d)
	handed := r.handOverOf(live)
	mayReplace := forced && err != nil && ssaerrors.IsImmutableError(err) // the run goes on if the hand-over is denied
	if handed == nil || mayReplace || live.GetAPIVersion() != d.GetAPIVersion() {
		return after, err
	}
	given := handed.Give(live.Object)
	if reflect.DeepEqual(given, live.Object) {
		return after, err
	}
	merged, err := r.merge(given, d)
	if err != nil {
		return nil, err
	}
	return merged, r.Patch(ctx, merged, client.MergeFrom(live), client.DryRunAll, client.FieldOwner(r.manager))
}

// merge returns what a server-side apply of d makes of an object, which it changes.
func (r *dryRun) merge(live map[string]any, d Document) (*unstructured.Unstructured, error) {
	version, kind := d.GetAPIVersion(), d.GroupVersionKind()
	types, err := r.schemas.get(version, func() (managedfields.TypeConverter, error) {
		return openapi.NewTypeConverter(oneVersion{r.discovery.OpenAPIV3(), version}, false)
	})
	if err != nil {
		return nil, fmt.Errorf("read the schema of %s: %w", version, err)
	}
	manager, err := managedfields.NewDefaultCRDFieldManager(types, unconverted{}, unstructuredscheme.NewUnstructuredDefaulter(),
		unstructuredscheme.NewUnstructuredCreator(), kind, kind.GroupVersion(), "", nil)
	if err != nil {
		return nil, err
	}
	for _, entry := range managed.Of(live) { // only the API server can convert, and most paths are the same in each version
		entry.Raw["apiVersion"] = version
	}
	merged, err := manager.Apply(&unstructured.Unstructured{Object: live}, d.DeepCopy(), r.manager, true)
	if err != nil {
		return nil, err
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(merged)
	return &unstructured.Unstructured{Object: content}, err
}

// oneVersion has the schemas of one API version. Those of a whole cluster take many megabytes.
type oneVersion struct {
	all     openapi.Client
	version string
}

func (o oneVersion) Paths() (map[string]openapi.GroupVersion, error) {
	paths, err := o.all.Paths()
	maps.DeleteFunc(paths, func(path string, _ openapi.GroupVersion) bool {
		return path != "api/"+o.version && path != "apis/"+o.version
	})
	return paths, err
}

// unconverted serves a field manager whose objects all have one version.
type unconverted struct{ runtime.ObjectConvertor }

func (unconverted) ConvertToVersion(o runtime.Object, _ runtime.GroupVersioner) (runtime.Object, error) {
	return o, nil
}
