package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// TriggerSpec is the part of the spec that every kind of trigger has.
type TriggerSpec struct {
	// KubeProviderRef names the cluster in which the applier is, which may apply to another one. Default: default.
	// +kubebuilder:default={name: "default"}
	// +optional
	KubeProviderRef KubeProviderReference `json:"kubeProviderRef,omitzero"`

	// Suspend pauses the trigger. The applier stays held and no operation starts until the field is false again. An
	// operation that is recorded already goes on to its end.
	// +optional
	Suspend bool `json:"suspend,omitempty"`

	// Pause says who has set suspend, why, and until when. It pauses nothing by itself, and the holder removes it when
	// suspend is false.
	// +optional
	Pause *Pause `json:"pause,omitempty"`

	// QuietPeriod is how long Holdfast waits after the last edit or commit that touches what the applier applies.
	// Default: 30s. Maximum: 1h.
	// +kubebuilder:default="30s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="quietPeriod must be between 0s and 1h"
	// +optional
	QuietPeriod *metav1.Duration `json:"quietPeriod,omitempty"`

	// PushDelay is how long Holdfast waits after a push by others, in place of quietPeriod. A live edit still starts the
	// whole quietPeriod. Default: quietPeriod. A value above quietPeriod counts as quietPeriod.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="pushDelay must be between 0s and 1h"
	// +optional
	PushDelay *metav1.Duration `json:"pushDelay,omitempty"`

	// MaxWait is how long a commit may wait for its apply while the applier is not quiet. After that, Holdfast pushes
	// the edits it has collected and applies the newest commit. Default: 5m. Maximum: 24h. If quietPeriod is longer,
	// quietPeriod counts.
	// +kubebuilder:default="5m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('24h')",message="maxWait must be between 0s and 24h"
	// +optional
	MaxWait *metav1.Duration `json:"maxWait,omitempty"`

	// Deadline is how long a push may wait while gitmirror does not run. After that, the holder applies it by itself. While gitmirror
	// runs and asks for nothing, the holder does so a minute after maxWait. The same goes for a changed spec and for a retry. The
	// holder waits longer only for a pause, a sync window, a gate, an open pull request, or a live edit that it names.
	// Default: none, so that pushes wait for gitmirror. holdfast adopt sets 2m. Minimum: 1s. Maximum: 24h.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="deadline must be between 1s and 24h"
	// +optional
	Deadline *metav1.Duration `json:"deadline,omitempty"`

	// DriftCorrection set to Enabled corrects drift when the applier would do so alone: at the interval of a Kustomization,
	// or when an Application with selfHeal is OutOfSync. It waits until all edits are in Git. Default: Disabled.
	// +optional
	DriftCorrection DriftCorrection `json:"driftCorrection,omitempty"`

	// OnEdit set to RunIfNeeded starts no run for a commit of edits, which are live already, unless it needs one to take effect.
	// The edits are deployed when the applier would run alone. A hold that begins at the newest commit starts no run either.
	// Default: Run.
	// +optional
	OnEdit OnEdit `json:"onEdit,omitempty"`

	// OnTakeBack set to Remove makes the next run remove what an edit has added, after a revert, an undo, a close, a force push
	// or a refusal. Default: Report, with which an Event names what stays.
	// +optional
	OnTakeBack OnTakeBack `json:"onTakeBack,omitempty"`

	// PendingEdits set to KeepFields lets a run change all of an object but the fields of edits that cannot be pushed, and of Helm
	// edits that are not deployed. It needs the injector. Default: SpareObject, with which Flux skips the object, or the commit waits.
	// +optional
	PendingEdits PendingEdits `json:"pendingEdits,omitempty"`

	// HistoryLimit is how many operations status.history keeps. The API server handles the whole history at each write of the
	// status, so a short one makes pushes cheaper. Default: 20. Minimum: 5.
	// +kubebuilder:validation:Minimum=5
	// +kubebuilder:validation:Maximum=20
	// +optional
	HistoryLimit int32 `json:"historyLimit,omitempty"`
}

// Cluster returns the name of the KubeProvider.
func (s *TriggerSpec) Cluster() string {
	if s.KubeProviderRef.Name == "" {
		return DefaultKubeProvider
	}
	return s.KubeProviderRef.Name
}

// Trigger is a trigger of any kind: a FluxTrigger or an ArgoCDTrigger.
// +kubebuilder:object:generate=false
type Trigger interface {
	metav1.Object
	runtime.Object

	// Common returns the part of the spec that every kind has.
	Common() *TriggerSpec

	// Reported returns the status.
	Reported() *TriggerStatus

	// Applier returns the object that the trigger holds.
	Applier() ApplierReference
}

// TriggerList is a list of triggers of one kind.
// +kubebuilder:object:generate=false
type TriggerList interface {
	metav1.ListInterface
	runtime.Object

	// Triggers returns the items.
	Triggers() []Trigger
}

// ApplierReference names a Kustomization or an Application.
// +kubebuilder:object:generate=false
type ApplierReference struct {
	NamespacedReference
	Kind string
}

// String returns the name for messages, with the kind.
func (r ApplierReference) String() string { return r.Kind + " " + r.Namespace + "/" + r.Name }

// String returns the reference as namespace/name.
func (r NamespacedReference) String() string { return r.Namespace + "/" + r.Name }

// KindOf returns the kind of a trigger. An object from the API server does not always name its own kind.
func KindOf(t Trigger) string {
	if _, ok := t.(*ArgoCDTrigger); ok {
		return "ArgoCDTrigger"
	}
	return "FluxTrigger"
}

func triggersOf[T any, P interface {
	*T
	Trigger
}](items []T) []Trigger {
	all := make([]Trigger, len(items))
	for i := range items {
		all[i] = P(&items[i])
	}
	return all
}

// AppliesAfar reports whether the applier is in another cluster than the trigger, or names a cluster to apply to.
func (s *TriggerStatus) AppliesAfar() bool {
	return s.ApplierCluster != "" || s.Source != nil && s.Source.Destination != ""
}
