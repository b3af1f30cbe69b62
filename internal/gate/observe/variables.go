package observe

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	fluxkustomize "github.com/fluxcd/pkg/kustomize"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/kustomize/api/resource"

	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// postBuild replaces the variables of a Kustomization, by Flux's own code. Nil replaces none.
type postBuild struct {
	kustomization unstructured.Unstructured // has all variables in spec.postBuild.substitute, so that they are read once
	strict        func() bool               // reports whether the controller fails on a variable without a value
}

// errInvalidSubstitution gives no reason, because that could quote a value.
var errInvalidSubstitution = errors.New("is no valid object once its variables are replaced")

// postBuildOf reads the variables of k. The controller reads them as itself.
func (f *Flux) postBuildOf(ctx context.Context, k *kustomizev1.Kustomization) (*postBuild, error) {
	if k.Spec.PostBuild == nil {
		return nil, nil
	}
	c, err := connect(f.Config, "")
	if err != nil {
		return nil, err
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(k)
	if err != nil {
		return nil, err
	}
	variables, err := fluxkustomize.LoadVariables(ctx, c.Client, unstructured.Unstructured{Object: content})
	if err != nil {
		return nil, fmt.Errorf("read the variables: %w", err)
	}
	maps.Copy(variables, k.Spec.PostBuild.Substitute)
	if len(variables) == 0 && k.GetSubstituteStrategy() != kustomizev1.SubstituteStrategyAlways {
		return nil, nil
	}
	return newPostBuild(variables, sync.OnceValue(func() bool { return f.isStrict(ctx, c) }))
}

func newPostBuild(variables map[string]string, strict func() bool) (*postBuild, error) {
	content := map[string]any{}
	err := unstructured.SetNestedStringMap(content, variables, "spec", "postBuild", "substitute")
	return &postBuild{kustomization: unstructured.Unstructured{Object: content}, strict: strict}, err
}

// isStrict reports whether the controller fails on a variable without a value. That is the default since Flux 2.9.
// In doubt it is not strict: then Flux refuses the commit, and changes nothing.
func (f *Flux) isStrict(ctx context.Context, c cluster) bool {
	if f.StrictVariables != nil {
		return *f.StrictVariables
	}
	return c.hasFlux29(ctx)
}

// hasFlux29 reports whether the cluster is known to have Flux 2.9 or later, which added the field substituteStrategy.
func (c cluster) hasFlux29(ctx context.Context) bool {
	schema, err := c.discovery.RESTClient().Get().AbsPath("/openapi/v3/apis", kustomizev1.GroupVersion.String()).DoRaw(ctx)
	return err == nil && bytes.Contains(schema, []byte(`"substituteStrategy"`))
}

// substitute replaces the variables in a document. An error continues a sentence about the object.
func (p *postBuild) substitute(ctx context.Context, d *Document) error {
	if p == nil {
		return nil
	}
	text, err := json.Marshal(d.Object)
	if err != nil || !bytes.Contains(text, []byte("$")) {
		return err
	}
	filled, errStrict := p.fill(ctx, d.Object, true)
	if errStrict != nil {
		filled, err = p.fill(ctx, d.Object, false)
	}
	switch {
	case err != nil:
		return errInvalidSubstitution
	case errStrict != nil && p.strict():
		return fmt.Errorf("has a variable without a value, on which Flux fails: %w", errStrict) // it has only the name
	case filled != nil:
		d.Object, d.secret = filled, true
	}
	return nil
}

// fill returns an object with its variables replaced, or nil if the object opts out.
func (p *postBuild) fill(ctx context.Context, content map[string]any, strict bool) (filled map[string]any, err error) {
	defer func() {
		if recover() != nil { // envsubst panics on some offsets
			filled, err = nil, errInvalidSubstitution
		}
	}()
	r, err := resource.NewFactory(nil).FromMap(content)
	if err != nil {
		return nil, err
	}
	r, err = fluxkustomize.SubstituteVariables(ctx, nil, p.kustomization, r,
		fluxkustomize.SubstituteWithDryRun(true), fluxkustomize.SubstituteWithAlways(true), fluxkustomize.SubstituteWithStrict(strict))
	if r == nil {
		return nil, err
	}
	text, err := r.AsYAML()
	if err != nil {
		return nil, err
	}
	return yamledit.Decode(text)
}
