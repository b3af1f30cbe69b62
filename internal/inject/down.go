package inject

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// startingReasons are those of a container that has not failed. It waits for an earlier container, a volume or a slow pull.
var startingReasons = []string{"", "PodInitializing", "ContainerCreating"}

// WhyDown says why the holder or the proxy of a pod does not run. It returns "" if both run or still start.
// It leaves out kubelet's messages, which can quote a log or a signed URL.
func WhyDown(pod *corev1.Pod) string {
	return whyDown(pod, v1alpha1.HolderContainer, v1alpha1.ProxyContainer)
}

// WhyStopped says why the controller of a pod cannot even deploy an app that is not held, or returns "". The controller needs the
// proxy for each request, and the holder only before its own start.
func WhyStopped(pod *corev1.Pod) string {
	if pod.Status.Phase == corev1.PodPending {
		return WhyDown(pod)
	}
	return whyDown(pod, v1alpha1.ProxyContainer)
}

func whyDown(pod *corev1.Pod, containers ...string) string {
	for _, s := range pod.Status.InitContainerStatuses {
		if !slices.Contains(containers, s.Name) {
			continue
		}
		waiting, exit := s.State.Waiting, s.State.Terminated
		if waiting != nil && waiting.Reason == "CrashLoopBackOff" {
			exit = s.LastTerminationState.Terminated
		}
		switch {
		case exit != nil:
			return fmt.Sprintf("the container %s kept ending with exit code %d (%s)", s.Name, exit.ExitCode, exit.Reason)
		case waiting != nil && !slices.Contains(startingReasons, waiting.Reason):
			return fmt.Sprintf("the container %s could not start from the image %s (%s)", s.Name, s.Image, waiting.Reason)
		}
	}
	return ""
}

// IsReady reports whether a pod has the condition Ready.
func IsReady(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}
