package doctor

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// readHelm fills in Helm, if a GitTarget writes values and the cluster has a HelmRelease.
func (g gatherer) readHelm(ctx context.Context) error {
	if !slices.ContainsFunc(g.Targets, func(t v1alpha1.GitTarget) bool { return t.Spec.Helm.WriteValues && inHomeCluster(t) }) {
		return nil
	}
	releases := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "helm.toolkit.fluxcd.io/v2", Kind: "HelmReleaseList"}}
	err := g.client.List(ctx, releases, client.Limit(1))
	if meta.IsNoMatchError(err) || apierrors.IsForbidden(err) || err == nil && len(releases.Items) == 0 {
		return nil
	}
	var deployments appsv1.DeploymentList
	if err == nil {
		err = g.client.List(ctx, &deployments)
	}
	if err != nil {
		return fmt.Errorf("look for HelmReleases and source-controller: %w", err)
	}
	g.Helm = &Helm{}
	i := slices.IndexFunc(deployments.Items, func(d appsv1.Deployment) bool { return d.Spec.Template.Labels["app"] == "source-controller" })
	if i < 0 {
		return nil
	}
	var policies networkingv1.NetworkPolicyList
	if err := g.client.List(ctx, &policies, client.InNamespace(deployments.Items[i].Namespace)); err != nil {
		return fmt.Errorf("list the NetworkPolicies of Flux: %w", err)
	}
	g.Helm = &Helm{Source: deployments.Items[i].Spec.Template.ObjectMeta, Policies: policies.Items}
	return nil
}
