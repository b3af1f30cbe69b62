package install

import (
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/remedy"
	"github.com/holdfast-gitops/holdfast/injector/inject"
)

// restartedAt is the annotation by which kubectl rollout restart replaces the pods of a workload.
const restartedAt = "kubectl.kubernetes.io/restartedAt"

// controller is a workload of kustomize-controller or of Argo CD's application-controller, as it was before any change.
type controller struct {
	remedy.Workload
	flavour   inject.Flavour
	namespace *corev1.Namespace
	pods      []corev1.Pod
}

func (c controller) String() string { return c.Ref() + " in " + c.Namespace }

// newPod returns a pod as the workload creates it.
func (c controller) newPod() *corev1.Pod {
	template := c.Template.DeepCopy()
	template.Namespace, template.GenerateName = c.Namespace, c.Name+"-"
	return &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
}

func isLabelled(namespace *corev1.Namespace) bool {
	return namespace.Labels[v1alpha1.InjectLabel] == v1alpha1.InjectEnabled
}

// holderImage returns the image of a pod's holder, or "" if it has none.
func holderImage(pod corev1.Pod) string {
	for _, container := range pod.Spec.InitContainers {
		if container.Name == v1alpha1.HolderContainer {
			return container.Image
		}
	}
	return ""
}

func hasHolder(pod corev1.Pod) bool { return holderImage(pod) != "" }

// runsHolder reports whether a pod's holder has this image. It ignores the registry, which a policy may replace by a mirror.
func runsHolder(pod corev1.Pod, image string) bool {
	return path.Base(holderImage(pod)) == path.Base(image)
}

func isReady(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

func isAmong(pods []corev1.Pod, pod corev1.Pod) bool {
	return slices.ContainsFunc(pods, func(other corev1.Pod) bool { return other.UID == pod.UID })
}
