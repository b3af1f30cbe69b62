package v1alpha1

// Names that a live object has while the injector keeps its edited fields.
const (
	// KeptLabel selects the object for the injector's webhook. Its value binds the object to the trigger's status.kept.
	KeptLabel = "holdfast.dev/kept"

	// KeepingFieldManager is the field manager of the label, and of the trigger's status.kept.
	KeepingFieldManager = "holdfast-keeping"
)

// RejectedAnnotation has the ids of the staying edits that the injector has ended, because the API server rejects the object with
// them. If other kept fields have yielded, it also has "replaces:" and the resourceVersion before that write. A second line may say
// what the API server objects to. gitmirror learns the cause from it, and the holder removes it together with KeptLabel.
const RejectedAnnotation = "holdfast.dev/rejected"

// ClaimFieldManager has the edited fields of an object in another cluster. Argo CD keeps them if an ignore rule names this manager.
const ClaimFieldManager = "holdfast-kept"

// ReasonNotKept means that the injector does not keep the edited fields of an object.
//
// Event of the holder: Warning. The edited fields of an object cannot be kept during an apply. See docs/guides/holding.md.
// Event of gitmirror: Warning. A refused edit does not stay at present, because its fields cannot be kept. See
// docs/guides/staying.md.
const ReasonNotKept Reason = "NotKept"

// Keep names the live fields that no write of the applier or of helm-controller may change.
type Keep struct {
	// ID changes with Objects.
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id"`

	// Objects with edits that are on their way, or that are refused and stay.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	Objects []EditedObject `json:"objects"`
}

// FieldDigests has the values of a field whose edit waits or is in review. If the applier writes any other value, that value wins.
type FieldDigests struct {
	// Path leads from the root of the object to the field.
	// +listType=atomic
	Path []FieldStep `json:"path"`

	// Key identifies the key of the digests. With another key, the field is kept against any value.
	Key string `json:"key"`

	// Values are the keyed digests of the edited value, and of those that the edit has replaced in the cluster and in Git.
	// +listType=atomic
	Values []string `json:"values"`
}

// Kept is the holder's record of the objects that it has labelled for a Keep.
type Kept struct {
	// ID of the Keep that the labels agree with. Absent while they change.
	// +optional
	ID string `json:"id,omitempty"`

	// Objects that may have the label. The injector keeps these fields.
	// +listType=atomic
	// +optional
	Objects []EditedObject `json:"objects,omitempty"`

	// Claimed is true if the objects are in another cluster. In place of the label, their fields then have the field manager
	// holdfast-kept, and Argo CD keeps them.
	// +optional
	Claimed bool `json:"claimed,omitempty"`

	// Probed are the ids of the request and of the clearance for which the holder has tested the webhook, or renewed the claims.
	// +listType=atomic
	// +optional
	Probed []string `json:"probed,omitempty"`

	// Failed are the objects of the Keep whose fields are not kept.
	// +listType=atomic
	// +optional
	Failed []ObjectReference `json:"failed,omitempty"`

	// Message says why, for the first of them.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// HasClaims reports whether live objects may have claims. k may be nil.
func (k *Kept) HasClaims() bool { return k != nil && k.Claimed }

// Claims says whether Argo CD keeps the edited fields of an Application in another cluster.
type Claims struct {
	// Respected is true if it does.
	Respected bool `json:"respected"`

	// Obstacle says why it does not, and what to change.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Obstacle string `json:"obstacle,omitempty"`

	// Scaled are the objects whose spec.replicas an ignore rule covers. A sync that keeps fields leaves their replicas as they are,
	// unlike the Application's other syncs.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	Scaled []ObjectReference `json:"scaled,omitempty"`
}

// KeepsByClaims reports whether Argo CD keeps the fields that the holder claims. s may be nil.
func (s *TriggerSource) KeepsByClaims() bool {
	return s != nil && s.Claims != nil && s.Claims.Respected
}

// Scaled returns Claims.Scaled. s may be nil.
func (s *TriggerSource) Scaled() []ObjectReference {
	if !s.KeepsByClaims() {
		return nil
	}
	return s.Claims.Scaled
}
