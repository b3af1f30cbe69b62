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
