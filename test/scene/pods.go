package scene

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// Tags of images that PlayPods knows.
const (
	CrashingTag = "crashing" // the pod never becomes ready
	SlowTag     = "slow"     // the Job lasts until EndJob
)

// PlayPods stands in for a kubelet in a namespace, until ctx ends: pods become ready, and Jobs complete. In a world without a
// controller manager, it writes the status of Deployments. The namespace need not exist yet.
func PlayPods(ctx context.Context, w *cluster.World, namespace string) error {
	c, err := client.NewWithWatch(w.RESTConfig(cluster.Admin), client.Options{})
	if err != nil {
		return err
	}
	var workloads client.ObjectList = &corev1.PodList{}
	err = c.Get(ctx, client.ObjectKey{Namespace: metav1.NamespaceDefault, Name: "default"}, &corev1.ServiceAccount{})
	if apierrors.IsNotFound(err) { // the controller manager would have created it
		workloads = &appsv1.DeploymentList{}
	} else if err != nil {
		return err
	}
	play := func(obj client.Object) {
		if !advance(obj) {
			return
		}
		err := client.IgnoreNotFound(c.Status().Update(ctx, obj, client.FieldOwner("kubelet")))
		if err != nil && !apierrors.IsConflict(err) && ctx.Err() == nil { // after a conflict, the watch brings the newer object
			slog.Error("Cannot write a status in place of the kubelet", "object", client.ObjectKeyFromObject(obj), "error", err)
		}
	}
	return errors.Join(follow(ctx, c, namespace, workloads, play), follow(ctx, c, namespace, &batchv1.JobList{}, play))
}

// EndJob completes a Job with SlowTag.
func (t *Team) EndJob(ctx context.Context, name string) error {
	job := &batchv1.Job{}
	if err := t.Client.Get(ctx, t.In(name), job); err != nil {
		return err
	}
	job.Status = completed()
	return t.Client.Status().Update(ctx, job)
}

// advance gives an object its next status, and reports whether there is one.
func advance(obj client.Object) bool {
	switch o := obj.(type) {
	case *corev1.Pod:
		if o.Status.Phase != corev1.PodPending || hasTag(o.Spec, CrashingTag) {
			return false
		}
		o.Status.Phase = corev1.PodRunning
		o.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}}
	case *appsv1.Deployment:
		if o.Status.ObservedGeneration == o.Generation {
			return false
		}
		o.Status = rolledOut(o)
	case *batchv1.Job:
		if o.Status.CompletionTime != nil || hasTag(o.Spec.Template.Spec, SlowTag) {
			return false
		}
		o.Status = completed()
	}
	return true
}

func hasTag(pod corev1.PodSpec, tag string) bool {
	return strings.HasSuffix(pod.Containers[0].Image, ":"+tag)
}

func rolledOut(d *appsv1.Deployment) appsv1.DeploymentStatus {
	replicas := *d.Spec.Replicas
	status := appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: replicas, UpdatedReplicas: replicas}
	if hasTag(d.Spec.Template.Spec, CrashingTag) {
		return status
	}
	status.ReadyReplicas = replicas
	status.AvailableReplicas = replicas
	status.Conditions = []appsv1.DeploymentCondition{
		{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue},
		{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable"},
	}
	return status
}

func completed() batchv1.JobStatus {
	now := metav1.Now()
	status := batchv1.JobStatus{StartTime: &now, CompletionTime: &now, Succeeded: 1}
	if !cluster.HasOldestVersions() { // Kubernetes 1.30 refuses this condition, and later ones require it
		status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobSuccessCriteriaMet, Status: corev1.ConditionTrue}}
	}
	status.Conditions = append(status.Conditions, batchv1.JobCondition{Type: batchv1.JobComplete, Status: corev1.ConditionTrue})
	return status
}

// follow calls see with each object of a kind in a namespace. After it has returned, see gets each later version, until ctx ends.
func follow(ctx context.Context, c client.WithWatch, namespace string, list client.ObjectList, see func(client.Object)) error {
	if err := visit(ctx, c, namespace, list, see); err != nil {
		return err
	}
	stream, err := c.Watch(ctx, list, &client.ListOptions{Namespace: namespace, Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}})
	if err != nil {
		return err
	}
	go func() {
		defer stream.Stop()
		for event := range stream.ResultChan() {
			if event.Type == watch.Added || event.Type == watch.Modified {
				see(event.Object.(client.Object))
			}
		}
	}()
	return nil
}

// visit fills a list, and calls see with each of its objects.
func visit(ctx context.Context, c client.Client, namespace string, list client.ObjectList, see func(client.Object)) error {
	if err := c.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return err
	}
	return meta.EachListItem(list, func(obj runtime.Object) error {
		see(obj.(client.Object))
		return nil
	})
}
