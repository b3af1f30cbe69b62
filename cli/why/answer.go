package why

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// Answer is what is known about one object.
type Answer struct {
	Object v1alpha1.ObjectReference `json:"object"`

	// Findings has one entry for each GitTarget that knows the object. It is never empty.
	Findings []Finding `json:"findings"`
}

// Finding is what one GitTarget does with an object. If no GitTarget mirrors it, only State and Reason are set.
type Finding struct {
	State editstate.State `json:"state"`

	// Reason is nil if the state is Mirrored.
	Reason *Reason `json:"reason,omitempty"`

	// Author and Since belong to the edit that the branch lacks.
	Author string       `json:"author,omitempty"`
	Since  *metav1.Time `json:"since,omitempty"`

	// Stays are the refused edits that applies keep, and StaysUntil is the first of their ends. StaysInPart is true if the object has
	// further refused fields, which the next apply can undo.
	Stays       []Stay       `json:"stays,omitempty"`
	StaysUntil  *metav1.Time `json:"staysUntil,omitempty"`
	StaysInPart bool         `json:"staysInPart,omitempty"`

	// Dismissed is true if the author has said that Git does not need the refused edit.
	Dismissed bool `json:"dismissed,omitempty"`

	// Next is what else the user can do about a refused edit, with its command.
	Next string `json:"next,omitempty"`

	// Force is the command with which the author of a held-back edit can commit it all the same.
	Force string `json:"force,omitempty"`

	// GitTarget is a namespace and a name.
	GitTarget string `json:"gitTarget,omitempty"`
	Branch    string `json:"branch,omitempty"`
	Cluster   string `json:"cluster,omitempty"` // empty for Holdfast's own
	File      string `json:"file,omitempty"`

	// Overlay is the folder that gets the edits, if File is in one of its bases.
	Overlay string `json:"overlay,omitempty"`

	// HelmRelease is a namespace and a name. It is set if edits of the object become values of that release.
	HelmRelease string `json:"helmRelease,omitempty"`

	// Trigger names the trigger of the GitTarget. Without one, no operation applies an edit.
	Trigger string `json:"trigger,omitempty"`

	// Edits are the newest edits in Git, newest first.
	Edits []Edit `json:"edits,omitempty"`

	// Watched are the newest edits that a GitTarget in the mode Watch has seen, newest first.
	Watched []v1alpha1.WatchedEdit `json:"watched,omitempty"`

	// History has these edits and the other commits that have changed the object, newest first.
	History []Change `json:"history,omitempty"`

	// Undo is the command that takes back the newest change that is not undone, if that is a live edit.
	Undo string `json:"undo,omitempty"`

	// Kept are the edited fields that applies leave alone.
	Kept []string `json:"kept,omitempty"`

	// Pause says who has paused the applies, why, and until when.
	Pause string `json:"pause,omitempty"`

	// Apply says why the next apply waits behind the one that runs.
	Apply string `json:"apply,omitempty"`

	// Notes are reasons why other edits of the object may be missing.
	Notes []Reason `json:"notes,omitempty"`

	// Events are the newest warnings of gitmirror about the object, newest first.
	Events []Event `json:"events,omitempty"`
}

// Edit is an edit in Git.
type Edit struct {
	v1alpha1.CommittedEdit `json:",inline"`

	// Operation has applied the edit. It is nil before that, and if the trigger's history does not have it.
	Operation *Operation `json:"operation,omitempty"`
}

// Source says where a change was made.
type Source string

// Values of Source.
const (
	FromEdit Source = "edit" // in a cluster
	FromPush Source = "push" // in Git
)

// Change is what one commit has done to the object.
type Change struct {
	// At is when an edit was pushed, or when another commit was made.
	At     metav1.Time         `json:"at"`
	Source Source              `json:"source"`
	Author string              `json:"author,omitempty"`
	Action v1alpha1.EditAction `json:"action"`
	Commit string              `json:"commit"`

	// State is empty unless the change is among the Edits.
	State v1alpha1.EditState `json:"state,omitempty"`

	// Undoes is the commit that this one takes back, if holdfast undo has made it.
	Undoes string `json:"undoes,omitempty"`

	v1alpha1.ChangedFields `json:",inline"`

	// Values are those that an edit of an object of Helm has changed.
	Values []string `json:"values,omitempty"`

	// Review is set for an edit that was committed to a review branch.
	Review *v1alpha1.EditReview `json:"review,omitempty"`

	// Note, Rewritten and DroppedAt are as in v1alpha1.CommittedEdit.
	Note      string       `json:"note,omitempty"`
	Rewritten bool         `json:"rewritten,omitempty"`
	DroppedAt *metav1.Time `json:"droppedAt,omitempty"`
}

// Operation is an apply.
type Operation struct {
	Token      string               `json:"token"`
	Reason     v1alpha1.ApplyReason `json:"reason,omitempty"`
	FinishedAt *metav1.Time         `json:"finishedAt,omitempty"`
}

// Event is a warning of gitmirror.
type Event struct {
	At      metav1.Time     `json:"at"`
	Reason  v1alpha1.Reason `json:"reason"`
	Message string          `json:"message"`
}
