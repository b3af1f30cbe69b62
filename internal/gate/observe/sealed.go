package observe

import (
	"cmp"
	"context"
	"encoding/base64"

	ssaerrors "github.com/fluxcd/pkg/ssa/errors"
	"github.com/fluxcd/pkg/ssa/normalize"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// mayReplaceSealed reports whether Flux may delete and create the live object of a forced, encrypted document. Flux does that
// if the update is invalid for any reason. It returns an error if Flux could not create the object again.
//
// The keys of a Secret are in the clear, so the API server can validate it with other values.
func (r *dryRun) mayReplaceSealed(ctx context.Context, d Document, live *unstructured.Unstructured) (bool, error) {
	if d.GetKind() != "Secret" {
		return true, nil
	}
	standIn, err := d.withStandIns()
	if err != nil {
		return false, err
	}
	_, err = r.send(ctx, standIn)
	switch {
	case err == nil:
	case ssaerrors.IsImmutableError(err):
		if invalid := r.validAsNew(ctx, standIn); !deniedByAdmission(invalid) { // a policy may deny only the stand-ins
			return true, invalid
		}
		return true, nil
	case !deniedByAdmission(err):
		return false, err
	}
	return live.Object["immutable"] == true || live.Object["type"] != cmp.Or(d.Object["type"], "Opaque"), nil
}

// withStandIns returns an encrypted Secret as Flux sends it, with a valid value in place of each encrypted one.
func (d Document) withStandIns() (Document, error) {
	const value = "{}" // the types for Docker's credentials need JSON
	d.Unstructured = d.DeepCopy()
	delete(d.Object, "sops")
	if render.HasEncrypted(d.Object["immutable"]) {
		delete(d.Object, "immutable")
	}
	replaceEncrypted(d.Object["data"], base64.StdEncoding.EncodeToString([]byte(value)))
	replaceEncrypted(d.Object["stringData"], value)
	replaceEncrypted(object.MapOf(d.Object["metadata"])["labels"], "encrypted")
	return d, normalize.Unstructured(d.Unstructured)
}

func replaceEncrypted(field any, standIn string) {
	values := object.MapOf(field)
	for key, value := range values {
		if render.HasEncrypted(value) {
			values[key] = standIn
		}
	}
}
