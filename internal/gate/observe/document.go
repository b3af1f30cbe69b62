package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Document is an object of the commit.
type Document struct {
	*unstructured.Unstructured
	File   string
	sealed bool // SOPS has encrypted it
	secret bool // an error about it may quote a secret value

	// needsDecryption reports whether the applier sends other content, because it first decrypts an input of the build.
	// An example is a Job that names the Secret of a generator with an encrypted file: the name's hash is not known.
	needsDecryption bool
}

func documentOf(r render.Applied) Document {
	o := &unstructured.Unstructured{Object: r.Content}
	return Document{Unstructured: o, File: r.File, sealed: r.Content["sops"] != nil, secret: o.GetKind() == "Secret", needsDecryption: r.NeedsDecryption}
}

// unpack returns the objects that Flux applies for d: its items, if it has any.
func (d Document) unpack() ([]Document, error) {
	objects, err := render.Unpack(d.Object)
	if err != nil || d.sealed && d.IsList() { // the kinds and names of encrypted items are not known
		return nil, fmt.Errorf("%s: the objects in the document of %s cannot be read", d.File, gate.Name(Reference(d.Unstructured)))
	}
	all := make([]Document, len(objects))
	for i, content := range objects {
		all[i] = documentOf(render.Applied{File: d.File, Content: content, NeedsDecryption: d.needsDecryption})
		all[i].secret = all[i].secret || d.secret
	}
	return all, nil
}

// prepare gives d the form in which it is sent, with the labels of its applier.
func (d Document) prepare(labels map[string]string) error {
	if !d.sealed {
		if err := normalize.Unstructured(d.Unstructured); err != nil {
			return d.Rejected(err)
		}
	}
	utils.RemoveCABundleFromCRD(d.Unstructured)
	utils.SetCommonMetadata([]*unstructured.Unstructured{d.Unstructured}, labels, nil)
	return nil
}

// Rejected returns an error about d. If d may have a secret, it keeps only the reason and the names of the fields.
func (d Document) Rejected(err error) error {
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
	return rejection(fmt.Sprintf("%s: %s is rejected: %s", d.File, gate.Name(Reference(d.Unstructured)), why))
}

// Change is an observation with the objects that it comes from.
type Change struct {
	gate.Observed
	Document  Document                   // zero for an object that has left Git
	Live      *unstructured.Unstructured // nil if there is none
	After     *unstructured.Unstructured // what an update in place gives; nil for all other changes
	Unchecked bool                       // the API server can validate it only when another object of the commit exists
}

// Observations returns the changes as package gate judges them.
func Observations(changes []Change) []gate.Observed {
	all := make([]gate.Observed, len(changes))
	for i, c := range changes {
		all[i] = c.Observed
	}
	return all
}

// owned completes a change as observed does.
func (c cluster) owned(ctx context.Context, change *Change, applier string, captured bool) (*Change, error) {
	o, err := c.observed(ctx, change.Observed, change.Live, applier, captured)
	if err != nil {
		return nil, err
	}
	change.Observed = *o
	return change, nil
}
