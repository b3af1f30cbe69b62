package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

const (
	// GitOpsFieldManager is the field manager of holdfast gitops.
	GitOpsFieldManager = "holdfast-gitops"

	// SourceNameLabel on an object names the GitOpsSource that holdfast gitops has applied it for.
	SourceNameLabel = "gitops.holdfast.dev/name"

	// SourceNamespaceLabel is the namespace of that source.
	SourceNamespaceLabel = "gitops.holdfast.dev/namespace"

	// SuspendedAnnotation on the Lease of a GitOpsSource stops its runs. It says who has suspended it, when, and why.
	SuspendedAnnotation = "gitops.holdfast.dev/suspended"
)

// Sync says when holdfast gitops applies a source.
type Sync struct {
	// Automated lets the timer apply. Otherwise the timer only reports, and a person applies with holdfast gitops reconcile.
	// +optional
	Automated bool `json:"automated,omitempty"`

	// SelfHeal also applies a commit that is applied already, if live objects differ from it.
	// +optional
	SelfHeal bool `json:"selfHeal,omitempty"`

	// Wait lets a run succeed, and prune, only when all objects are healthy.
	// +optional
	Wait bool `json:"wait,omitempty"`

	// HealthTimeout is how long a run waits for objects to become healthy, or to be deleted. Default: 5m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^([0-9]{1,4}[smh]){1,3}$`
	// +optional
	HealthTimeout *metav1.Duration `json:"healthTimeout,omitempty"`
}

// SyncStatus is what holdfast gitops keeps from one run to the next.
type SyncStatus struct {
	// Plan is the newest one.
	// +optional
	Plan *Plan `json:"plan,omitempty"`

	// AppliedCommit is the newest commit that was applied whole.
	// +optional
	AppliedCommit string `json:"appliedCommit,omitempty"`

	// AppliedGeneration is the generation of the source that AppliedCommit was applied with.
	// +optional
	AppliedGeneration int64 `json:"appliedGeneration,omitempty"`

	// Failures counts the runs in a row that failed or were blocked.
	// +optional
	Failures int32 `json:"failures,omitempty"`

	// RetryAt is when the timer tries again after a failure, UTC. A new commit, spec or approval does not wait for it.
	// +optional
	RetryAt *metav1.Time `json:"retryAt,omitempty"`

	// LeftOver are the first 200 objects that have left Git, and were not pruned.
	// +listType=atomic
	// +optional
	LeftOver []ObjectReference `json:"leftOver,omitempty"`

	// History has the last 20 runs that changed something, the newest first.
	// +listType=atomic
	// +optional
	History []SyncRun `json:"history,omitempty"`

	// Inventory has each object that a run may have applied, as GROUP/KIND/NAMESPACE/NAME.
	// +listType=atomic
	// +optional
	Inventory []string `json:"inventory,omitempty"`
}

// SyncRun is a run of holdfast gitops that changed something.
type SyncRun struct {
	PlanRecord `json:",inline"`

	// Commit that it applied.
	Commit string `json:"commit"`

	// StartedAt is when it began to apply, UTC.
	StartedAt metav1.Time `json:"startedAt"`

	// Outcome is Progressing, Succeeded, ApplyFailed, Unhealthy or Interrupted.
	Outcome Reason `json:"outcome"`

	// Message says why it did not succeed.
	// +optional
	Message string `json:"message,omitempty"`
}
