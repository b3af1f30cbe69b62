package remedy

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// CannotPull reports whether a container waits because kubelet cannot get its image.
func CannotPull(s corev1.ContainerStatus) bool {
	reasons := []string{"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"}
	return s.State.Waiting != nil && slices.Contains(reasons, s.State.Waiting.Reason)
}
