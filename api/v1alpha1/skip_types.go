package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// SkipsFieldManager is the field manager of a GitProvider's status.skips.
const SkipsFieldManager = "holdfast-skips"

// These bound status.skips of a GitProvider. A trigger that does not fit gets a request of its own.
const (
	MaxSkips           = 200
	MaxSkippedTriggers = 2000 // in all entries together
)

// Skip says that a commit changes no file of some apps. It stands for a request to each of their triggers that needs no run, and
// for the answer Current.
type Skip struct {
	// Branch that has the commit.
	// +kubebuilder:validation:MaxLength=255
	Branch string `json:"branch"`

	// Commit that the apps skip, as a full hash.
	// +kubebuilder:validation:Pattern=`^([0-9a-f]{40}|[0-9a-f]{64})$`
	Commit string `json:"commit"`

	// Reason is the reason that a request for the commit would have.
	Reason ApplyReason `json:"reason"`

	// At is when gitmirror has decided this, UTC.
	At metav1.Time `json:"at"`

	// Triggers has KEY=COMMIT for each trigger. KEY is a digest of its uid and the id of its status.request, so a newer request
	// ends the skip. COMMIT is the applied commit, which has the same files.
	// +kubebuilder:validation:MaxItems=2000
	// +kubebuilder:validation:items:Pattern=`^[0-9a-f]{16}=([0-9a-f]{40}|[0-9a-f]{64})$`
	// +listType=atomic
	Triggers []string `json:"triggers"`
}
