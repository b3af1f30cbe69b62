package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// FluxTriggerSpec says which Kustomization to hold, and when to apply.
//
// +kubebuilder:validation:XValidation:rule="self.kustomizationRef == oldSelf.kustomizationRef && self.kubeProviderRef == oldSelf.kubeProviderRef",message="kustomizationRef and kubeProviderRef are immutable; make a new FluxTrigger"
type FluxTriggerSpec struct {
	TriggerSpec `json:",inline"`

	// KustomizationRef names the Kustomization to hold.
	KustomizationRef NamespacedReference `json:"kustomizationRef"`

	// Hold is Local (default) or Stored. Under a local hold, only kustomize-controller sees the Kustomization as suspended, so
	// `flux reconcile`, `suspend` and `resume` work as always. A stored hold sets spec.suspend. The holder also chooses that if a local
	// hold is impossible or not enough, as with a gate. status.hold says which is in force.
	// +kubebuilder:default=Local
	// +optional
	Hold HoldType `json:"hold,omitempty"`

	// OnPush says which pushes make Flux apply the Kustomization. With RunIfTouched, a push is skipped if it provably
	// changes no file that the Kustomization reads. Its status.lastAppliedRevision then still names the older commit. With Run, each
	// push to the branch is applied, which suits a pipeline that waits for its revision. Without this field, Run counts while an
	// Alert of Flux sets a commit status for the Kustomization, and RunIfTouched otherwise.
	// +optional
	OnPush OnPush `json:"onPush,omitempty"`

	// OnSuspend has no effect.
	// +kubebuilder:validation:Enum=Ignore;Pause
	// +optional
	OnSuspend string `json:"onSuspend,omitempty"`

	// OnDelete says what happens to the applied objects when the Kustomization is deleted while it is held. Resume
	// (default) resumes it, so that Flux does what the Kustomization's own deletionPolicy and prune say. Orphan leaves
	// all objects in place, which is what Flux does with a suspended Kustomization.
	// +kubebuilder:default=Resume
	// +optional
	OnDelete OnDelete `json:"onDelete,omitempty"`

	// SelfManaged says whether to hold a Kustomization that manages Holdfast, Flux or Argo CD itself: their controllers,
	// their releases, their kinds or their namespaces. A fault in one of these could then not be repaired through Git.
	// Refuse (default) does not hold such a Kustomization; Allow does.
	// +kubebuilder:default=Refuse
	// +optional
	SelfManaged SelfManaged `json:"selfManaged,omitempty"`
}

// OnPush says which pushes run a held Kustomization.
// +kubebuilder:validation:Enum=Run;RunIfTouched
type OnPush string

// Values of OnPush.
const (
	// OnPushRun: each push to the branch runs the Kustomization.
	OnPushRun OnPush = "Run"

	// OnPushRunIfTouched: a push runs the Kustomization unless it provably changes no file that the Kustomization reads.
	OnPushRunIfTouched OnPush = "RunIfTouched"
)

// OnDelete says what happens to the applied objects when a held Kustomization is deleted.
// +kubebuilder:validation:Enum=Resume;Orphan
type OnDelete string

// Values of OnDelete.
const (
	// OnDeleteResume: Flux does what spec.deletionPolicy and spec.prune of the Kustomization say.
	OnDeleteResume OnDelete = "Resume"

	// OnDeleteOrphan: all objects stay in place.
	OnDeleteOrphan OnDelete = "Orphan"
)

// SelfManaged says whether to hold an applier that manages Holdfast, Flux or Argo CD itself.
// +kubebuilder:validation:Enum=Refuse;Allow
type SelfManaged string

// Values of SelfManaged.
const (
	SelfManagedRefuse SelfManaged = "Refuse"
	SelfManagedAllow  SelfManaged = "Allow"
)

// FluxTrigger holds one Kustomization: it applies nothing on its own, and the holder lets it apply one commit at a time.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=holdfast
// +kubebuilder:printcolumn:name="Held",type=string,JSONPath=`.status.conditions[?(@.type=="Held")].reason`
// +kubebuilder:printcolumn:name="Operation",type=string,JSONPath=`.status.operation.phase`
// +kubebuilder:printcolumn:name="Commit",type=string,JSONPath=`.status.operation.commit`
// +kubebuilder:printcolumn:name="Behind",type=date,JSONPath=`.status.behindSince`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Applier",type=string,priority=1,JSONPath=`.spec.kustomizationRef.name`
// +kubebuilder:printcolumn:name="Holding",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Held")].status`
// +kubebuilder:printcolumn:name="Holder",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="HolderAvailable")].status`
// +kubebuilder:printcolumn:name="Applied",type=string,priority=1,JSONPath=`.status.atRest.commit`
// +kubebuilder:printcolumn:name="Plan",type=string,priority=1,JSONPath=`.status.gate.plan.verdict`
// +kubebuilder:printcolumn:name="RepairPending",type=boolean,priority=1,JSONPath=`.status.repairPending`
// +kubebuilder:printcolumn:name="Next",type=string,priority=1,JSONPath=`.status.prefetch`
// +kubebuilder:printcolumn:name="Pause",type=string,priority=1,JSONPath=`.status.pause`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type FluxTrigger struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   FluxTriggerSpec `json:"spec"`
	Status TriggerStatus   `json:"status,omitempty"`
}

// FluxTriggerList is a list of FluxTriggers.
//
// +kubebuilder:object:root=true
type FluxTriggerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []FluxTrigger `json:"items"`
}

// Common returns the part of the spec that every kind of trigger has.
func (t *FluxTrigger) Common() *TriggerSpec { return &t.Spec.TriggerSpec }

// Reported returns the status.
func (t *FluxTrigger) Reported() *TriggerStatus { return &t.Status }

// Applier returns the Kustomization that the trigger names.
func (t *FluxTrigger) Applier() ApplierReference {
	return ApplierReference{Kind: "Kustomization", NamespacedReference: t.Spec.KustomizationRef}
}

// Triggers returns the items.
func (l *FluxTriggerList) Triggers() []Trigger { return triggersOf(l.Items) }
