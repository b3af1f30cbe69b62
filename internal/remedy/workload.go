package remedy

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Workload is a Deployment or a StatefulSet. gitmirror is the first with one replica, and the second with two.
type Workload struct {
	metav1.ObjectMeta
	Kind     string // as kubectl names it: deployment or statefulset
	Replicas int32  // the wanted number of pods
	Ready    int32  // the number of pods that are ready
	Selector *metav1.LabelSelector
	Template corev1.PodTemplateSpec
}

// Ref returns the workload as kubectl names it, such as deployment/holdfast-injector.
func (w *Workload) Ref() string { return w.Kind + "/" + w.Name }

// OnlyWatches reports whether the workload is gitmirror's in an install with the chart's value watchOnly.
func (w *Workload) OnlyWatches() bool { return w.Labels["holdfast.dev/watch-only"] == "true" }

// CannotHold returns the problem that something is to be held in an install that only watches.
func CannotHold() *Problem {
	return Problemf("this install only watches, so nothing can be held").
		Mend("add the injector and the holder, which restarts the controller of Flux or Argo CD", "holdfast install")
}
