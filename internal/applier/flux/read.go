package flux

import (
	"cmp"
	"context"
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	watcherv1 "github.com/fluxcd/source-watcher/api/v2/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
)

// ReadCopy traces the ExternalArtifact of a Kustomization. It returns nil for another kind of source. An object that is missing, or
// that the client may not read, gives a Problem and no error.
func ReadCopy(ctx context.Context, c client.Reader, k *kustomizev1.Kustomization) (*artifact.Copy, error) {
	ref := k.Spec.SourceRef
	if ref.Kind != sourcev1.ExternalArtifactKind {
		return nil, nil
	}
	name := client.ObjectKey{Namespace: cmp.Or(ref.Namespace, k.Namespace), Name: ref.Name}
	var external sourcev1.ExternalArtifact
	if err := read(ctx, c, sourcev1.GroupVersion.WithKind(ref.Kind), name, &external); err != nil {
		return unread(name, "it", err)
	}
	generatorName, generated := artifact.GeneratorOf(&external)
	if !generated {
		return artifact.Refused(name, "no ArtifactGenerator makes it; name a GitRepository instead"), nil
	}
	var generator watcherv1.ArtifactGenerator
	if err := read(ctx, c, watcherv1.GroupVersion.WithKind(watcherv1.ArtifactGeneratorKind), generatorName, &generator); err != nil {
		return unread(name, "its ArtifactGenerator "+generatorName.String(), err)
	}
	if external.Status.Artifact != nil && !generator.HasArtifactInInventory(name.Name, name.Namespace, external.Status.Artifact.Digest) {
		// source-watcher may have made another copy between the two reads.
		if err := read(ctx, c, sourcev1.GroupVersion.WithKind(ref.Kind), name, &external); err != nil {
			return unread(name, "it", err)
		}
	}
	return artifact.Of(&external, &generator), nil
}

// read gets an object as an unstructured one. So no client starts a cache for its kind, which a cluster may lack.
func read(ctx context.Context, c client.Reader, kind schema.GroupVersionKind, name client.ObjectKey, into any) error {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(kind)
	if err := c.Get(ctx, name, live); err != nil {
		return err
	}
	return runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, into)
}

// unread returns the result of ReadCopy after a failed read. what names the object in a message about the artifact.
func unread(external client.ObjectKey, what string, err error) (*artifact.Copy, error) {
	switch {
	case apierrors.IsNotFound(err), meta.IsNoMatchError(err):
		return artifact.Refused(external, "%s does not exist; create it or correct the reference", what), nil
	case apierrors.IsForbidden(err):
		return artifact.Refused(external, "%s cannot be read: %v", what, err), nil
	}
	return nil, fmt.Errorf("trace ExternalArtifact %s: %w", external, err)
}
