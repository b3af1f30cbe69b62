package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Bounds of the lists in a GitTarget's status. They keep it below about 900 KB.
const (
	MaxWaitingEdits   = 1000
	MaxRefusedEdits   = 1000
	MaxCommittedEdits = 50
	MaxEditsPerObject = 5
	MaxFiles          = 500
	MaxChanges        = 100
	MaxFields         = 10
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

// EditTrail says where the edits of a GitTarget are. It names objects, fields, users and files, and has no value of an object.
type EditTrail struct {
	// WaitingCount is how many edits wait for their commit or their push. It may be a second behind.
	// +optional
	WaitingCount int32 `json:"waitingCount,omitempty"`

	// Waiting are the objects of these edits, oldest first: the first 20, and up to 1000 whose edits have waited for a minute.
	// +listType=atomic
	// +optional
	Waiting []WaitingEdit `json:"waiting,omitempty"`

	// MoreWaiting is how many objects with such edits the list lacks.
	// +optional
	MoreWaiting int32 `json:"moreWaiting,omitempty"`

	// Committed are 50 edits that gitmirror has pushed, newest first, and at most five of one object. If there are more,
	// the oldest of those that need no further apply are left out first.
	// +listType=atomic
	// +optional
	Committed []CommittedEdit `json:"committed,omitempty"`

	// Missed are 50 objects whose newest edit Git will not get, newest first. That is a refused edit that the cluster has lost, or
	// the write of an account that is no editor.
	// +listType=atomic
	// +optional
	Missed []MissedEdit `json:"missed,omitempty"`

	// Watched are the newest 50 edits in the mode Watch, newest first, and at most five of one object.
	// +listType=atomic
	// +optional
	Watched []WatchedEdit `json:"watched,omitempty"`

	// Undeployed are the objects with edits that no run has dealt with, if the holder can write those objects.
	// +listType=atomic
	// +optional
	Undeployed []UndeployedObject `json:"undeployed,omitempty"`

	// Debugging are the sessions of holdfast debug, at most 20. One that has ended is listed until its edits are undone, and for at
	// least 15 minutes.
	// +listType=atomic
	// +optional
	Debugging []DebugSession `json:"debugging,omitempty"`

	// Existing has the changes from before the hold that wait for spec.existingChanges. Absent unless the hold began without a run.
	// +optional
	Existing *ExistingObjects `json:"existing,omitempty"`

	// Changes are the newest 100 changes of mirrored objects by other commits than those of Committed, newest first, and at
	// most five of one object. They may be some seconds behind the branch.
	// +listType=atomic
	// +optional
	Changes []PushedChange `json:"changes,omitempty"`

	// FileCount is how many objects of mirrored kinds the folder gives. It may be some seconds behind the branch.
	// +optional
	FileCount int32 `json:"fileCount,omitempty"`

	// FileTable has a line of CSV for each of the first 500 of these objects: its group, kind, namespace, name and file, such as
	// `apps,Deployment,shop,web,prod/web.yaml`. For each chart of an Application, a line of the kind ValuesFile follows.
	// +optional
	FileTable FileTable `json:"fileTable,omitempty"`

	// Files is that list as earlier releases have stored it. gitmirror replaces it by fileTable.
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

	// State is FindingValues or Waiting.
	// +optional
	State EditState `json:"state,omitempty"`

	// Since is when the edit was made, UTC.
	Since metav1.Time `json:"since"`
}

// CommittedEdit is the part of a commit that is about one object.
type CommittedEdit struct {
	// Object that was edited.
	Object ObjectReference `json:"object"`

	// ID of the newest edit of the object in the commit, as in the trailer Holdfast-Edits. Optional.
	// +optional
	ID string `json:"id,omitempty"`

	// State of the edit, such as InReview, Committed, Applied or Undone.
	// +optional
	State EditState `json:"state,omitempty"`

	// Undoes is set if holdfast undo has made the commit. It is the commit that was taken back.
	// +optional
	Undoes string `json:"undoes,omitempty"`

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
	// without a trigger. For an object of a HelmRelease, it is absent until the release is deployed.
	// +optional
	AppliedWith string `json:"appliedWith,omitempty"`

	// Helm is set if Helm makes the object, so that the commit changes values.
	// +optional
	Helm *HelmEdit `json:"helm,omitempty"`

	// Review is set if the commit went to a review branch.
	// +optional
	Review *EditReview `json:"review,omitempty"`

	// Changed names the fields of the edit. Optional.
	// +optional
	Changed *ChangedFields `json:"changed,omitempty"`

	// Note is what the commit's message says about the edit, such as that a bot updates the edited line too.
	// +optional
	Note string `json:"note,omitempty"`

	// Live is true if the commit needs no run to take effect. A new hash of a generator and a side effect in a chart need one.
	// +optional
	Live bool `json:"live,omitempty"`

	// Rewritten is true if the branch has the edit in another commit now, as after a rebase or a squash.
	// +optional
	Rewritten bool `json:"rewritten,omitempty"`

	// DroppedAt is when gitmirror found that the branch has lost the edit, as by a force push, UTC.
	// +optional
	DroppedAt *metav1.Time `json:"droppedAt,omitempty"`
}

// ChangedFields returns the value of Changed, or no fields. That field is a pointer so that programs can compare edits with ==.
func (e CommittedEdit) ChangedFields() ChangedFields {
	if e.Changed == nil {
		return ChangedFields{}
	}
	return *e.Changed
}

// ChangedFields names the fields of an object that a commit changes, without their values.
type ChangedFields struct {
	// Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
	// document is encrypted or cannot be built.
	// +listType=atomic
	// +optional
	Fields []string `json:"fields,omitempty"`

	// MoreFields is how many others there are.
	// +optional
	MoreFields int32 `json:"moreFields,omitempty"`
}

// PushedChange is what a commit of the branch changes in one object, as the applier builds it.
type PushedChange struct {
	// Object that has changed.
	Object ObjectReference `json:"object"`

	// Action says what happened to it.
	Action EditAction `json:"action"`

	// Author is the name of the commit's author, as the commit gives it.
	// +optional
	Author string `json:"author,omitempty"`

	// Commit that has the change, as a full hash.
	Commit string `json:"commit"`

	// At is when the commit was made, UTC.
	At metav1.Time `json:"at"`

	// LiveEdit is true if the commit's message says that a gitmirror made it of live edits, perhaps in another cluster.
	// +optional
	LiveEdit bool `json:"liveEdit,omitempty"`

	// After is the commit of the object's newest edit in Committed that the branch has before this change. It orders the two
	// lists, whatever the clock of the committer says.
	// +optional
	After string `json:"after,omitempty"`

	ChangedFields `json:",inline"`
}

// ObjectFile says where an object comes from.
type ObjectFile struct {
	// Object as the applier names it.
	Object ObjectReference `json:"object"`

	// File has the object's document, or the kustomization that generates it. It is a path from the root of the repository.
	File string `json:"file"`
}

// ExistingObjects names the fields that users changed live before the applier was held.
type ExistingObjects struct {
	// HeldAt is when that hold began.
	HeldAt metav1.Time `json:"heldAt"`

	// Objects with such fields. One without fields has too many to name.
	// +listType=atomic
	// +optional
	Objects []EditedObject `json:"objects,omitempty"`
}
