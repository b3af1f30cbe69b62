package helm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	"github.com/fluxcd/pkg/chartutil"
	"github.com/opencontainers/go-digest"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/helm/values"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// +kubebuilder:rbac:groups=helm.toolkit.fluxcd.io,resources=helmreleases,verbs=get;list;watch

// requestWithin bounds the requests that follow an upgrade, and the one that changes managedFields.
const requestWithin = 5 * time.Second

var (
	helmReleases = helmv2.GroupVersion.WithResource("helmreleases")
	configMaps   = corev1.SchemeGroupVersion.WithResource("configmaps")
)

// read returns a HelmRelease, and the layers of its values.
func read(ctx context.Context, in *cluster.Cluster, name v1alpha1.NamespacedReference) (*helmRelease, values.Layers, error) {
	live, err := in.Objects.Resource(helmReleases).Namespace(name.Namespace).Get(ctx, name.Name, metav1.GetOptions{})
	if err != nil {
		return nil, nil, fmt.Errorf("read HelmRelease %s/%s: %w", name.Namespace, name.Name, err)
	}
	h, err := parse(live)
	if err != nil {
		return nil, nil, err
	}
	found := map[string]map[string]any{}
	for _, ref := range h.configMaps() {
		switch configMap, err := in.Objects.Resource(configMaps).Namespace(name.Namespace).Get(ctx, ref.Name, metav1.GetOptions{}); {
		case err == nil:
			found[ref.Name] = object.Sanitize(configMap.Object)
		case !apierrors.IsNotFound(err):
			return nil, nil, fmt.Errorf("read the values of HelmRelease %s/%s: %w", name.Namespace, name.Name, err)
		}
	}
	return h, values.OfHelmRelease(object.Sanitize(live.Object), h.configMaps(), found), nil
}

func parse(live *unstructured.Unstructured) (*helmRelease, error) {
	h := &helmRelease{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &h.HelmRelease); err != nil {
		return nil, fmt.Errorf("parse HelmRelease %s/%s: %w", live.GetNamespace(), live.GetName(), err)
	}
	return h, nil
}

// isExclusive reports whether only h takes values from a ConfigMap, and no Secret may hide them.
func isExclusive(ctx context.Context, in *cluster.Cluster, h *helmRelease, configMap string) (bool, error) {
	all, err := in.Objects.Resource(helmReleases).Namespace(h.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return false, fmt.Errorf("list the HelmReleases in %s: %w", h.Namespace, err)
	}
	namesIt := func(ref helmv2.ValuesReference) bool { return ref.Name == configMap }
	for _, live := range all.Items {
		other, err := parse(&live)
		if err != nil {
			return false, err
		}
		if other.Name != h.Name && slices.ContainsFunc(other.configMaps(), namesIt) {
			return false, nil
		}
	}
	return !h.mayBeHidden(configMap), nil
}

// Upgrades returns for each edit what has become of its release. Each edit has Helm. After an error, some are zero.
func Upgrades(ctx context.Context, in *cluster.Cluster, edits []v1alpha1.CommittedEdit) ([]ledger.Upgrade, error) {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	upgrades := make([]ledger.Upgrade, len(edits))
	var errs []error
	for i, edit := range edits {
		ofRelease := func(other v1alpha1.CommittedEdit) bool { return other.Helm.Release == edit.Helm.Release }
		if slices.ContainsFunc(edits[:i], ofRelease) {
			continue
		}
		h, layers, err := read(ctx, in, edit.Helm.Release)
		if err != nil {
			errs = append(errs, client.IgnoreNotFound(err))
			continue
		}
		sum := digestOf(h, layers)
		for n, other := range edits {
			if ofRelease(other) {
				upgrades[n] = h.upgradeFor(other, sum)
			}
		}
	}
	return upgrades, errors.Join(errs...)
}

// digestOf returns the digest of the values in the algorithm of the HelmRelease's status, or "" if it is not known.
func digestOf(h *helmRelease, layers values.Layers) string {
	attempted, errDigest := digest.Parse(h.Status.LastAttemptedConfigDigest)
	merged, err := layers.MergedByFlux()
	if errDigest != nil || err != nil || h.hasSecrets() {
		return ""
	}
	return chartutil.DigestValues(attempted.Algorithm(), merged).String()
}

// Identify returns a live HelmRelease, without fields.
func Identify(ctx context.Context, in *cluster.Cluster, name v1alpha1.ObjectReference) (v1alpha1.EditedObject, error) {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	release := v1alpha1.EditedObject{InventoryObject: v1alpha1.InventoryObject{ObjectReference: name, Version: helmReleases.Version}}
	live, err := in.Objects.Resource(helmReleases).Namespace(name.Namespace).Get(ctx, name.Name, metav1.GetOptions{})
	if err == nil {
		release.UID = string(live.GetUID())
	}
	return release, err
}
