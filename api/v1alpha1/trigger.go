package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// TriggerSpec is the part of the spec that every kind of trigger has.
type TriggerSpec struct {
	// KubeProviderRef names the cluster that has the Kustomization or Application. That may differ from the cluster to which
	// it applies. Default: default.
	// +kubebuilder:default={name: "default"}
	// +optional
	KubeProviderRef KubeProviderReference `json:"kubeProviderRef,omitzero"`

	// Suspend pauses the app: it stays held, and no apply starts until this field is false again. An apply that has begun is
	// completed.
	// +optional
	Suspend bool `json:"suspend,omitempty"`

	// Pause says who has set suspend, why, and until when. It pauses nothing by itself, and the holder removes it when
	// suspend is false.
	// +optional
	Pause *Pause `json:"pause,omitempty"`

	// QuietPeriod is how long an apply waits after an edit, in case more edits follow. A push waits for it only after a deletion
	// or an edit of a Secret, and if Holdfast cannot delay the app's writes for a fresh edit.
	// Default: 30s. Maximum: 1h.
	// +kubebuilder:default="30s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="quietPeriod must be between 0s and 1h"
	// +optional
	QuietPeriod *metav1.Duration `json:"quietPeriod,omitempty"`

	// PushDelay is how long Holdfast collects pushes that follow each other closely, counted from the first that waits. A push
	// does not wait at all if the branch had not moved for that long.
	// Default: 1s. A value above quietPeriod counts as quietPeriod.
	// +kubebuilder:default="1s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="pushDelay must be between 0s and 1h"
	// +optional
	PushDelay *metav1.Duration `json:"pushDelay,omitempty"`

	// MaxWait is how long a commit may wait while further edits keep coming. After that,
	// Holdfast pushes the edits that it has collected, and applies the newest commit. Default: 5m. Maximum: 24h. A value below
	// quietPeriod counts as quietPeriod.
	// +kubebuilder:default="5m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('24h')",message="maxWait must be between 0s and 24h"
	// +optional
	MaxWait *metav1.Duration `json:"maxWait,omitempty"`

	// Deadline is how long a push may wait while gitmirror is down. After that, the holder applies the push by itself. If
	// gitmirror runs but requests no apply, the holder does so one minute after maxWait. A changed spec and a retry are
	// treated like a push. The holder waits longer only for a pause, a sync window, a gate, an open pull request, or a live
	// edit that Git lacks. Default: 2m. Minimum: 1s. Maximum: 24h.
	// +kubebuilder:default="2m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="deadline must be between 1s and 24h"
	// +optional
	Deadline *metav1.Duration `json:"deadline,omitempty"`

	// DriftCorrection set to Enabled corrects drift when Flux or Argo CD would do so without Holdfast: at the interval of a
	// Kustomization, or when an Application with selfHeal is OutOfSync. The correction waits until all edits are in Git.
	// If nothing has changed, a Kustomization is applied only at each tenth interval. With Always, it is applied at each, which
	// suits an alert on the age of the last apply. For an Application, Always is the same as Enabled. Default: Enabled.
	// +kubebuilder:default=Enabled
	// +optional
	DriftCorrection DriftCorrection `json:"driftCorrection,omitempty"`

	// HistoryLimit is how many applies status.history keeps. A short history means less work for the API server at each push.
	// Default and minimum: 5. Maximum: 20.
	// +kubebuilder:default=5
	// +kubebuilder:validation:Minimum=5
	// +kubebuilder:validation:Maximum=20
	// +optional
	HistoryLimit int32 `json:"historyLimit,omitempty"`

	IgnoredTriggerFields `json:",inline"`
}

// DefaultDeadline is the default of spec.deadline. It outlasts a restart or an upgrade of gitmirror.
const DefaultDeadline = 2 * time.Minute

// IgnoredTriggerFields are in the schema because users have them in Git, and a server-side apply rejects an unknown field.
type IgnoredTriggerFields struct {
	// FirstPush has no effect.
	// +kubebuilder:validation:Enum=Delayed;Immediate
	// +optional
	FirstPush string `json:"firstPush,omitempty"`

	// OnEdit has no effect.
	// +kubebuilder:validation:Enum=Run;RunIfNeeded
	// +optional
	OnEdit string `json:"onEdit,omitempty"`

	// OnTakeBack has no effect.
	// +kubebuilder:validation:Enum=Report;Remove
	// +optional
	OnTakeBack string `json:"onTakeBack,omitempty"`

	// PendingEdits has no effect.
	// +kubebuilder:validation:Enum=SpareObject;KeepFields
	// +optional
	PendingEdits string `json:"pendingEdits,omitempty"`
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
