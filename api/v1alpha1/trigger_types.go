package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ApplyReason says why Holdfast applies a commit. If there are several reasons, the strongest is named.
// +kubebuilder:validation:Enum=Manual;Repair;Refusal;ForeignCommit;Publish;CatchUp;SpecChanged;Dependency;Drift
type ApplyReason string

// Reasons to apply, strongest first.
const (
	// ApplyManual: a user asked for it with the annotation holdfast.dev/requestedAt on the trigger, or with `flux reconcile`.
	ApplyManual ApplyReason = "Manual"

	// ApplyRepair: an apply has undone a live edit that is in Git, or the cluster has gone back to an earlier state. This apply
	// brings the edit back.
	ApplyRepair ApplyReason = "Repair"

	// ApplyRefusal: a live edit cannot be written to Git, and spec.onRefusal of its GitTarget is Reapply. Or a user has
	// asked for the undo of an edit, or a force push has dropped one. This apply undoes the edit.
	ApplyRefusal ApplyReason = "Refusal"

	// ApplyForeignCommit: the branch has a new commit that gitmirror did not make.
	ApplyForeignCommit ApplyReason = "ForeignCommit"

	// ApplyPublish: gitmirror has pushed live edits to the branch.
	ApplyPublish ApplyReason = "Publish"

	// ApplyCatchUp: the trigger has begun to hold, and the newest commit may not be applied yet.
	ApplyCatchUp ApplyReason = "CatchUp"

	// ApplySpecChanged: the applier's spec has changed, or a ConfigMap, Secret or include that it reads, or the version of
	// an Application's chart.
	ApplySpecChanged ApplyReason = "SpecChanged"

	// ApplyDependency: another Kustomization depends on this one, and Flux wants both at the same commit. Or its last run
	// found a dependency busy, and left it not Ready.
	ApplyDependency ApplyReason = "Dependency"

	// ApplyDrift: spec.driftCorrection is not Disabled, and the applier would correct drift now if it were alone.
	ApplyDrift ApplyReason = "Drift"
)

// ChangesLive reports whether an apply for this reason is meant to change live objects. It runs even if its commit is
// applied already.
func (r ApplyReason) ChangesLive() bool { return r == ApplyRepair || r == ApplyRefusal }

// Explained returns the reason with its meaning, for Events.
func (r ApplyReason) Explained() string {
	meaning := map[ApplyReason]string{
		ApplyManual:        "a user asked for it",
		ApplyRepair:        "it brings back an edit that an apply or a restore has undone",
		ApplyRefusal:       "it resets an edit that was refused, or that a user has undone or dropped",
		ApplyForeignCommit: "a new commit was pushed to the branch",
		ApplyPublish:       "gitmirror pushed live edits",
		ApplyCatchUp:       "the first apply since the hold began",
		ApplySpecChanged:   "the app's spec, or something that it refers to, has changed",
		ApplyDependency:    "another Kustomization depends on it, or its last apply left it not Ready",
		ApplyDrift:         "it corrects what differs from Git",
	}
	return string(r) + ": " + meaning[r]
}

// ApplyRequest is what gitmirror asks the holder to apply. A newer request replaces an older one that no operation has
// begun. gitmirror takes a request back by removing it.
type ApplyRequest struct {
	// ID of the request; a handled id never runs again.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	ID string `json:"id"`

	// Reason is the strongest reason for the request.
	Reason ApplyReason `json:"reason"`

	// Commit to apply, as a full hash.
	// +kubebuilder:validation:Pattern=`^([0-9a-f]{40}|[0-9a-f]{64})$`
	Commit string `json:"commit"`

	// Revision is the commit in Flux's notation, `<branch>@sha1:<commit>`.
	// +kubebuilder:validation:MaxLength=512
	Revision string `json:"revision"`

	// SameAs is a commit at which the applied folder says the same, if that was applied last. An Application is then not
	// synced again, because each sync runs its hooks. A Kustomization does not run for the live edits of others, nor
	// for a push that spec.onPush lets it skip. Absent if the folder has changed.
	// +optional
	SameAs string `json:"sameAs,omitempty"`

	// OrNewer lets a Kustomization apply a newer commit of the branch, if its source has fetched one. Flux cannot fetch an
	// older commit, so steady pushes would otherwise make each request Stale.
	// +optional
	OrNewer bool `json:"orNewer,omitempty"`

	// EditedSince is the commit that was applied last, if only live edits have changed the applied folder since.
	// +optional
	EditedSince string `json:"editedSince,omitempty"`

	// Objects are the objects of these edits. An Application syncs only them, without hooks.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	Objects []ObjectReference `json:"objects,omitempty"`

	// AllIfOutOfSync asks for a full sync in place of Objects, if any object differs from the commit. gitmirror sets it if the
	// commit may bring a new version of a chart's dependency.
	// +optional
	AllIfOutOfSync bool `json:"allIfOutOfSync,omitempty"`

	// Spare are objects with edits that cannot be pushed. The run of a Kustomization skips them, and applies no other commit.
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

	// NoRun is true if the cluster has the commit already: only live edits have changed the applied folder after editedSince.
	// The holder answers Current.
	// +optional
	NoRun bool `json:"noRun,omitempty"`

	// SpareChanged is true if only edits or their take-back cause the run. It then skips the objects that users have changed,
	// except those in objects.
	// +optional
	SpareChanged bool `json:"spareChanged,omitempty"`

	// SelfContained is true for a correction of drift if the Kustomization provably reads only files of the commit, and so no
	// remote base. Only then may the holder leave out later corrections.
	// +optional
	SelfContained bool `json:"selfContained,omitempty"`

	// RequestedAt is when the request was made, UTC.
	RequestedAt metav1.Time `json:"requestedAt"`
}

// OperationOrigin says where an operation comes from.
// +kubebuilder:validation:Enum=Request;Manual;Deadline;External;Deletion
type OperationOrigin string

// Origins of an operation.
const (
	// OriginRequest: gitmirror asked for it.
	OriginRequest OperationOrigin = "Request"

	// OriginManual: a user asked for it, by annotation.
	OriginManual OperationOrigin = "Manual"

	// OriginDeadline: gitmirror did not ask in time, so the holder began the operation by itself.
	OriginDeadline OperationOrigin = "Deadline"

	// OriginExternal: a user or another program resumed the Kustomization, without asking the holder.
	OriginExternal OperationOrigin = "External"

	// OriginDeletion: the Kustomization is being deleted, and is resumed so that Flux can prune its objects.
	OriginDeletion OperationOrigin = "Deletion"
)

// OperationPhase says how far an operation has got.
// +kubebuilder:validation:Enum=Requested;Running;Settling;Unresolved;Succeeded;Failed
type OperationPhase string

// Phases of an operation, in order; the last two are final.
const (
	// OperationRequested: the operation is recorded. The Kustomization is not known to be resumed.
	OperationRequested OperationPhase = "Requested"

	// OperationRunning: the Kustomization is resumed with the operation's token.
	OperationRunning OperationPhase = "Running"

	// OperationSettling: the holder has suspended the Kustomization again, and kustomize-controller has not handled
	// that yet.
	OperationSettling OperationPhase = "Settling"

	// OperationUnresolved: the operation did not end within five minutes, or the holder did not begin it. The holder
	// still follows it to its end.
	OperationUnresolved OperationPhase = "Unresolved"

	// OperationSucceeded: the commit was applied.
	OperationSucceeded OperationPhase = "Succeeded"

	// OperationFailed: the commit was not applied, or only a part of it.
	OperationFailed OperationPhase = "Failed"
)

// Final reports whether the operation has ended.
func (p OperationPhase) Final() bool { return p == OperationSucceeded || p == OperationFailed }

// InFlight reports whether there is an operation that has not ended. o may be nil.
func (o *Operation) InFlight() bool { return o != nil && !o.Phase.Final() }

// Baseline is the applier's status before an operation. What differs from it afterwards proves that an apply ran. Only
// the holder's packages for Flux and Argo CD read its fields.
type Baseline struct {
	// ReadyTransition is when the Ready condition last changed, in whole seconds.
	// +optional
	ReadyTransition *metav1.Time `json:"readyTransition,omitempty"`

	// ReadyReason is the reason of the Ready condition. It distinguishes two changes within the same second.
	// +optional
	ReadyReason string `json:"readyReason,omitempty"`

	// HistoryDigest is the digest in the first entry of status.history.
	// +optional
	HistoryDigest string `json:"historyDigest,omitempty"`

	// HistoryStatus is the status in the first entry of status.history.
	// +optional
	HistoryStatus string `json:"historyStatus,omitempty"`

	// HistoryTotal is totalReconciliations in the first entry of status.history. For an Application, it counts the full
	// syncs.
	// +optional
	HistoryTotal int64 `json:"historyTotal,omitempty"`

	// Sync identifies the newest sync of an Application that has ended, by its start and who started it.
	// +optional
	Sync string `json:"sync,omitempty"`
}

// Rest is the status of a Kustomization while it was held.
type Rest struct {
	// ApplierUID is the Kustomization's uid.
	ApplierUID string `json:"applierUID"`

	// Commit is the commit that was applied last. An Application's own history lacks the syncs of single objects.
	// +optional
	Commit string `json:"commit,omitempty"`

	// FirstSpecDigest identifies the applier's spec when the hold began.
	// +optional
	FirstSpecDigest string `json:"firstSpecDigest,omitempty"`

	// FirstInputsDigest identifies the versions of an Application's charts when the hold began.
	// +optional
	FirstInputsDigest string `json:"firstInputsDigest,omitempty"`

	Baseline `json:",inline"`
}

// Operation is one apply. The holder records it before it resumes the Kustomization.
type Operation struct {
	// RequestID is the id of the request that this operation carries out. Absent if there was no request.
	// +optional
	RequestID string `json:"requestID,omitempty"`

	// Origin says where the operation comes from.
	Origin OperationOrigin `json:"origin"`

	// By is the field manager, other than the holder's, that resumed the Kustomization during this operation or, if the
	// origin is External, caused it. If there were several, it is the last.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	By string `json:"by,omitempty"`

	// Phase says how far the operation has got.
	Phase OperationPhase `json:"phase"`

	// Reason for the apply. Absent if there was no request.
	// +optional
	Reason ApplyReason `json:"reason,omitempty"`

	// Commit to apply, as a full hash. If the origin is External, it is the commit that was applied, as soon as that is
	// known.
	// +optional
	Commit string `json:"commit,omitempty"`

	// Token is the value of reconcile.fluxcd.io/requestedAt with which the Kustomization is resumed. It identifies the
	// operation.
	Token string `json:"token"`

	// SuspendToken is the value of reconcile.fluxcd.io/requestedAt with which the Kustomization is suspended again.
	// +optional
	SuspendToken string `json:"suspendToken,omitempty"`

	// ApplierUID is the Kustomization's uid.
	ApplierUID string `json:"applierUID"`

	// SourceRef is namespace and name of the GitRepository that has the commit.
	// +optional
	SourceRef string `json:"sourceRef,omitempty"`

	// FreezeToken is the value of reconcile.fluxcd.io/requestedAt with which the GitRepository was suspended during
	// this operation. It is resumed before the operation ends. Absent if the GitRepository was not suspended.
	// +optional
	FreezeToken string `json:"freezeToken,omitempty"`

	// SpecDigest identifies the Kustomization's spec that the operation applies, without spec.suspend. It is "changed"
	// if the spec changed during the operation, because it is not known then which spec was applied.
	// +optional
	SpecDigest string `json:"specDigest,omitempty"`

	// InputsDigest identifies the versions of the ConfigMaps, Secrets and includes that the Kustomization reads, and not
	// their content. For an Application, it identifies the chart versions for which no further sync is due. Absent if there are none.
	// +optional
	InputsDigest string `json:"inputsDigest,omitempty"`

	// SelfContained is true if the request has said so of the operation's commit.
	// +optional
	SelfContained bool `json:"selfContained,omitempty"`

	// Charts are the versions that the operation syncs, of the sources of an Application that are not in Git.
	// +optional
	Charts ChartVersions `json:"charts,omitempty"`

	// Objects are the only objects that the operation syncs. Absent if it is about all.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	Objects []ObjectReference `json:"objects,omitempty"`

	// AllIfOutOfSync says that the operation drops Objects, if any object differs from the commit.
	// +optional
	AllIfOutOfSync bool `json:"allIfOutOfSync,omitempty"`

	// Sparing has the objects that the run skips. Absent if no edit has to be spared.
	// +optional
	Sparing *Sparing `json:"sparing,omitempty"`

	// Keep are the objects whose edited fields the injector keeps during the run.
	// +listType=atomic
	// +optional
	Keep []ObjectReference `json:"keep,omitempty"`

	// HandOver has the edited objects that the applier gets. Absent if there are none.
	// +optional
	HandOver *HandOver `json:"handOver,omitempty"`

	// OffTarget is true if another client has synced the Application to another revision or source than its spec asks for, as a
	// rollback does, or if Flux has worked alone and not reached what its source has. An apply is then due as soon as nothing is paused.
	// +optional
	OffTarget bool `json:"offTarget,omitempty"`

	// Repeats is how many syncs in a row before this one failed with the same commit, or corrected drift.
	// +optional
	Repeats int32 `json:"repeats,omitempty"`

	// Retry says when a failed operation is tried again. Absent if the applier's settings do not cover the failure;
	// gitmirror then waits 15 seconds, and twice as long each time, up to ten minutes.
	// +optional
	Retry *Retry `json:"retry,omitempty"`

	// Plan is the verdict of the gate. Absent if no GitOpsSource names the trigger.
	// +optional
	Plan *PlanRecord `json:"plan,omitempty"`

	// Generation is the Kustomization's metadata.generation when the operation was recorded. While it is the same, the
	// Kustomization has not been resumed. Absent if the operation was not recorded beforehand.
	// +optional
	Generation int64 `json:"generation,omitempty"`

	// Controller is the kustomize-controller process that was the leader when the Kustomization was last resumed or
	// suspended, as its Lease names it. Without leader election, it is the Lease of the holder in the same pod.
	// +optional
	Controller string `json:"controller,omitempty"`

	// Abandoned is the reason why the operation has failed already, while the holder still waits for its end.
	// +optional
	Abandoned Reason `json:"abandoned,omitempty"`

	// Before is the Kustomization's status before the resume. Absent if nothing had ever been applied.
	// +optional
	Before Baseline `json:"before,omitzero"`

	// Result is Applied, or the reason of the failure. Absent until the operation has ended.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Result Reason `json:"result,omitempty"`

	// AppliedRevision is the revision that the controller reported as applied at the end of the operation.
	// +optional
	AppliedRevision string `json:"appliedRevision,omitempty"`

	// RequestedAt is when the operation was recorded, UTC.
	RequestedAt metav1.Time `json:"requestedAt"`

	// StartedAt is when the Kustomization was resumed, UTC. It can be up to ten seconds late.
	// +optional
	StartedAt *metav1.Time `json:"startedAt,omitempty"`

	// FinishedAt is when the operation ended, UTC.
	// +optional
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`

	// Message says why the operation failed, or what it waits for.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// RequestOutcome is the answer to a request.
// +kubebuilder:validation:Enum=Succeeded;Failed;Current;Stale;Rejected;RequestFailed;Deferred
type RequestOutcome string

// Answers to a request.
const (
	// OutcomeSucceeded: the named operation applied the commit.
	OutcomeSucceeded RequestOutcome = "Succeeded"

	// OutcomeFailed: the named operation failed.
	OutcomeFailed RequestOutcome = "Failed"

	// OutcomeCurrent: the commit was already applied, with the applier's present spec, or the request was to catch up and
	// the applier is an Application. Nothing was done.
	OutcomeCurrent RequestOutcome = "Current"

	// OutcomeStale: the branch moved on before the commit was applied.
	OutcomeStale RequestOutcome = "Stale"

	// OutcomeRejected: the trigger does not hold its Kustomization, or is suspended. gitmirror asks again when that has changed.
	OutcomeRejected RequestOutcome = "Rejected"

	// OutcomeRequestFailed: the apply could not be started. gitmirror asks again later.
	OutcomeRequestFailed RequestOutcome = "RequestFailed"

	// OutcomeDeferred: Flux applied nothing, because a dependency was not ready. gitmirror asks again after 15 seconds.
	OutcomeDeferred RequestOutcome = "Deferred"
)

// HandledRequest is the answer to the newest request that has one.
type HandledRequest struct {
	// ID of the request.
	ID string `json:"id"`

	// Outcome of the request.
	Outcome RequestOutcome `json:"outcome"`

	// Token of the operation that carried out the request. Absent if there was none.
	// +optional
	Token string `json:"token,omitempty"`

	// NotSpared is true if the request failed because the holder cannot spare its objects.
	// +optional
	NotSpared bool `json:"notSpared,omitempty"`

	// Message for the user.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// Substitution says whether Flux replaces variables (${VAR}) in the documents, according to spec.postBuild of the
// Kustomization.
// +kubebuilder:validation:Enum=Always;Maybe
type Substitution string

const (
	// SubstitutionAlways: Flux replaces variables.
	SubstitutionAlways Substitution = "Always"

	// SubstitutionMaybe: Flux replaces variables if the ConfigMaps and Secrets of substituteFrom have any.
	SubstitutionMaybe Substitution = "Maybe"
)

// TriggerSource is what the held applier applies. The holder publishes it while a GitTarget makes the trigger
// act.
type TriggerSource struct {
	// GitRepository that the Kustomization names. Absent for an Application.
	// +optional
	GitRepository NamespacedReference `json:"gitRepository,omitzero"`

	// URL of the repository.
	// +kubebuilder:validation:MaxLength=2048
	URL string `json:"url"`

	// Branch that the applier follows.
	// +kubebuilder:validation:MaxLength=255
	Branch string `json:"branch"`

	// Path of the folder that the applier applies, from the root of the repository. "." is the root itself. If paths or
	// valueFiles is set, it is the first of paths, or else the folder of the first values file.
	// +optional
	Path string `json:"path,omitempty"`

	// Paths are the folders that the Git sources of an Application apply. Absent if it has one folder and no valueFiles.
	// +listType=atomic
	// +optional
	Paths []string `json:"paths,omitempty"`

	// ValueFiles are the Application's own values files: for each chart, the last of its valueFiles that is in the repository.
	// Each is a path from the root, or a pattern. A GitTarget may write a folder that contains one. With spec.parentRef, patterns
	// for the parent's folders follow.
	// +listType=atomic
	// +optional
	ValueFiles []string `json:"valueFiles,omitempty"`

	// HasChildren is true if the Application applies other Applications. Its GitTarget then needs no WatchRule.
	// +optional
	HasChildren bool `json:"hasChildren,omitempty"`

	// Destination is the address or name of the cluster that the applier applies to. Absent if that is the applier's own cluster.
	// +optional
	Destination string `json:"destination,omitempty"`

	// Namespace of documents that name none. Absent if the applier does not say it.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Substitution says whether Flux replaces variables in the documents. Absent if it does not.
	// +optional
	Substitution Substitution `json:"substitution,omitempty"`

	// Verified reports whether the GitRepository accepts only signed commits.
	// +optional
	Verified bool `json:"verified,omitempty"`

	// Spares is true if the holder can make a run skip objects. Otherwise gitmirror does not ask for that.
	// +optional
	Spares bool `json:"spares,omitempty"`

	// HandsOver is true if the holder can write edited objects as the applier does. Otherwise gitmirror asks for no handOver and
	// for no keep.
	// +optional
	HandsOver bool `json:"handsOver,omitempty"`

	// CommitStatusAlert is the namespace and name of an Alert that sets a commit status for the Kustomization. Each push then
	// runs it, unless spec.onPush is RunIfTouched.
	// +optional
	CommitStatusAlert string `json:"commitStatusAlert,omitempty"`

	// Replaces is true if the spec lets the applier replace objects: by force, or by the sync option Replace=true. Its writes are
	// then not delayed for a fresh edit.
	// +optional
	Replaces bool `json:"replaces,omitempty"`

	// Claims is set if the Application deploys to another cluster, and the holder can write there.
	// +optional
	Claims *Claims `json:"claims,omitempty"`

	// Ignored are the fields that the Application does not compare with Git, by its spec.ignoreDifferences or by argocd-cm. A
	// change of such a field is no edit.
	// +kubebuilder:validation:MaxItems=100
	// +listType=atomic
	// +optional
	Ignored []IgnoredFields `json:"ignored,omitempty"`

	// OtherConsumers are the first 20 users of the GitRepository that no trigger holds: Kustomizations, and the HelmCharts
	// of HelmReleases. They apply each commit that it fetches. Among hundreds of triggers, the names can be some minutes old.
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	// +optional
	OtherConsumers []ObjectReference `json:"otherConsumers,omitempty"`

	// Prefetch is true if there are no other consumers. The GitRepository then fetches a push while that waits for an edit.
	// +optional
	Prefetch bool `json:"prefetch,omitempty"`
}

// IgnoredFields selects fields of applied objects, as an entry of an Application's spec.ignoreDifferences does.
type IgnoredFields struct {
	// Group of the objects. It may be a pattern such as *.
	// +optional
	Group string `json:"group,omitempty"`

	// Kind of the objects. It may be a pattern such as *.
	Kind string `json:"kind"`

	// Namespace of the objects. Default: any.
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Name of the object. Default: any.
	// +optional
	Name string `json:"name,omitempty"`

	// JSONPointers to the fields.
	// +listType=atomic
	// +optional
	JSONPointers []string `json:"jsonPointers,omitempty"`

	// ManagedFieldsManagers are field managers whose fields are ignored.
	// +listType=atomic
	// +optional
	ManagedFieldsManagers []string `json:"managedFieldsManagers,omitempty"`
}

// TriggerStatus is the status of every kind of trigger. gitmirror and the holder talk to each other through it: gitmirror
// writes request, repairPending, prefetch, noticedAt, clearance, obstacle, keep and the condition HolderAvailable; the holder writes
// the rest.
type TriggerStatus struct {
	// ObservedGeneration is the generation of the spec that the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions: Ready, Reconciling, Stalled, Configured, Held, HolderAvailable.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Request is what gitmirror asks the holder to apply.
	// +optional
	Request *ApplyRequest `json:"request,omitempty"`

	// RepairPending is true while an apply has undone a live edit that is not back yet. gitmirror has the edit pushed
	// and applied at once.
	// +optional
	RepairPending bool `json:"repairPending,omitempty"`

	// Prefetch is a pushed commit that gitmirror will ask for once it has waited for the app's edits.
	// +optional
	Prefetch string `json:"prefetch,omitempty"`

	// NoticedAt is when a webhook of the Git host last announced a push, UTC. The holder then has the GitRepository fetch.
	// gitmirror sets it on one trigger of each GitRepository, and only if source.prefetch is true.
	// +optional
	NoticedAt *metav1.Time `json:"noticedAt,omitempty"`

	// Due is why the applier would run now if it were alone, without a new commit. gitmirror asks for that at a safe moment.
	// +optional
	Due ApplyReason `json:"due,omitempty"`

	// DriftAt has no effect. Earlier releases have stored it, and the holder removes it.
	// +optional
	DriftAt *metav1.Time `json:"driftAt,omitempty"`

	// Deadline is there while an apply is due that gitmirror has not asked for.
	// +optional
	Deadline *Deadline `json:"deadline,omitempty"`

	// Pause says who has paused the trigger or its applier, why, until when, and how to go on. Absent if nothing is paused.
	// +optional
	Pause string `json:"pause,omitempty"`

	// ClearanceRequest is there while a user's request or a hand-back waits.
	// +optional
	ClearanceRequest *ClearanceRequest `json:"clearanceRequest,omitempty"`

	// Clearance is gitmirror's answer to it.
	// +optional
	Clearance *Clearance `json:"clearance,omitempty"`

	// Obstacle says why gitmirror does not ask for the apply of pushes. The holder repeats it in the condition Ready.
	// +optional
	Obstacle *Obstacle `json:"obstacle,omitempty"`

	// Keep has the edited fields that gitmirror wants kept. Absent if there are none.
	// +optional
	Keep *Keep `json:"keep,omitempty"`

	// Kept is the holder's answer to it. Absent if no object has the label holdfast.dev/kept.
	// +optional
	Kept *Kept `json:"kept,omitempty"`

	// DryRuns ask the holder whether the app may apply new objects, by the name of the GitTarget that asks. An entry lasts for seconds.
	// +optional
	DryRuns map[string]DryRun `json:"dryRuns,omitempty"`

	// IgnoredByAnnotation has the rules that the objects of an Application in another cluster bring in their annotation
	// argocd.argoproj.io/ignore-differences. gitmirror lists them, because they count for source.claims.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	IgnoredByAnnotation []IgnoredFields `json:"ignoredByAnnotation,omitempty"`

	// OverruledBy says why the holder keeps no field of Keep at present: a user has pinned the app, or is rolling it back.
	// +optional
	OverruledBy Overrule `json:"overruledBy,omitempty"`

	// Gate has the GitOpsSource that the holder enforces, and the newest plan. Absent if no source names the trigger.
	// +optional
	Gate *GateStatus `json:"gate,omitempty"`

	// Source is what the Kustomization applies.
	// +optional
	Source *TriggerSource `json:"source,omitempty"`

	// Operation is the newest apply.
	// +optional
	Operation *Operation `json:"operation,omitempty"`

	// LastHandledRequest is the holder's newest answer to a request of gitmirror.
	// +optional
	LastHandledRequest *HandledRequest `json:"lastHandledRequest,omitempty"`

	// LastHandledManual is the holder's answer to the newest value of the annotation holdfast.dev/requestedAt. Its id
	// is made from that value.
	// +optional
	LastHandledManual *HandledRequest `json:"lastHandledManual,omitempty"`

	// LastHandledReconcile is the holder's answer to the newest `flux reconcile`, `flux resume` or change of the spec of a
	// Kustomization that has a local hold.
	// +optional
	LastHandledReconcile *HandledRequest `json:"lastHandledReconcile,omitempty"`

	// AtRest is the Kustomization's status when it was last found held. If that status changes while the Kustomization
	// is held, an apply ran that the holder did not begin.
	// +optional
	AtRest *Rest `json:"atRest,omitempty"`

	// Hold says whether the applier has a stored or a local hold, and why. Absent for a FluxTrigger that has never had spec.hold.
	// +optional
	Hold *HoldStatus `json:"hold,omitempty"`

	// Parent says what the Application of spec.parentRef has given to the held one. Absent without that field.
	// +optional
	Parent *ParentSync `json:"parent,omitempty"`

	// ReleasingSince is when the holder began to hand the Kustomization back, UTC. After ten minutes the holder leaves
	// it as it is.
	// +optional
	ReleasingSince *metav1.Time `json:"releasingSince,omitempty"`

	// BehindSince is since when the source has had a commit that is not applied, UTC. Absent if its newest commit is
	// applied. It can appear some seconds late.
	// +optional
	BehindSince *metav1.Time `json:"behindSince,omitempty"`

	// Holder is namespace and name of the Lease that the acting holder renews.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Holder string `json:"holder,omitempty"`

	// ApplierCluster is the uid of kube-system in the cluster of the applier. Absent if that is the cluster of this trigger.
	// +optional
	ApplierCluster string `json:"applierCluster,omitempty"`

	// History is the last operations, newest first, up to spec.historyLimit. One that only repeats the newest entry, as a correction
	// of drift at the same commit does, gets no entry. It always keeps the
	// last one that applied all objects, and the last resume by another client. All but the
	// newest lack before, generation, controller, specDigest, inputsDigest, sourceRef and freezeToken.
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	// +optional
	History []Operation `json:"history,omitempty"`
}
