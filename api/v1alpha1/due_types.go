package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// DriftCorrection says whether Holdfast corrects live objects that differ from Git although no user edited them.
// +kubebuilder:validation:Enum=Enabled;Always;Disabled
type DriftCorrection string

// Values of DriftCorrection.
const (
	DriftCorrectionEnabled  DriftCorrection = "Enabled"
	DriftCorrectionAlways   DriftCorrection = "Always"
	DriftCorrectionDisabled DriftCorrection = "Disabled"
)

// Corrects reports whether drift is corrected.
func (d DriftCorrection) Corrects() bool {
	return d == DriftCorrectionEnabled || d == DriftCorrectionAlways
}

// MaxObjects is how many objects a request or an operation can name.
const MaxObjects = 200

// ObjectReference names an object of any kind.
type ObjectReference struct {
	// Group of the object. Optional.
	// +optional
	Group string `json:"group,omitempty"`

	// Kind of the object.
	Kind string `json:"kind"`

	// Namespace of the object. Absent if it has none.
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Name of the object.
	Name string `json:"name"`
}

// Retry is what the applier's own settings say about the next try after a failed operation.
type Retry struct {
	// After is the time from the end of the operation to the next try. Absent if the applier would not try again.
	// +optional
	After *metav1.Duration `json:"after,omitempty"`
}

// ClearanceRequest asks gitmirror whether all edits are in Git. The holder asks before it serves a user's request, and
// before it hands the applier back.
type ClearanceRequest struct {
	// ID of the user's request, or of the hand-back.
	ID string `json:"id"`

	// Since is when the holder asked, UTC. Without an answer in ten seconds, it takes gitmirror for stopped.
	Since metav1.Time `json:"since"`
}

// Clearance is gitmirror's answer to a ClearanceRequest. A new edit changes it.
type Clearance struct {
	// ID of the ClearanceRequest.
	ID string `json:"id"`

	// Obstacle says why the holder must wait. Absent if it may go on.
	// +optional
	Obstacle string `json:"obstacle,omitempty"`

	// Reason is WaitingForReview if the obstacle is a pull request. The holder then refuses a user's request, because a
	// review can take days.
	// +optional
	Reason Reason `json:"reason,omitempty"`

	// Token is new each time that an obstacle ends. The holder fetches the branch after it has seen the token.
	// +optional
	Token string `json:"token,omitempty"`

	// Spare are objects with edits that cannot be pushed. The run skips them.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	Spare []ObjectReference `json:"spare,omitempty"`

	// Keep are the objects of status.keep whose edits the run would undo. It starts only if their fields are kept, and applies no
	// other commit.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	Keep []ObjectReference `json:"keep,omitempty"`

	// HandOver are the objects whose edited fields the applier gets before the run.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	HandOver []HandedObject `json:"handOver,omitempty"`

	// EditsDeployed is true if each edit in Git has been applied. `flux reconcile` may then apply a source that cannot fetch.
	// +optional
	EditsDeployed bool `json:"editsDeployed,omitempty"`

	// Commit is the only commit that the run may apply, because these lists may be wrong for another. Absent if any commit will do.
	// +optional
	Commit string `json:"commit,omitempty"`
}
