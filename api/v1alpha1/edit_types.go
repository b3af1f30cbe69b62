package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Bounds of the lists in a GitTarget's status. They keep it below about 150 KB.
const (
	MaxWaitingEdits   = 20
	MaxRefusedEdits   = 20
	MaxCommittedEdits = 50
	MaxEditsPerObject = 5
	MaxFiles          = 500
)

// RefusalCode says to programs why an edit cannot be written to Git, such as Overridden or Variable.
type RefusalCode string

// EditAction is what an edit did to the document of an object.
// +kubebuilder:validation:Enum=Create;Update;Delete
type EditAction string

// Values of EditAction.
const (
	EditCreate EditAction = "Create"
	EditUpdate EditAction = "Update"
	EditDelete EditAction = "Delete"
)

// EditTrail says where the edits of a GitTarget are. It names objects, users and files, and has no value of an object.
type EditTrail struct {
	// WaitingCount is how many edits wait for their commit or their push. It may be a second behind.
	// +optional
	WaitingCount int32 `json:"waitingCount,omitempty"`

	// Waiting are the first 20 objects of these edits, oldest first.
	// +listType=atomic
	// +optional
	Waiting []WaitingEdit `json:"waiting,omitempty"`

	// Committed are the newest 50 edits that gitmirror has pushed, newest first, and at most five of one object.
	// +listType=atomic
	// +optional
	Committed []CommittedEdit `json:"committed,omitempty"`

	// FileCount is how many objects of mirrored kinds the folder gives. It may be some seconds behind the branch.
	// +optional
	FileCount int32 `json:"fileCount,omitempty"`

	// Files are the first 500 of these objects, each with its file.
	// +listType=atomic
	// +optional
	Files []ObjectFile `json:"files,omitempty"`
}

// WaitingEdit is an object with an edit that is not pushed yet.
type WaitingEdit struct {
	// Object with the edit.
	Object ObjectReference `json:"object"`

	// Author is the username of the editor. Absent if it is not known.
	// +optional
	Author string `json:"author,omitempty"`

	// Since is when the edit was made, UTC.
	Since metav1.Time `json:"since"`
}

// CommittedEdit is the part of a commit that is about one object.
type CommittedEdit struct {
	// Object that was edited.
	Object ObjectReference `json:"object"`

	// Action says what happened to its document.
	Action EditAction `json:"action"`

	// Author is the username of the editor. Absent if it is not known.
	// +optional
	Author string `json:"author,omitempty"`

	// Commit that has the edit, as a full hash.
	Commit string `json:"commit"`

	// At is when the commit was pushed, UTC.
	At metav1.Time `json:"at"`

	// AppliedWith is the commit of the first operation that gitmirror saw apply the edit. Absent until then, and
	// without a trigger.
	// +optional
	AppliedWith string `json:"appliedWith,omitempty"`
}

// ObjectFile says where an object comes from.
type ObjectFile struct {
	// Object as the applier names it.
	Object ObjectReference `json:"object"`

	// File has the object's document, or the kustomization that generates it. It is a path from the root of the repository.
	File string `json:"file"`
}
