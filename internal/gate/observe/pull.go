package observe

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Documents returns what holdfast gitops applies of a folder. It reads the folder as Flux would, without variables. It
// refuses an encrypted document, because nothing would decrypt it.
func Documents(renderer *render.Renderer, folder string, tree render.Tree) (all []Document, _ error) {
	rendered, err := renderer.Whole(folder, render.Settings{Tool: render.Flux, Applier: "the folder " + folder}, tree)
	if err != nil {
		return nil, err
	}
	for _, r := range rendered {
		objects, err := documentOf(r).unpack()
		if err != nil {
			return nil, err
		}
		all = append(all, objects...)
	}
	for _, d := range all {
		if d.sealed {
			return nil, fmt.Errorf("%s: %s is encrypted, and holdfast gitops decrypts nothing; move it out of the folder", d.File, gate.Name(Reference(d.Unstructured)))
		}
	}
	return all, nil
}

// Pull observes a source that holdfast gitops applies.
type Pull struct {
	Source    *v1alpha1.GitOpsSource
	Documents []Document
	Inventory []v1alpha1.ObjectReference

	// Admit is called with each document once its namespace is known. Its error ends the survey.
	Admit func(Document) error

	// Prunes reports whether a live object that has left Git is to be deleted.
	Prunes func(*unstructured.Unstructured) bool
}

// Observe returns what an apply would do, and the objects that have left Git and stay.
func (p Pull) Observe(ctx context.Context, config *rest.Config) (changes []Change, leftOver []v1alpha1.ObjectReference, _ error) {
	c, err := connect(config, "")
	if err != nil {
		return nil, nil, err
	}
	run := dryRun{cluster: c, applier: "GitOpsSource " + p.Source.Namespace + "/" + p.Source.Name, manager: v1alpha1.GitOpsFieldManager, force: true,
		labels: map[string]string{v1alpha1.SourceNameLabel: p.Source.Name, v1alpha1.SourceNamespaceLabel: p.Source.Namespace}}
	files, err := p.place(c, run.labels)
	if err == nil {
		changes, err = run.observe(ctx, p.Documents)
	}
	if err != nil {
		return nil, nil, err
	}
	left := slices.DeleteFunc(slices.Clone(p.Inventory), func(ref v1alpha1.ObjectReference) bool { return files[ref] != "" })
	stale, err := each(left, func(ref v1alpha1.ObjectReference) (*Change, error) {
		live, err := c.live(ctx, ref)
		switch {
		case live == nil || live.GetDeletionTimestamp() != nil || !slices.Contains(appliersOf(live), run.applier):
			return nil, err
		case !mayPrune(run.applier, live) || !p.Prunes(live):
			return &Change{Observed: gate.Observed{Object: ref, Effect: gate.Skips}}, nil
		}
		return c.owned(ctx, &Change{Observed: gate.Observed{Object: ref, Effect: gate.Prunes}, Live: live}, run.applier, false)
	})
	for _, change := range stale {
		if change.Effect == gate.Prunes {
			changes = append(changes, change)
		} else {
			leftOver = append(leftOver, change.Object)
		}
	}
	return changes, leftOver, err
}

// place gives each document its namespace and the labels. It returns the file of each object.
func (p Pull) place(c cluster, labels map[string]string) (map[v1alpha1.ObjectReference]string, error) {
	namespaced := map[schema.GroupKind]bool{}
	for _, d := range p.Documents {
		if d.GroupVersionKind().GroupKind() == crdKind {
			scope, _, _ := unstructured.NestedString(d.Object, "spec", "scope")
			namespaced[definedBy(d.Unstructured)] = scope != "Cluster"
		}
	}
	files := map[v1alpha1.ObjectReference]string{}
	var unknown []error
	for _, d := range p.Documents {
		kind := d.GroupVersionKind().GroupKind()
		if _, known := namespaced[kind]; !known {
			is, err := c.IsObjectNamespaced(d.Unstructured)
			if err != nil {
				unknown = append(unknown, d.Rejected(err))
				continue
			}
			namespaced[kind] = is
		}
		if !namespaced[kind] {
			d.SetNamespace("")
		} else if d.GetNamespace() == "" {
			d.SetNamespace(p.Source.Namespace)
		}
		ref := Reference(d.Unstructured)
		if other := files[ref]; other != "" {
			return nil, fmt.Errorf("%s has a document in %s and another in %s; keep one", gate.Name(ref), other, d.File)
		}
		files[ref] = d.File
		if err := p.Admit(d); err != nil {
			return nil, fmt.Errorf("%s: %w", d.File, err)
		}
		if err := d.prepare(labels); err != nil {
			return nil, err
		}
	}
	return files, firstOrRejections(unknown)
}
