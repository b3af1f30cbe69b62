package v1alpha1

// CommitWindow is the first name of GitTargetCommit.
//
// Deprecated: use GitTargetCommit.
// +kubebuilder:object:generate=false
type CommitWindow = GitTargetCommit

// FluxTriggerStatus is the first name of TriggerStatus.
//
// Deprecated: use TriggerStatus.
// +kubebuilder:object:generate=false
type FluxTriggerStatus = TriggerStatus

// Annotations on the pod of a controller that set the image and the resources of its holder.
//
// Deprecated: use the chart's values holder.image and holder.resources.
const (
	HolderImageAnnotation         = "holdfast.dev/holder-image"
	HolderCPURequestAnnotation    = "holdfast.dev/holder-cpu-request"
	HolderCPULimitAnnotation      = "holdfast.dev/holder-cpu-limit"
	HolderMemoryRequestAnnotation = "holdfast.dev/holder-memory-request"
	HolderMemoryLimitAnnotation   = "holdfast.dev/holder-memory-limit"
)
