package v1alpha1

// ConditionType is the type of a status condition. It is a distinct type, so that a Reason in its place does not
// compile.
type ConditionType string

// Reason says why a condition has its status. Logs and metrics use the same words.
//
// The comment of a reason that Events have ends with a line for each program that writes them, such as "Event of the holder: Warning."
// make generate lists those in docs/reference/events.md, with the comment as their meaning, or with the sentences that follow the type.
type Reason string

// Conditions that every kind has, as kstatus reads them.
const (
	// ConditionReady is True when the object does its work. It sums up the other conditions.
	ConditionReady ConditionType = "Ready"

	// ConditionReconciling is True while the object gets ready by itself. No user needs to act.
	ConditionReconciling ConditionType = "Reconciling"

	// ConditionStalled is True when a user must change something before there is progress. The message says what.
	ConditionStalled ConditionType = "Stalled"
)

// Conditions of particular kinds.
const (
	// ConditionAuditFactsReceived on a KubeProvider is True once an audit event of that cluster has arrived.
	ConditionAuditFactsReceived ConditionType = "AuditFactsReceived"

	// ConditionAdmissionCallsReceived on a KubeProvider is True once the API server has called gitmirror's admission webhook,
	// since gitmirror started. It is absent if that webhook is off.
	ConditionAdmissionCallsReceived ConditionType = "AdmissionCallsReceived"

	// ConditionAuthorsNamed on a KubeProvider is True if its API server tells gitmirror who makes each write, or has done so before.
	// While it is False, an edit needs a pull request or spec.commitWithoutAuthors to be committed.
	ConditionAuthorsNamed ConditionType = "AuthorsNamed"

	// ConditionCommitRequestsServed on a KubeProvider is True while gitmirror watches the CommitRequests of its cluster. It is
	// absent unless spec.commitRequests asks for that.
	ConditionCommitRequestsServed ConditionType = "CommitRequestsServed"

	// ConditionValidated on a GitTarget is True when its references are valid and its branch and path can be written.
	ConditionValidated ConditionType = "Validated"

	// ConditionStreamsRunning on a GitTarget is True while gitmirror watches every resource that its WatchRules name.
	ConditionStreamsRunning ConditionType = "StreamsRunning"

	// ConditionPushed on a GitTarget is False while edits wait because the repository does not accept them.
	ConditionPushed ConditionType = "Pushed"

	// ConditionApplied on a CommitRequest is True when the commit is applied. Only a request with spec.catchUp or spec.undo has it.
	ConditionApplied ConditionType = "Applied"

	// ConditionEditsAccepted on a GitTarget is False while a live object has an edit that cannot be written to Git.
	// A CommitRequest has it, as False, only if its author has made such an edit.
	ConditionEditsAccepted ConditionType = "EditsAccepted"

	// ConditionEditsApplied on a GitTarget is False while the Kustomization overrides the value of an edit that is in
	// Git, or while the upgrade of a Helm release with an edit has failed. Only a GitTarget with a trigger has it.
	ConditionEditsApplied ConditionType = "EditsApplied"

	// ConditionApplyTriggerReady on a GitTarget is True when its trigger holds the applier of its folder.
	ConditionApplyTriggerReady ConditionType = "ApplyTriggerReady"

	// ConditionConfigured on a trigger is True when its applier can be held.
	ConditionConfigured ConditionType = "Configured"

	// ConditionHeld on a trigger is True while the Kustomization applies nothing on its own. It is then either
	// suspended under the holder's field manager, and kustomize-controller has handled that, or resumed for a recorded
	// operation.
	ConditionHeld ConditionType = "Held"

	// ConditionHolderAvailable on a trigger is False while no holder is alive for it. Held then only says what was last
	// known. gitmirror writes it.
	ConditionHolderAvailable ConditionType = "HolderAvailable"
)

// Reasons that several kinds use.
const (
	// ReasonSucceeded: the object is in the state that its spec asks for.
	ReasonSucceeded Reason = "Succeeded"

	// ReasonProgressing: work is under way. No user needs to act.
	ReasonProgressing Reason = "Progressing"

	// ReasonKubeProviderNotFound: spec.kubeProviderRef names a KubeProvider that does not exist.
	ReasonKubeProviderNotFound Reason = "KubeProviderNotFound"
)

// Reasons of a KubeProvider.
const (
	// ReasonNoAuditEvents: no audit event has ever arrived. Until then, only admission can name authors.
	ReasonNoAuditEvents Reason = "NoAuditEvents"

	// ReasonNoAdmissionCalls means that the API server has not called the admission webhook yet, or cannot be told to.
	ReasonNoAdmissionCalls Reason = "NoAdmissionCalls"

	// ReasonNoAuthors means that neither an audit event nor an admission call of the cluster has ever arrived.
	ReasonNoAuthors Reason = "NoAuthors"

	// ReasonInvalidKubeConfig means that the Secret has no kubeconfig, or one with a field that is refused.
	ReasonInvalidKubeConfig Reason = "InvalidKubeConfig"

	// ReasonClusterChanged means that the kubeconfig leads to another cluster than at first. Make a new KubeProvider for that one.
	ReasonClusterChanged Reason = "ClusterChanged"

	// ReasonKubeProviderNotReady on a GitTarget or WatchRule means that gitmirror cannot reach the cluster. The KubeProvider says why.
	ReasonKubeProviderNotReady Reason = "KubeProviderNotReady"
)

// Reasons of a GitProvider.
const (
	// ReasonSecretNotFound: spec.secretRef names a Secret that does not exist or lacks the keys.
	ReasonSecretNotFound Reason = "SecretNotFound"

	// ReasonAuthenticationFailed: the server refused the credentials of spec.secretRef, or wants some and there are
	// none.
	//
	// Event of gitmirror: Warning. A GitProvider has lost access to its repository, or the cluster of a KubeProvider rejects the
	// kubeconfig. The Event is on that object, and for a KubeProvider in the namespace default. It can also have another reason of the
	// condition Ready. An outage of the host has no Event.
	ReasonAuthenticationFailed Reason = "AuthenticationFailed"

	// ReasonHostKeyUnknown: the SSH server shows a host key that known_hosts of spec.secretRef does not have.
	ReasonHostKeyUnknown Reason = "HostKeyUnknown"

	// ReasonRepositoryNotFound: the server has no repository at spec.url.
	ReasonRepositoryNotFound Reason = "RepositoryNotFound"

	// ReasonUnreachable: no Git server answered at spec.url.
	ReasonUnreachable Reason = "Unreachable"
)

// Reasons of a GitTarget.
const (
	// ReasonGitProviderNotFound: spec.gitProviderRef names a GitProvider that does not exist.
	ReasonGitProviderNotFound Reason = "GitProviderNotFound"

	// ReasonGitProviderNotReady: the GitProvider is not Ready; its own status says why.
	ReasonGitProviderNotReady Reason = "GitProviderNotReady"

	// ReasonBranchNotAllowed: spec.allowedBranches of the GitProvider does not allow this branch.
	ReasonBranchNotAllowed Reason = "BranchNotAllowed"

	// ReasonPathNotAccepted: gitmirror cannot edit the folder, for example because it is a file.
	ReasonPathNotAccepted Reason = "PathNotAccepted"

	// ReasonNoWatchRule: no WatchRule names this GitTarget, so gitmirror mirrors nothing to it.
	ReasonNoWatchRule Reason = "NoWatchRule"

	// ReasonTargetSuspended: spec.suspend is true, so edits wait.
	ReasonTargetSuspended Reason = "TargetSuspended"

	// ReasonSigningKeyMissing: the GitRepository accepts only signed commits, and the GitProvider has no key to sign them.
	ReasonSigningKeyMissing Reason = "SigningKeyMissing"

	// ReasonFetchFailed: gitmirror cannot fetch the branch.
	//
	// Event of gitmirror: Warning. gitmirror cannot read the commit that is applied, and the named edits stay live. The Event is on
	// the trigger.
	// Event of holdfast gitops: Warning. The branch cannot be fetched.
	ReasonFetchFailed Reason = "FetchFailed"

	// ReasonFieldLeft: a field was removed in Git, and stays live because another field manager owns it.
	//
	// Event of the holder: Warning. The holder could not remove what a reverted edit has added. See docs/guides/holding.md.
	// Event of gitmirror: Warning. A field or an object is still live, although Git no longer has it.
	ReasonFieldLeft Reason = "FieldLeft"

	// ReasonClusterRewound: mirrored objects have gone back to an earlier state, as after a restore of etcd. That is no edit.
	//
	// Event of gitmirror: Warning.
	ReasonClusterRewound Reason = "ClusterRewound"

	// ReasonLineOfBot: a committed edit changes or overrides a line that Flux's image automation or Renovate updates.
	//
	// Event of gitmirror: Warning.
	ReasonLineOfBot Reason = "LineOfBot"

	// ReasonChangeOverwritten: a committed edit has taken back a recent commit, or has replaced a change that was not deployed yet.
	//
	// Event of gitmirror: Warning.
	ReasonChangeOverwritten Reason = "ChangeOverwritten"

	// ReasonEditReplaced: a push has changed or removed what an edit had committed less than three days before.
	//
	// Event of gitmirror: Normal.
	ReasonEditReplaced Reason = "EditReplaced"

	// ReasonChangeHidden: a push has changed a line without effect, because the patch or the Helm value of an earlier edit overrides
	// it.
	//
	// Event of gitmirror: Warning.
	ReasonChangeHidden Reason = "ChangeHidden"

	// ReasonPushFailed: the repository did not accept a commit. gitmirror keeps the edits and pushes them again.
	//
	// Event of gitmirror: Warning.
	ReasonPushFailed Reason = "PushFailed"

	// ReasonPushRecovered: the Git host accepts commits or pull requests again.
	//
	// Event of gitmirror: Normal.
	ReasonPushRecovered Reason = "PushRecovered"

	// ReasonEditDropped: the branch has lost the commit of an edit, and its content too, as by a force push.
	//
	// Event of gitmirror: Warning.
	ReasonEditDropped Reason = "EditDropped"

	// ReasonApplyTriggerNotFound: spec.applyTriggerRef names a trigger that does not exist.
	ReasonApplyTriggerNotFound Reason = "ApplyTriggerNotFound"
)

// Reasons of a CommitRequest.
const (
	// ReasonSaving: the author is known, and the request is about to be taken.
	ReasonSaving Reason = "Saving"

	// ReasonWaitingForWorker: the GitTarget is not mirrored yet, so no branch worker can take the request.
	ReasonWaitingForWorker Reason = "WaitingForWorker"

	// ReasonWaitingForWindow: the request waits for an edit of its author.
	ReasonWaitingForWindow Reason = "WaitingForWindow"

	// ReasonCollectingWindow: further edits of the author become part of the commit.
	ReasonCollectingWindow Reason = "CollectingWindow"

	// ReasonWaitingForPush: the commit is being pushed.
	ReasonWaitingForPush Reason = "WaitingForPush"

	// ReasonCommitted: the branch has the commit.
	//
	// Event of gitmirror: Normal. Edits were committed. The Event has the author, the objects, the fields and a link. If a part of the
	// change was refused, it names that object.
	ReasonCommitted Reason = "Committed"

	// ReasonAlreadyPresent: the branch had the edits already.
	ReasonAlreadyPresent Reason = "AlreadyPresent"

	// ReasonNoWindow: there was no edit to commit.
	ReasonNoWindow Reason = "NoWindow"

	// ReasonWindowMismatch: only another user was editing.
	ReasonWindowMismatch Reason = "WindowMismatch"

	// ReasonAuthorUnresolved: no audit event or admission call names the creator of the request, so no edit is committed.
	ReasonAuthorUnresolved Reason = "AuthorUnresolved"

	// ReasonSaveInProgress: an earlier request of the same user is not over.
	ReasonSaveInProgress Reason = "SaveInProgress"

	// ReasonNotAllowed: the GitTarget does not admit requests of this namespace.
	ReasonNotAllowed Reason = "NotAllowed"

	// ReasonFinalizeFailed: the edits could not be committed.
	ReasonFinalizeFailed Reason = "FinalizeFailed"

	// ReasonUndoPlanned: status.undo says what the undo would change. It was a dry run.
	ReasonUndoPlanned Reason = "UndoPlanned"

	// ReasonWithdrawn: the edit was not in Git, and does not get there. So its undo needs no commit.
	ReasonWithdrawn Reason = "Withdrawn"

	// ReasonUndoRefused: the edit is not taken back. The message says why.
	ReasonUndoRefused Reason = "UndoRefused"
)

// Reasons of a WatchRule.
const (
	// ReasonGitTargetNotFound: spec.gitTargetRef names a GitTarget that does not exist.
	ReasonGitTargetNotFound Reason = "GitTargetNotFound"

	// ReasonResourceNotFound: the cluster has no such resource.
	ReasonResourceNotFound Reason = "ResourceNotFound"

	// ReasonResourceNotWatchable: the resource is not namespaced, or cannot be listed and watched.
	ReasonResourceNotWatchable Reason = "ResourceNotWatchable"

	// ReasonForbidden: gitmirror lacks a permission. The message names it.
	ReasonForbidden Reason = "Forbidden"
)

// Reasons of a trigger's Configured condition.
const (
	// ReasonNotReferenced: no GitTarget names this trigger, so it holds nothing.
	ReasonNotReferenced Reason = "NotReferenced"

	// ReasonNotBound: GitTargets name this trigger, and none of them makes it act. Each is refused, or cannot be
	// checked yet.
	ReasonNotBound Reason = "NotBound"

	// ReasonSourceMismatch: each GitTarget that names this trigger writes something else than its applier applies. It
	// must be the same repository and branch, and the same folder or a folder below it.
	ReasonSourceMismatch Reason = "SourceMismatch"

	// ReasonApplierNotFound: the Kustomization, or the GitRepository it names, does not exist.
	ReasonApplierNotFound Reason = "ApplierNotFound"

	// ReasonSourceNamespaceNotAllowed: a WatchRule names another namespace, and the KubeProvider does not allow that.
	ReasonSourceNamespaceNotAllowed Reason = "SourceNamespaceNotAllowed"

	// ReasonApplierNamespaceNotAllowed: the Kustomization is in another namespace, and the KubeProvider does not allow
	// that.
	ReasonApplierNamespaceNotAllowed Reason = "ApplierNamespaceNotAllowed"

	// ReasonUnsupportedSource: the applier does not follow one branch of a Git repository, or it applies to another cluster.
	ReasonUnsupportedSource Reason = "UnsupportedSource"

	// ReasonNotPermitted: the applier's own controller denies it. Flux runs with --no-cross-namespace-refs and the source is in
	// another namespace, or the project of the Application does not permit its repository, its destination or its namespace.
	ReasonNotPermitted Reason = "NotPermitted"

	// ReasonHeldByAnotherTrigger: another trigger holds the Kustomization, or may hold it first because it is older.
	ReasonHeldByAnotherTrigger Reason = "HeldByAnotherTrigger"

	// ReasonNamespaceNotAuthorized: spec.accessFrom of the KubeProvider does not admit this namespace.
	ReasonNamespaceNotAuthorized Reason = "NamespaceNotAuthorized"

	// ReasonSuspendOwnedElsewhere: another field manager applies spec.suspend. Remove the field there to let this
	// trigger hold.
	//
	// Event of the holder: Warning. Another field manager applies spec.suspend of the Kustomization, usually because its manifest in
	// Git has that field. Remove the field there.
	ReasonSuspendOwnedElsewhere Reason = "SuspendOwnedElsewhere"

	// ReasonAutomatedSyncEnabled: the Application has automated sync, which would undo edits that are not in Git yet. The
	// message says where to turn it off.
	ReasonAutomatedSyncEnabled Reason = "AutomatedSyncEnabled"

	// ReasonSelfManaged: the applier manages Holdfast, Flux or Argo CD itself, and spec.selfManaged of the trigger does
	// not allow that.
	ReasonSelfManaged Reason = "SelfManaged"
)

// Reasons of a trigger's Ready condition, besides those of Configured and Held.
const (
	// ReasonOperationUnresolved: an operation did not end within five minutes. The message says what it waits for.
	ReasonOperationUnresolved Reason = "OperationUnresolved"

	// ReasonSpecNotApplied: the Kustomization's spec has changed, and no operation has applied it since.
	ReasonSpecNotApplied Reason = "SpecNotApplied"
)

// Reasons about the holder.
const (
	// ReasonStandby: another holder acts, because its controller is the leader or selects the Kustomization by its
	// labels.
	ReasonStandby Reason = "Standby"

	// ReasonHolderMissing: no holder is alive for this trigger. The Kustomization stays as it is, suspended or resumed.
	//
	// Event of the injector: Warning. The pod has started without a holder.
	// Event of gitmirror: Warning. The trigger has had no holder for a minute. The Event is on the trigger. See
	// docs/troubleshoot/missing-holder.md.
	ReasonHolderMissing Reason = "HolderMissing"
	// ReasonRestarting: the injector evicts a pod, so that the next one gets a holder and a proxy. If one of them cannot run, the next
	// pod gets neither.
	//
	// Event of the injector: Normal.
	ReasonRestarting Reason = "Restarting"

	// ReasonHolderRunning: a holder is alive for this trigger.
	//
	// Event of gitmirror: Normal. The trigger has a holder again. The Event is on the trigger.
	ReasonHolderRunning Reason = "HolderRunning"
)

// Reasons of a trigger's Held condition.
const (
	// ReasonSuspended: the holder has suspended the Kustomization, and kustomize-controller has handled that.
	ReasonSuspended Reason = "Suspended"

	// ReasonAutomatedSyncOff: automated sync of the Application is off, and no automated sync is on its way.
	ReasonAutomatedSyncOff Reason = "AutomatedSyncOff"

	// ReasonTriggerSuspended: as Suspended. No operation starts, because spec.suspend of the trigger is true.
	ReasonTriggerSuspended Reason = "TriggerSuspended"

	// ReasonSourceSuspended: as Suspended. No new commit arrives, and drift is not corrected, because the GitRepository is suspended too.
	ReasonSourceSuspended Reason = "SourceSuspended"

	// ReasonApplying: the Kustomization is resumed for the recorded operation, and the holder follows it.
	ReasonApplying Reason = "Applying"

	// ReasonSuspending: the holder has suspended the Kustomization, and kustomize-controller has not handled that yet.
	ReasonSuspending Reason = "Suspending"

	// ReasonReleasing: the holder is handing the Kustomization back.
	ReasonReleasing Reason = "Releasing"

	// ReasonNotConfigured: the Kustomization is not held, because Configured is not True. The message says whether it
	// is suspended.
	ReasonNotConfigured Reason = "NotConfigured"
)

// Reasons of Events and of operations that ended Failed.
const (
	// ReasonResumedElsewhere: a user or a program has resumed a held app, as with flux resume. The Event is Normal if that ends a
	// pause, or if Flux has worked alone under a local hold.
	//
	// Event of the holder: Warning or Normal.
	ReasonResumedElsewhere Reason = "ResumedElsewhere"

	// ReasonReleased: the app was handed back. The Event is a Warning if edits were not in Git, the GitRepository is suspended, or the
	// trigger is gone.
	//
	// Event of the holder: Normal or Warning.
	ReasonReleased Reason = "Released"

	// ReasonReleaseFailed: the app could not be handed back within ten minutes, and was left as it is.
	//
	// Event of the holder: Warning.
	ReasonReleaseFailed Reason = "ReleaseFailed"

	// ReasonOperationUnfollowed: no holder ran for a minute during an apply, so Flux may have applied later commits too.
	//
	// Event of the holder: Warning.
	ReasonOperationUnfollowed Reason = "OperationUnfollowed"

	// ReasonApplyUnresolved: an apply has not ended after five minutes.
	//
	// Event of the holder: Warning.
	ReasonApplyUnresolved Reason = "ApplyUnresolved"

	// ReasonApplyRequestFailed: an apply could not start.
	//
	// Event of the holder: Warning.
	ReasonApplyRequestFailed Reason = "ApplyRequestFailed"

	// ReasonApplierDeleted: a held Kustomization is being deleted. The message says what happens to its objects.
	//
	// Event of the holder: Warning.
	ReasonApplierDeleted Reason = "ApplierDeleted"

	// ReasonApplied: a commit was applied.
	//
	// Event of the holder: Normal. A commit was applied. Flux's drift correction has no Event if it only repeats the last apply.
	// Event of holdfast gitops: Normal.
	ReasonApplied Reason = "Applied"

	// ReasonApplyFailed: an apply has failed.
	//
	// Event of the holder: Warning. An apply has failed. If it fails again and again, only the first failure has an Event.
	// Event of holdfast gitops: Warning. The run has failed, so the commit may be applied only in part.
	ReasonApplyFailed Reason = "ApplyFailed"

	// ReasonTakenBack: gitmirror took the request back before the run started, because of a new edit.
	ReasonTakenBack Reason = "TakenBack"

	// ReasonNothingRan: the Kustomization was suspended again, and kustomize-controller had applied nothing.
	ReasonNothingRan Reason = "NothingRan"

	// ReasonNotReady: kustomize-controller reports no success, in the Ready condition or in status.history. The message
	// repeats what it says.
	ReasonNotReady Reason = "NotReady"

	// ReasonRevisionMismatch: kustomize-controller applied another commit than the operation's.
	ReasonRevisionMismatch Reason = "RevisionMismatch"

	// ReasonSyncFailed: Argo CD reports that the sync failed. The message repeats what it says.
	ReasonSyncFailed Reason = "SyncFailed"

	// ReasonPartialSync: Argo CD reports success, and has synced only some objects of the Application.
	ReasonPartialSync Reason = "PartialSync"

	// ReasonApplyBlocked: the gate blocks a commit. Nothing was applied. See docs/guides/gate.md.
	//
	// Event of the holder: Warning.
	// Event of holdfast gitops: Warning.
	ReasonApplyBlocked Reason = "ApplyBlocked"

	// ReasonApplyWouldBeBlocked: a commit is applied only because safety.mode of the GitOpsSource is Report.
	//
	// Event of the holder: Warning.
	// Event of holdfast gitops: Warning.
	ReasonApplyWouldBeBlocked Reason = "ApplyWouldBeBlocked"

	// ReasonGateLoosened means that the GitOpsSource of a trigger allows more than before, or is deleted.
	//
	// Event of the holder: Warning.
	ReasonGateLoosened Reason = "GateLoosened"

	// ReasonUnhealthy means that holdfast gitops has applied a commit, and an object has not become healthy. So nothing was pruned.
	//
	// Event of holdfast gitops: Warning.
	ReasonUnhealthy Reason = "Unhealthy"

	// ReasonNotAutomated means that changes wait for a person, because sync.automated of the GitOpsSource is false.
	//
	// Event of holdfast gitops: Normal.
	ReasonNotAutomated Reason = "NotAutomated"

	// ReasonInterrupted means that a signal or a suspend has stopped a run of holdfast gitops before it had applied its whole plan.
	//
	// Event of holdfast gitops: Warning.
	ReasonInterrupted Reason = "Interrupted"

	// ReasonUnknownKind means that a pattern of a GitOpsSource's protectedResources fits no kind of the cluster.
	ReasonUnknownKind Reason = "UnknownKind"

	// ReasonNotEnforced: no holder confirms that the operations of the trigger pass this GitOpsSource.
	ReasonNotEnforced Reason = "NotEnforced"

	// ReasonWouldPruneAll: the commit has no manifests for an Application that prunes and lacks allowEmpty. Nothing was synced.
	ReasonWouldPruneAll Reason = "WouldPruneAll"

	// ReasonBlockedByWindow: a sync window of the Application's project blocks syncs now. It is also the reason of Held
	// while a commit waits for the end of that window.
	//
	// Event of the holder: Normal. A commit waits for a sync window of the Application's project.
	ReasonBlockedByWindow Reason = "BlockedByWindow"

	// ReasonSyncedElsewhere: the named user has synced a held Application without asking the holder, or Argo CD did while a local hold
	// was not in force.
	//
	// Event of the holder: Normal.
	ReasonSyncedElsewhere Reason = "SyncedElsewhere"

	// ReasonEditOvertaken: the apply of an older commit has undone an edit, or may have. The next apply brings the edit back. The
	// Event is usually on the trigger. If the message says that Git does not get the edit, a push has won over it for good.
	//
	// Event of gitmirror: Warning.
	ReasonEditOvertaken Reason = "EditOvertaken"

	// ReasonEditOverridden: Git has an edit, and the Kustomization sets another value, for example by spec.images.
	//
	// Event of gitmirror: Warning.
	ReasonEditOverridden Reason = "EditOverridden"

	// ReasonEditsNotPushed: a commit had to be applied although some edits are not in Git. Or a GitTarget was deleted with such edits,
	// after its app had moved. The message names their objects.
	//
	// Event of gitmirror: Warning.
	ReasonEditsNotPushed Reason = "EditsNotPushed"

	// ReasonNotAnEditor: a write is not committed, because spec.editors of the GitTarget leaves its account out. See
	// docs/guides/authors.md.
	//
	// Event of gitmirror: Warning.
	ReasonNotAnEditor Reason = "NotAnEditor"

	// ReasonFieldRewritten: a service account whose writes are committed has set one field five times in ten minutes. It may be an
	// operator.
	//
	// Event of gitmirror: Warning.
	ReasonFieldRewritten Reason = "FieldRewritten"

	// ReasonJournalFailed: gitmirror cannot read or store its unpushed edits, on disk or in its Secret. It goes on committing edits.
	//
	// Event of gitmirror: Warning.
	ReasonJournalFailed Reason = "JournalFailed"

	// ReasonEditRefused: an edit cannot be written to Git. The message names the object and the cause. Where Secrets are mirrored, the
	// Event also names a Secret that a person has written and the app has not applied. See docs/troubleshoot/missing-edits.md.
	//
	// Event of gitmirror: Warning.
	ReasonEditRefused Reason = "EditRefused"

	// ReasonEditTemporary: a user has made a temporary edit, which is not committed. The message says how to keep it. See
	// docs/guides/daily-work.md.
	//
	// Event of gitmirror: Normal.
	ReasonEditTemporary Reason = "EditTemporary"
)
