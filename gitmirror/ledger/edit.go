package ledger

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// ID identifies an edit. Each process that sees the edit derives the same ID.
type ID string

// NewID returns the ID for the facts that identify an edit.
func NewID(facts ...string) ID {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", facts))
	return ID(hex.EncodeToString(sum[:8]))
}

// Edit is one edit of one object, made by one author. The journal stores it with these keys, so they never change.
type Edit struct {
	ID           ID                   `json:"ID,omitempty"`
	Target       types.NamespacedName `json:"Target"`
	Author       Author               `json:"Author"`                 // Unresolved if no evidence names the user
	Impersonator string               `json:"Impersonator,omitempty"` // the user who acted in the author's name; empty if the author acted
	Evidence     fact.Evidence        `json:"Evidence,omitempty"`     // what names the author; empty if nothing does
	Intent       writeback.Intent     `json:"-"`
	At           time.Time            `json:"At"`   // when it was made, UTC; dates the commit
	Seen         time.Time            `json:"Seen"` // when gitmirror saw it, before it waited for its author

	Initial       bool           `json:"-"`                   // the object existed before gitmirror started, so the next start finds it again
	Found         bool           `json:"Found,omitempty"`     // its fields were changed while gitmirror did not run
	Resumed       bool           `json:"Resumed,omitempty"`   // it was made before the start, so a commit that is newer than At wins
	Confirmed     bool           `json:"Confirmed,omitempty"` // a user has confirmed this deletion, so it does not count against the limit
	MissingValues *MissingValues `json:"Untraced,omitempty"`  // set while the edit lacks its Helm values

	// Own are the changes that the author has made. It is nil unless Intent also has those of earlier watched edits.
	Own []object.Change `json:"-"`
}

// MissingValues is what the search for the Helm values of an edit needs. It is replaced, never changed.
type MissingValues struct {
	Release       v1alpha1.NamespacedReference `json:"Release"` // the HelmRelease or the Application
	OfApplication bool                         `json:"OfApplication,omitempty"`
	Before        *unstructured.Unstructured   `json:"Before"`            // the live object before the edit
	Subject       fact.Subject                 `json:"Subject,omitempty"` // the author, for a review of side effects; empty if unknown

	Failure           error     `json:"-"` // of the last search; nil if none has failed
	FailedAt, AgainAt time.Time `json:"-"` // of the first failure, and of the next search
}

// Record is an edit with its state. A record from before the start has no values.
type Record struct {
	Edit
	State v1alpha1.EditState
	Since time.Time // when it got that state
	UID   types.UID // of its object; "" if that is not known

	Refusal  Refusal                // zero unless the edit was refused
	Commit   v1alpha1.CommittedEdit // zero unless the edit was pushed; its State is empty
	Watched  v1alpha1.WatchedEdit   // zero outside the mode Watch; before the plan, it has at most State and EndedAt
	PushedAt time.Time              // zero unless this process has pushed it
	Restored bool                   // holdfast undo has set the live object back

	WasOvertaken bool // an apply had undone it before the start

	end       v1alpha1.EditState // its state, if neither Commit nor fields tell that
	rebasedIn string             // a commit that has the edit, if Commit is Rewritten
	unchecked bool               // it was taken back, and may have left something in the cluster
	fields    []*field
	debt      debt
	sparedIn  string // an applied commit that has the edit, if its run has skipped the HelmRelease

	pending    *Pending // nil unless its request was compared with it
	lostValues []string // those of Commit.Helm.Values that were superseded before the start

	refusedBefore []v1alpha1.UndoneField // the fields of a refusal that an earlier process has listed
}

// Unpushed reports whether gitmirror has the edit in hand.
func (r *Record) Unpushed() bool { return editstate.For(r.State).Stage == editstate.Unpushed }

// Pushed reports whether a commit has the edit, or had it.
func (r *Record) Pushed() bool { return r.Commit.Commit != "" }

// CommittedFields returns the names that the status lists for the commit of the edit. The list may be incomplete.
func (r *Record) CommittedFields() object.FieldNames { return r.Commit.ChangedFields().Fields }

// Result is what the branch worker has done with an edit.
type Result int

// Values of Result.
const (
	AlreadyInGit  Result = iota // the branch has its values, or names its ID
	AlreadyQueued               // the edit is older than the ledger, and is still in hand
	Pushed                      // see Outcome.Commit
	Refused                     // see Outcome.Refusal
	Withdrawn                   // by an undo
	Previewed                   // see Outcome.Watched
)

// Outcome is the report of the branch worker about one edit. The commit of an undo counts as an edit of each of its objects.
type Outcome struct {
	Edit    Edit
	Result  Result
	At      time.Time
	Commit  v1alpha1.CommittedEdit
	Refusal Refusal
	Watched v1alpha1.WatchedEdit // what the plan says; the ledger adds what the edit says
	Undo    Undoing              // zero unless Commit is an undo
}
