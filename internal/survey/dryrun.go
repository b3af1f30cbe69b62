package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	ssaerrors "github.com/fluxcd/pkg/ssa/errors"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// document is an object of the commit.
type document struct {
	*unstructured.Unstructured
	file   string
	sealed bool // SOPS has encrypted it
	secret bool // an error about it may quote a secret value
}

// rejected returns an error about d. If d may have a secret, it keeps only the reason and the names of the fields.
func (d document) rejected(err error) error {
	why := err.Error()
	if d.secret && !meta.IsNoMatchError(err) {
		why = cmp.Or(string(apierrors.ReasonForError(err)), "Invalid")
		if status, ok := errors.AsType[*apierrors.StatusError](err); ok && status.ErrStatus.Details != nil {
			for _, cause := range status.ErrStatus.Details.Causes {
				field, _, _ := strings.Cut(cause.Field, "[") // a key can come from a variable
				why += " " + field
			}
		}
		why += " (the message may have a secret, and is not shown)"
	}
	return fmt.Errorf("%s: %s is rejected: %s", d.file, gate.Name(referenceTo(d.Unstructured)), why)
}

// dryRun asks the API server what a server-side apply would do.
type dryRun struct {
	cluster
	applier  string
	force    bool
	labels   map[string]string // of the applier's objects
	mirrored []v1alpha1.MirroredKind

	names  map[string]bool           // of the commit's objects
	kinds  map[schema.GroupKind]bool // whose CRD the commit creates or changes
	listed map[v1alpha1.ObjectReference]*unstructured.Unstructured
}

// listFrom is from how many objects of a kind in a namespace one list is cheaper than their reads.
const listFrom = 5

func (r *dryRun) observe(ctx context.Context, documents []document) (all []gate.Observed, _ error) {
	type scope struct {
		kind      schema.GroupVersionKind
		namespace string
	}
	r.names, r.kinds = map[string]bool{}, map[schema.GroupKind]bool{}
	var crds, rest []document
	scopes := map[scope]int{}
	for _, d := range documents {
		if m, err := r.RESTMapper().RESTMapping(d.GroupVersionKind().GroupKind()); err == nil && m.Scope.Name() == meta.RESTScopeNameRoot {
			d.SetNamespace("")
		}
		if r.names[d.GetName()] = true; d.GroupVersionKind().GroupKind() == crdKind {
			crds = append(crds, d)
		} else {
			rest = append(rest, d)
			scopes[scope{d.GroupVersionKind(), d.GetNamespace()}]++
		}
	}
	r.listed = map[v1alpha1.ObjectReference]*unstructured.Unstructured{}
	for s, n := range scopes {
		var list unstructured.UnstructuredList
		if list.SetGroupVersionKind(s.kind); n >= listFrom && r.List(ctx, &list, client.InNamespace(s.namespace), client.MatchingLabels(r.labels)) == nil {
			for i := range list.Items { // each other one is read
				r.listed[referenceTo(&list.Items[i])] = &list.Items[i]
			}
		}
	}
	one := func(d document) (*gate.Observed, error) { return r.one(ctx, d) }
	all, err := each(crds, one)
	if err != nil {
		return nil, err
	}
	for i, o := range all {
		r.kinds[definedBy(crds[i].Unstructured)] = o.Effect == gate.Changes
	}
	more, err := each(rest, one)
	return append(all, more...), err
}

func (r *dryRun) one(ctx context.Context, d document) (_ *gate.Observed, err error) {
	o := gate.Observed{Object: referenceTo(d.Unstructured), Effect: gate.Changes}
	read := func() (*unstructured.Unstructured, error) { return r.live(ctx, o.Object, d.GroupVersionKind().Version) }
	live := r.listed[o.Object]
	if live == nil {
		if live, err = read(); err != nil {
			return nil, fmt.Errorf("%s: %w", d.file, err)
		}
	}
	forced, captured := live != nil && (r.force || marked("force", kustomizev1.EnabledValue, d.Unstructured, live)), false
	switch {
	case leftAlone(d.Unstructured, live), live != nil && marked("ssa", kustomizev1.IfNotPresentValue, d.Unstructured):
		o.Effect = gate.Skips
		return &o, nil
	case d.sealed:
		if forced && (d.GetKind() != "Secret" || live.Object["immutable"] == true || live.Object["type"] != cmp.Or(d.Object["type"], "Opaque")) {
			o.Effect = gate.Recreates
		}
		return r.observed(ctx, o, live, r.applier, false)
	}
	after := d.DeepCopy()
	err = r.Apply(ctx, client.ApplyConfigurationFromUnstructured(after), client.DryRunAll, client.ForceOwnership, client.FieldOwner("kustomize-controller"))
	switch {
	case err == nil && after.GetResourceVersion() == "":
		live = nil
	case err == nil:
		if live == nil || live.GetResourceVersion() != after.GetResourceVersion() {
			if live, err = read(); live == nil {
				return &o, err
			}
		}
		same := object.SameValue(body(live), body(after))
		if captured = same && isMirrored(r.mirrored, live); same && maps.Equal(live.GetLabels(), after.GetLabels()) && maps.Equal(live.GetAnnotations(), after.GetAnnotations()) {
			o.Effect = gate.Keeps
		}
	case forced && ssaerrors.IsImmutableError(err):
		o.Effect = gate.Recreates
	case !r.kinds[d.GroupVersionKind().GroupKind()] && !r.comesAlong(err):
		return nil, d.rejected(err)
	}
	return r.observed(ctx, o, live, r.applier, captured)
}

// comesAlong reports whether a dry run misses only what the same commit creates, such as a Namespace or a Role.
func (r *dryRun) comesAlong(err error) bool {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	return ok && apierrors.IsNotFound(err) && status.ErrStatus.Details != nil && r.names[status.ErrStatus.Details.Name]
}

func body(o *unstructured.Unstructured) map[string]any {
	fields := maps.Clone(o.Object)
	delete(fields, "metadata")
	delete(fields, "status")
	return fields
}
