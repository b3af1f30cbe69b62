package install

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/inject"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// crashesAllowed is how often a new container may fail, for example because its rights are not in effect yet.
const crashesAllowed = 3

// explainAfter is how long a step waits before it says for what. Most pods are ready by then.
const explainAfter = 20 * time.Second

// hopeless is a state that more waiting does not end.
type hopeless struct{ error }

// await repeats a check until it returns nil or a hopeless error, for the time of one step. It shows each other error once,
// as progress, if the step takes longer than usual.
func (c *Cluster) await(ctx context.Context, check func(context.Context) error) error {
	shown, began := map[string]bool{}, time.Now()
	last := errors.New("the API server does not answer")
	err := wait.PollUntilContextTimeout(ctx, access.PollEvery, c.timeout, true, func(ctx context.Context) (bool, error) {
		err := check(ctx)
		if err == nil || errors.As(err, &hopeless{}) {
			return true, err
		}
		if ctx.Err() != nil {
			return false, nil
		}
		last = err
		if !shown[err.Error()] && time.Since(began) > explainAfter {
			shown[err.Error()] = true
			c.progress("  waiting: " + err.Error())
		}
		return false, nil
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return fmt.Errorf("after %s (--timeout), %w", c.timeout, last)
	}
	return err
}

// pods leaves out those that have ended, and those that a lost node keeps beyond their grace period.
func (c *Cluster) pods(ctx context.Context, namespace string, selector client.ListOption) ([]corev1.Pod, error) {
	var list corev1.PodList
	if err := c.client.List(ctx, &list, client.InNamespace(namespace), selector); err != nil {
		return nil, access.Advise("list", "pods", namespace, err)
	}
	return slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		overdue := pod.DeletionTimestamp != nil && time.Since(pod.DeletionTimestamp.Time) > 0
		return overdue || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	}), nil
}

func (c *Cluster) podsOf(ctx context.Context, w remedy.Workload) ([]corev1.Pod, error) {
	selector, err := metav1.LabelSelectorAsSelector(w.Selector)
	if err != nil {
		return nil, fmt.Errorf("read the selector of %s: %w", w.Ref(), err)
	}
	return c.pods(ctx, w.Namespace, client.MatchingLabelsSelector{Selector: selector})
}

// checkStart returns a hopeless error if one of the pods cannot start, or not with a holder. It ignores the pods from before the change.
func checkStart(pods, before []corev1.Pod) error {
	for _, pod := range pods {
		if isAmong(before, pod) {
			continue
		}
		if refusal := pod.Annotations[v1alpha1.HolderRefusedAnnotation]; refusal != "" {
			return hopeless{fmt.Errorf("pod %s/%s has no holder, because the cluster refuses the pods with one: %s", pod.Namespace, pod.Name, refusal)}
		}
		for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			waiting, crash := s.State.Waiting, s.LastTerminationState.Terminated
			switch {
			case waiting == nil:
			case remedy.CannotPull(s):
				return hopeless{fmt.Errorf("pod %s/%s cannot pull the image %s: %s", pod.Namespace, pod.Name, s.Image, waiting.Message)}
			case crash != nil && s.RestartCount >= crashesAllowed:
				return hopeless{fmt.Errorf("container %s of pod %s/%s keeps failing: %s", s.Name, pod.Namespace, pod.Name, describeExit(crash))}
			}
		}
	}
	return nil
}

func describeExit(state *corev1.ContainerStateTerminated) string {
	return strings.Join(strings.Fields(fmt.Sprintf("exit code %d (%s) %s", state.ExitCode, state.Reason, state.Message)), " ")
}

// checkReady returns why a pod is not ready, or nil if all are.
func checkReady(pods ...corev1.Pod) error {
	for _, pod := range pods {
		switch {
		case pod.DeletionTimestamp != nil:
			return fmt.Errorf("pod %s/%s is stopping", pod.Namespace, pod.Name)
		case !inject.IsReady(pod):
			return notReady(pod)
		}
	}
	return nil
}

func notReady(pod corev1.Pod) error {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			return fmt.Errorf("pod %s/%s has no node: %s", pod.Namespace, pod.Name, condition.Message)
		}
	}
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if s.State.Waiting != nil && s.State.Waiting.Message != "" {
			return fmt.Errorf("pod %s/%s is not ready: %s", pod.Namespace, pod.Name, s.State.Waiting.Message)
		}
	}
	return fmt.Errorf("pod %s/%s is not ready", pod.Namespace, pod.Name)
}

// checkRollout returns nil if a workload has all its pods, and each is ready and not outdated.
func checkRollout(w remedy.Workload, pods []corev1.Pod, outdated func(corev1.Pod) bool) error {
	if err := checkReady(pods...); err != nil {
		return err
	}
	current := slices.DeleteFunc(slices.Clone(pods), outdated)
	if len(current) < max(len(pods), int(w.Replicas)) {
		return fmt.Errorf("%s in %s has replaced %d of %d pods", w.Ref(), w.Namespace, len(current), w.Replicas)
	}
	return nil
}

// withWarning adds to a timeout why Kubernetes could not create or start a pod of a workload. Only Events name a full quota or a missing Secret.
func (c *Cluster) withWarning(ctx context.Context, err error, namespace, workload string) error {
	var events corev1.EventList
	if err == nil || errors.As(err, &hopeless{}) || c.client.List(ctx, &events, client.InNamespace(namespace)) != nil {
		return err
	}
	for _, event := range slices.Backward(events.Items) {
		blocks := event.Reason == "FailedCreate" || event.Reason == "FailedMount"
		if blocks && strings.HasPrefix(event.InvolvedObject.Name, workload) && time.Since(event.LastTimestamp.Time) < 2*c.timeout {
			return fmt.Errorf("%w; Kubernetes reports: %s", err, event.Message)
		}
	}
	return err
}
