package why

import (
	"cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Code says to programs why an edit is not in Git. It is one of the constants below, a capture.Skip, the code of a refusal,
// or "Edit" and the state of an edit that needs a user or is not live.
type Code string

// Codes that only this package gives.
const (
	NamespaceNotWatched Code = "NamespaceNotWatched"       // no WatchRule covers the namespace
	NotHeld             Code = "NotHeld"                   // no trigger holds the applier of the object
	KindNotWatched      Code = "KindNotWatched"            // WatchRules cover the namespace, and none names the resource
	WatchRuleNotReady   Code = "WatchRuleNotReady"         // a WatchRule names the resource, and gitmirror refuses the rule
	GitTargetNotReady   Code = editstate.GitTargetNotReady // the GitTarget mirrors nothing, or cannot reach Git
	OnlyWatched         Code = "OnlyWatched"               // the GitTarget is in the mode Watch
	BeforeTheHold       Code = editstate.BeforeTheHold     // people have changed the object before the hold, and no choice has committed that
	GitmirrorAbsent     Code = "GitmirrorAbsent"           // no gitmirror works, so the status is out of date
	Collecting          Code = editstate.Collecting        // the search for values, the commit window or the push is under way
	PushBlocked         Code = editstate.PushBlocked       // edits wait until a user removes an obstacle
	EditsNotPushed      Code = "EditsNotPushed"            // an apply has not skipped an edit that waits
	EditDropped         Code = editstate.EditDropped       // the branch has lost the commit of an edit, and its content
	PullRequestOpen     Code = editstate.PullRequestOpen   // only a review branch has the edit
	PullRequestClosed   Code = editstate.PullRequestClosed // the request was closed or merged without the edit, or its branch was deleted
	WaitingForReview    Code = "WaitingForReview"          // the applier of the object waits for a pull request
	EditSuperseded      Code = "EditSuperseded"            // a later push has set a field that was in review
	IgnoredField        Code = "IgnoredField"              // the Application does not compare some fields with Git
	NotFound            Code = "NotFound"                  // neither the cluster nor a status has the object
	NotVisible          Code = "NotVisible"                // a WatchRule that the caller may not read may cover the object
	NotReported         Code = editstate.NotReported       // the status does not name the object yet
	ListCut             Code = editstate.ListCut           // a list of the status is full, and may lack the object
	UpgradeFailed       Code = "UpgradeFailed"             // the newest upgrade of the object's HelmRelease has failed
)

// remedies says for each code what the user can do.
var remedies = map[Code]string{
	NamespaceNotWatched: "make this change in Git; for later edits, hold the app of this object, as with holdfast adopt --all, or create a GitTarget and a WatchRule",
	NotHeld:             "make the change in Git. An administrator finds the reason with holdfast status -A, and adopts a held app again so that you may read its GitTarget",
	KindNotWatched:      "make this change in Git, or add its kind to a WatchRule and let gitmirror list and watch it",
	WatchRuleNotReady:   "correct the WatchRule as its message says",
	GitTargetNotReady:   "correct what the message names; holdfast doctor checks the installation",
	GitmirrorAbsent:     editstate.WithoutGitmirror,
	BeforeTheHold:       "run holdfast adopt for its app, with --existing-changes=commit or discard",
	OnlyWatched:         editstate.For(v1alpha1.EditWatched).Remedy,
	Collecting:          editstate.For(v1alpha1.EditWaiting).Remedy,
	PushBlocked:         "correct the cause in the message; gitmirror keeps the edit until then",
	EditsNotPushed:      "gitmirror still pushes the edit when it can, and the next apply puts it back; to have it sooner, make it in Git",
	EditDropped:         editstate.For(v1alpha1.EditDropped).Remedy,
	PullRequestOpen:     editstate.For(v1alpha1.EditInReview).Remedy,
	PullRequestClosed:   editstate.For(v1alpha1.EditNotMerged).Remedy,
	WaitingForReview:    "merge or close that request, or undo its edit",
	EditSuperseded:      "the later push wins; make the edit again if you still need it",
	IgnoredField:        "change such a field in Git, or remove its entry from spec.ignoreDifferences or from argocd-cm",
	NotFound:            "check the name, the namespace and the context",
	NotVisible:          "ask a user who may list WatchRules in all namespaces; holdfast adopt puts them beside the Kustomization or Application",
	NotReported:         "a new edit is listed within a minute; if this answer lasts, compare the object with Git",
	ListCut:             "compare the object with Git",
	UpgradeFailed:       editstate.For(v1alpha1.EditUpgradeFailed).Remedy,

	Code(capture.Derived):           "edit the object that it is made from",
	Code(capture.SecretNotMirrored): "change the Secret at its source, such as a SOPS file or a secret store",
	Code(capture.OneOff):            "if each cluster should run it, add it to Git yourself",
	Code(capture.BeingDeleted):      "wait for its finalizers; the deletion is mirrored when the object is gone",
	Code(capture.AppliedElsewhere):  "change it in the folder of the app that manages it, or hold that app too",
	Code(capture.WrittenByOperator): "change the operator's own settings, or add the object to Git yourself",
	Code(capture.NotAnEditor):       "if these writes are edits, add the account with holdfast adopt --editor, or to spec.editors.serviceAccounts of the GitTarget",
	Code(capture.EditorUnproven):    "add the object to Git yourself; later edits by editors are then committed",
	Code(capture.WrittenByProgram):  "make the change in Git",
	Code(capture.Stray):             "if it belongs in Git, add it there",
	Code(capture.Rewound):           "wait for the apply that repairs it, and make each edit again that Git lacks",
	Code(capture.Temporary):         editstate.For(v1alpha1.EditTemporary).Remedy,
	Code(capture.Autoscaled):        "to keep more pods, raise the minimum of the autoscaler",
	Code(capture.SeenBefore):        "make the edit again",

	Code(writeback.Secret):     "edit the file with sops, or change the Secret at its source",
	Code(writeback.Withheld):   "add the file yourself, with the variable in place of its value",
	Code(writeback.Variable):   "change the variable at its source, or the line that has it in Git",
	Code(writeback.Overridden): "do what the message says, or change the line that it names",
	Code(writeback.SideEffect): "make the change in Git, or give this object a patch of its own; for a Helm release, change the value in Git",
	Code(writeback.Steering):   "make the change in Git",
	Code(writeback.Overtaken):  "make the edit again after the next apply, or set the value in Git",
	Code(writeback.Outside):    "change the file in Git, or give its folder a GitTarget",
	Code(writeback.NoDocument): "add a document to the folder, or edit the object in the folder that has it",
	Code(writeback.NoPlace):    "make the change in Git",
	Code(writeback.Unseen):     "to keep the object away, delete its document in Git; otherwise the next apply creates it",
	Code(writeback.Unsafe):     "do what the message says, or make the change in Git",

	Code(writeback.BranchBehind): "merge the parent branch into the GitTarget's branch, then make the edit again",
	Code(writeback.LeftBehind):   "bring the commit that the message names to the app's present branch and folder",

	Code(render.Unreadable):  "correct the file in Git, then make the edit again",
	Code(render.BuildFailed): "make kustomize build succeed for the folder, then make the edit again",
	Code(render.NotApplied):  "list the file in its kustomization, or stop excluding it",
	Code(render.Duplicate):   "keep one document of the object, then make the edit again",
	Code(render.Chart):       "change the values of the Helm release in Git; if spec.helm.writeValues of the GitTarget is off, turn it on for later edits",
	Code(render.Remote):      "change it at its source, or add a patch in Git",
	Code(render.Plugin):      "change the input of the plugin in Git",
}

// Reason is one cause, with its remedy.
type Reason struct {
	// Code is empty for a refusal that has none in the status.
	Code    Code   `json:"code,omitempty"`
	Message string `json:"message"`
	Remedy  string `json:"remedy,omitempty"`
}

func (c Code) because(message string) *Reason {
	return &Reason{Code: c, Message: message, Remedy: remedies[c]}
}

// reasonFor returns a cause as it is printed.
func reasonFor(c editstate.Cause) *Reason {
	return &Reason{Code: Code(c.Code), Message: c.Message, Remedy: cmp.Or(c.Remedy, remedies[Code(c.Code)])}
}

// inState returns a reason in the words of a state.
func (c Code) inState(state v1alpha1.EditState) *Reason {
	words := editstate.For(state)
	return &Reason{Code: c, Message: words.Meaning, Remedy: words.Remedy}
}
