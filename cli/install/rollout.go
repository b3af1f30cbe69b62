package install

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/dryrun"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/inject"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// setLabel sets the label for injection. An empty value removes it.
func (c *Cluster) setLabel(ctx context.Context, namespace, value string) error {
	o := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	err := c.patchKey(ctx, o, `{"metadata":{"labels":%s}}`, v1alpha1.InjectLabel, value)
	return access.Advise("patch", "namespace "+namespace, "", err)
}

// setRestartedAt makes Kubernetes replace the pods that have another value. An empty value removes the annotation.
func (c *Cluster) setRestartedAt(ctx context.Context, of controller, value string) error {
	name := metav1.ObjectMeta{Namespace: of.Namespace, Name: of.Name}
	var o client.Object = &appsv1.Deployment{ObjectMeta: name}
	if of.Kind == "statefulset" {
		o = &appsv1.StatefulSet{ObjectMeta: name}
	}
	err := c.patchKey(ctx, o, `{"spec":{"template":{"metadata":{"annotations":%s}}}}`, restartedAt, value)
	return access.Advise("patch", of.Ref(), of.Namespace, err)
}

// patchKey sets or removes one key of the map that has the place %s in a merge patch.
func (c *Cluster) patchKey(ctx context.Context, o client.Object, patch, key, value string) error {
	entry := map[string]*string{key: nil}
	if value != "" {
		entry[key] = &value
	}
	text, _ := json.Marshal(entry) // it has only strings
	return c.client.Patch(ctx, o, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, patch, text)), client.FieldOwner(writers.Install))
}

func now() string { return time.Now().UTC().Format(time.RFC3339Nano) }

// awaitInjector waits until a new pod of the controller would get the holder. If the injector does not answer, pods start without one.
func (c *Cluster) awaitInjector(ctx context.Context, of controller, policy inject.Policy) error {
	return c.await(ctx, func(ctx context.Context) error {
		// The injector's old pods answer with the old policy while they stop.
		injectors, err := c.pods(ctx, c.name.Namespace, ofInjector)
		if err := cmp.Or(err, checkReady(injectors...)); err != nil {
			return err
		}
		pod := of.newPod()
		err = c.client.Create(ctx, pod, client.DryRunAll)
		switch {
		case dryrun.IsDenied(err):
			return nil // the rollout shows whether the workload's pods are refused too
		case err == nil && !isCurrent(*pod, policy):
			return fmt.Errorf("new pods in %s get no holder yet; the API server must reach the injector's pods, "+
				"which on EKS with an overlay network takes --set hostNetwork.enabled=true", of.Namespace)
		}
		return err
	})
}

// awaitHolders waits until all pods of a restarted controller are new, and have the holder.
func (c *Cluster) awaitHolders(ctx context.Context, of controller, policy inject.Policy) error {
	outdated := func(pod corev1.Pod) bool { return isAmong(of.pods, pod) || !isCurrent(pod, policy) }
	err := c.await(ctx, func(ctx context.Context) error {
		pods, err := c.podsOf(ctx, of.Workload)
		return cmp.Or(err, checkStart(pods, of.pods), c.deleteStuck(ctx, of, pods, outdated), checkRollout(of.Workload, pods, outdated))
	})
	return c.withWarning(ctx, err, of.Namespace, of.Name)
}

// replacePods sets restartedAt, and waits until the controller has no outdated pod.
func (c *Cluster) replacePods(ctx context.Context, of controller, stamp string, outdated func(corev1.Pod) bool) error {
	if err := c.setRestartedAt(ctx, of, stamp); err != nil {
		return err
	}
	return c.await(ctx, func(ctx context.Context) error {
		pods, err := c.podsOf(ctx, of.Workload)
		return cmp.Or(err, c.deleteStuck(ctx, of, pods, outdated), checkRollout(of.Workload, pods, outdated))
	})
}

// deleteStuck deletes the outdated pods of a StatefulSet that have a holder and are not ready. Its rollout would wait for them for ever.
func (c *Cluster) deleteStuck(ctx context.Context, of controller, pods []corev1.Pod, outdated func(corev1.Pod) bool) error {
	for _, pod := range pods {
		stuck := of.Kind == "statefulset" && inject.HasHolder(pod) && !inject.IsReady(pod) && pod.DeletionTimestamp == nil
		if !stuck || !outdated(pod) {
			continue
		}
		if err := client.IgnoreNotFound(c.client.Delete(ctx, &pod, client.Preconditions{UID: &pod.UID})); err != nil {
			return err
		}
	}
	return nil
}
