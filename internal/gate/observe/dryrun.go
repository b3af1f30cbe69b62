package observe

import (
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
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// dryRun asks the API server what a server-side apply would do.
type dryRun struct {
	cluster
	applier  string
	manager  string // the applier's field manager
	force    bool
	labels   map[string]string // of the applier's objects
	mirrored []v1alpha1.MirroredKind
	ignored  ignoredFields
	handed   []Handed

	names   map[string]bool // of the commit's objects
	earlier earlierStages
	schemas memo[string, managedfields.TypeConverter] // by API version
	listed  map[v1alpha1.ObjectReference]*unstructured.Unstructured
	empty   map[scope]bool // the applier has no object there, so each is probably new
}

type scope struct {
	kind      schema.GroupVersionKind
	namespace string
}

// listFrom is from how many objects of a kind in a namespace one list is cheaper than their reads.
const listFrom = 5

func (r *dryRun) observe(ctx context.Context, documents []Document) (all []Change, _ error) {
	r.names = map[string]bool{}
	scopes := map[scope]int{}
	for _, d := range documents {
		if m, err := r.RESTMapper().RESTMapping(d.GroupVersionKind().GroupKind()); err == nil && m.Scope.Name() == meta.RESTScopeNameRoot {
			d.SetNamespace("")
		}
		r.names[d.GetName()] = true
		if d.GroupVersionKind().GroupKind() != crdKind {
			scopes[scope{d.GroupVersionKind(), d.GetNamespace()}]++
		}
	}
	r.listed, r.empty = map[v1alpha1.ObjectReference]*unstructured.Unstructured{}, map[scope]bool{}
	for s, n := range scopes {
		var list unstructured.UnstructuredList
		if list.SetGroupVersionKind(s.kind); n >= listFrom && r.List(ctx, &list, client.InNamespace(s.namespace), client.MatchingLabels(r.labels)) == nil {
			r.empty[s] = len(list.Items) == 0
			for i := range list.Items { // each other one is read
				r.listed[Reference(&list.Items[i])] = &list.Items[i]
			}
		}
	}
	for _, stage := range inStages(documents) {
		r.earlier = changedIn(all)
		changes, err := each(stage, func(d Document) (*Change, error) { return r.one(ctx, d) })
		if err != nil {
			return nil, err
		}
		all = append(all, changes...)
	}
	return all, nil
}

func (r *dryRun) one(ctx context.Context, d Document) (_ *Change, err error) {
	c := &Change{Observed: gate.Observed{Object: Reference(d.Unstructured), Effect: gate.Changes}, Document: d}
	read := func() (*unstructured.Unstructured, error) { return r.live(ctx, c.Object, d.GroupVersionKind().Version) }
	if r.empty[scope{d.GroupVersionKind(), d.GetNamespace()}] && !d.sealed && !leftAlone(d.Unstructured) {
		after, err := r.send(ctx, d)
		if err == nil && after.GetResourceVersion() == "" || r.comesAlong(err) && strings.HasPrefix(err.Error(), "namespaces ") {
			c.Unchecked = err != nil
			return c, nil
		}
	}
	if c.Live = r.listed[c.Object]; c.Live == nil {
		if c.Live, err = read(); err != nil {
			return nil, fmt.Errorf("%s: %w", d.File, err)
		}
	}
	forced := c.Live != nil && (r.force || marked("force", kustomizev1.EnabledValue, d.Unstructured, c.Live))
	edited := r.handOverOf(c.Live) != nil && isMirrored(r.mirrored, c.Live) // it has no labels after kubectl create or replace
	switch {
	case leftAlone(d.Unstructured, r.afterHandOver(c.Live)), c.Live != nil && marked("ssa", kustomizev1.IfNotPresentValue, d.Unstructured):
		c.Effect = gate.Skips
		return c, nil
	case d.sealed:
		if forced {
			if c.Presumed, err = r.mayReplaceSealed(ctx, d, c.Live); err != nil {
				return nil, d.Rejected(err)
			}
		}
		if c.Presumed {
			c.Effect = gate.Recreates
		}
		return r.owned(ctx, c, r.applier, edited)
	}
	after, err := r.sendAfterHandOver(ctx, d, c.Live, forced)
	switch {
	case err != nil:
		if err := r.rejected(ctx, c, forced, err); err != nil {
			return nil, d.Rejected(err)
		}
		return r.owned(ctx, c, r.applier, edited)
	case after.GetResourceVersion() == "":
		c.Live = nil
		return c, nil
	case c.Live == nil || c.Live.GetResourceVersion() != after.GetResourceVersion():
		if c.Live, err = read(); c.Live == nil {
			return c, err
		}
	}
	now, next := r.ignored.strip(c.Live, after)
	same := object.SameValue(body(now), body(next))
	switch {
	case r.orphans(ctx, c.Live, after):
		c.After, c.Orphaned = after, true
	case same && maps.Equal(now.GetLabels(), next.GetLabels()) && maps.Equal(now.GetAnnotations(), next.GetAnnotations()):
		c.Effect = gate.Keeps
	case forced && !r.followsPlan() && r.earlier.mayReject(d):
		c.Effect, c.Unchecked, c.Presumed = gate.Recreates, true, true
	default:
		c.After = after
	}
	if c.After != nil {
		if c.Along, c.Unseen, err = r.alongUpdate(ctx, c.Live, c.After); err != nil {
			return nil, err
		}
	}
	committed := same && isMirrored(r.mirrored, c.Live)
	return r.owned(ctx, c, r.applier, edited || committed)
}

// rejected completes a change whose dry run has failed with cause. It returns an error if the apply would fail too.
func (r *dryRun) rejected(ctx context.Context, c *Change, forced bool, cause error) error {
	d := c.Document
	if r.followsPlan() && dropsStoredVersion(cause) {
		return cause
	}
	if forced && !d.needsDecryption && ssaerrors.IsImmutableError(cause) {
		cause = r.validAsNew(ctx, d)
		if cause == nil {
			c.Effect = gate.Recreates
			return nil
		}
	}
	if !d.needsDecryption && !r.comesAlong(cause) && !r.earlier.mayCure(d, cause) {
		return cause
	}
	c.Unchecked = true
	if forced && !r.followsPlan() {
		c.Effect, c.Presumed = gate.Recreates, true
	}
	return nil
}

// followsPlan reports whether the applier replaces exactly the objects that the plan names, as holdfast gitops does.
// Flux decides again during its run, so its plan must name each object that it might replace.
func (r *dryRun) followsPlan() bool { return r.manager == v1alpha1.GitOpsFieldManager }

// dropsStoredVersion reports whether a CRD is rejected because objects may be stored in a version that it no longer has.
// The remedy is to migrate them. A new CRD would have none of them.
func dropsStoredVersion(err error) bool {
	return strings.Contains(err.Error(), "status.storedVersions[")
}

// send returns the object that an apply of d would give.
func (r *dryRun) send(ctx context.Context, d Document) (*unstructured.Unstructured, error) {
	after := d.DeepCopy()
	return after, r.Apply(ctx, client.ApplyConfigurationFromUnstructured(after), client.DryRunAll, client.ForceOwnership, client.FieldOwner(r.manager))
}

// validAsNew returns an error if d could not be created once its live object is deleted. An update does not tell a changed
// immutable field from an invalid value.
func (r *dryRun) validAsNew(ctx context.Context, d Document) error {
	err := r.Create(ctx, d.DeepCopy(), client.DryRunAll)
	if apierrors.IsInvalid(err) && !strings.Contains(err.Error(), "already allocated") { // the live Service has its port or address
		return err
	}
	return nil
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
