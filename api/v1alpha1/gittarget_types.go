package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// GitTargetSpec names one folder on one branch, and the cluster to mirror there.
//
// +kubebuilder:validation:XValidation:rule="self.gitProviderRef == oldSelf.gitProviderRef && self.branch == oldSelf.branch && self.path == oldSelf.path",message="gitProviderRef, branch and path are immutable; make a new GitTarget"
// +kubebuilder:validation:XValidation:rule="self.kubeProviderRef == oldSelf.kubeProviderRef",message="kubeProviderRef is immutable; make a new GitTarget"
// +kubebuilder:validation:XValidation:rule="has(self.applierRef) == (has(self.mode) && self.mode == 'Watch')",message="the mode Watch needs applierRef, and no other mode may have it"
// +kubebuilder:validation:XValidation:rule="!has(self.applierRef) || !has(self.applyTriggerRef) && !has(self.pullRequest)",message="the mode Watch holds and pushes nothing; remove applyTriggerRef and pullRequest"
// +kubebuilder:validation:XValidation:rule="!has(self.refusedEditsStay) || duration(self.refusedEditsStay) == duration('0s') || !has(self.onRefusal) || self.onRefusal != 'Reapply'",message="onRefusal: Reapply undoes a refused edit at once, and refusedEditsStay keeps it; remove one of them"
type GitTargetSpec struct {
	// GitProviderRef names the GitProvider in this namespace whose repository gitmirror writes. Immutable.
	GitProviderRef LocalReference `json:"gitProviderRef"`

	// KubeProviderRef names the cluster to mirror. Default: default. Immutable.
	// +kubebuilder:default={name: "default"}
	// +optional
	KubeProviderRef KubeProviderReference `json:"kubeProviderRef,omitzero"`

	// Branch to write. The GitProvider's allowedBranches must allow it. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9_][A-Za-z0-9._/-]*$') && !self.contains('..') && !self.contains('//') && !self.contains('/.') && !self.contains('.lock/') && !self.endsWith('/') && !self.endsWith('.') && !self.endsWith('.lock')",message="branch must be a plain branch name, such as main or release/1.2"
	Branch string `json:"branch"`

	// ParentBranch is the branch from which gitmirror creates spec.branch, if that does not exist. With an applyTriggerRef,
	// gitmirror does this only before its first commit.
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9_][A-Za-z0-9._/-]*$') && !self.contains('..') && !self.contains('//') && !self.contains('/.') && !self.contains('.lock/') && !self.endsWith('/') && !self.endsWith('.') && !self.endsWith('.lock')",message="parentBranch must be a plain branch name, such as main or release/1.2"
	// +optional
	ParentBranch string `json:"parentBranch,omitempty"`

	// Path of the folder from the root of the repository, such as apps/web. "." is the root itself, and the default.
	// With an applyTriggerRef it must be the folder that the trigger's Kustomization applies, or a folder below it.
	// Immutable.
	// +kubebuilder:default="."
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self == '.' || (self.matches('^[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+)*$') && self.split('/').all(s, s != '.' && s != '..' && s.lowerAscii() != '.git'))",message="path must be a folder of the repository, written as apps/web: without ./ in front, without / at either end, and without .. or .git"
	// +optional
	Path string `json:"path,omitempty"`

	// NewFilePath is the path in this folder for the file of a new object, such as {namespace}/{kind}-{name}.yaml. It may
	// also have {group} and {resource}. Default: beside the files of similar objects, and named as they are.
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:XValidation:rule="self.contains('{name}') && self.matches('^[A-Za-z0-9_{}.-]+(/[A-Za-z0-9_{}.-]+)*[.]ya?ml$') && self.split('/').all(s, !s.startsWith('.'))",message="newFilePath must be a path such as {kind}/{name}.yaml, with {name} in it, and without a point at the start of a name"
	// +optional
	NewFilePath string `json:"newFilePath,omitempty"`

	// Commit says when gitmirror commits the edits of an author, and with which message.
	// +kubebuilder:default={}
	// +optional
	Commit GitTargetCommit `json:"commit,omitzero"`

	// ApplyTriggerRef names the trigger in this namespace that holds the Kustomization or Application of this folder. Without
	// it, gitmirror only writes to Git and never asks for an apply.
	// +optional
	ApplyTriggerRef *ApplyTriggerReference `json:"applyTriggerRef,omitempty"`

	// Mode is Mirror (default) or Watch. With Watch, gitmirror pushes nothing and no app is held. status.watched and Events
	// say where each edit would be written, or why it would be refused.
	// +optional
	Mode GitTargetMode `json:"mode,omitempty"`

	// ApplierRef names the Kustomization or Application of this folder, in the mode Watch. It must be in the mirrored
	// cluster. Another namespace needs allowCrossNamespace.appliers of the KubeProvider.
	// +optional
	ApplierRef *WatchedApplier `json:"applierRef,omitempty"`

	// Editors says whose writes are edits. Default: those of people, and of a service account whose name ends in argocd-server.
	// +optional
	Editors *Editors `json:"editors,omitempty"`

	// Helm says what becomes of edits of the objects that a HelmRelease of Flux has installed.
	// +optional
	Helm GitTargetHelm `json:"helm,omitzero"`

	// Secrets makes gitmirror write changed values of Secrets to their SOPS files. That covers only the Secrets that the Kustomization
	// or Application of this folder applies. Without it, no Secret is mirrored.
	// +optional
	Secrets *GitTargetSecrets `json:"secrets,omitempty"`

	// PullRequest makes gitmirror propose edits in a pull request against Branch, instead of pushing to it. An edit stays
	// live until its request is merged or closed. An empty value, {}, turns this on.
	// +optional
	PullRequest *GitTargetPullRequest `json:"pullRequest,omitempty"`

	// Suspend stops writing to Git. Edits wait until it is false again, and the trigger applies nothing new meanwhile.
	// +optional
	Suspend bool `json:"suspend,omitempty"`

	// Deletions says what happens to the document of an object that a user deletes. Mirror (default) removes it. Keep
	// leaves it in Git, and the next apply creates the object again.
	// +kubebuilder:default=Mirror
	// +optional
	Deletions DeletionPolicy `json:"deletions,omitempty"`

	// TemporaryEdits leaves the usual stops out of Git, such as a scale to 0, a suspension or a pause, and also the
	// deletion of an object that Git has. Flux or Argo CD then treats them as it does without Holdfast. holdfast save --keep
	// commits one. Default: true. A GitTarget without a trigger has no temporary edits.
	// +optional
	TemporaryEdits *bool `json:"temporaryEdits,omitempty"`

	// AllowedCommitRequests says whose CommitRequests may commit to this GitTarget. Default: those of its own namespace.
	// +optional
	AllowedCommitRequests *AccessFrom `json:"allowedCommitRequests,omitempty"`

	// OnRefusal says what happens to a live edit that cannot be written to Git. Report (default) leaves it live until
	// the next apply. Reapply asks the trigger for an apply at once, which undoes the edit.
	// +kubebuilder:default=Report
	// +optional
	OnRefusal RefusalPolicy `json:"onRefusal,omitempty"`

	// RefusedEditsStay is how long an edit stays live if Git has no place for it, or if it is held back. Applies then keep its fields,
	// until that time is over or Git has another value for one of them. Meanwhile gitmirror writes no line of an image bot. With 0s, the
	// next apply undoes a refused edit. Default: 72h, or 0s with onRefusal: Reapply. Maximum: 720h. Nothing stays without a trigger.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('720h')",message="refusedEditsStay must be between 0s and 720h"
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Type=string
	// +optional
	RefusedEditsStay *metav1.Duration `json:"refusedEditsStay,omitempty"`

	// LiveOnly selects edits that never get a commit, not even by holdfast save --force. They stay live for refusedEditsStay.
	// +kubebuilder:validation:MaxItems=100
	// +listType=atomic
	// +optional
	LiveOnly []LiveOnlyRule `json:"liveOnly,omitempty"`

	// ExistingChanges says what happens to the fields that users changed live before the app was held. Commit writes them to
	// Git, and Discard resets them to what Git says. With Leave (default), they stay until the next apply.
	// +optional
	ExistingChanges ExistingChanges `json:"existingChanges,omitempty"`
}

// Editors says whose writes are edits.
type Editors struct {
	// ServiceAccounts are patterns of the form namespace/name, such as argocd/argocd-server or ci/*. Writes of other service
	// accounts are not committed. An empty list admits none.
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=317
	// +kubebuilder:validation:items:XValidation:rule="self.matches('^[a-z0-9*-]+/[a-z0-9*.-]+$')",message="a service account is written as namespace/name, such as argocd/argocd-server or ci/*"
	// +listType=atomic
	// +optional
	ServiceAccounts []string `json:"serviceAccounts,omitempty"`

	// ExcludedUsers are usernames whose writes are not committed, with * for any text, such as backup-robot or oidc:bot-*.
	// They do not apply to service accounts. All other users make edits, except those of the control plane.
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	// +optional
	ExcludedUsers []string `json:"excludedUsers,omitempty"`
}

// LeftOutAccount is a service account or a user whose writes are no edits.
type LeftOutAccount struct {
	// ServiceAccount as namespace/name. It is empty for a user.
	ServiceAccount string `json:"serviceAccount"`

	// User is the username, if spec.editors.excludedUsers leaves it out.
	// +optional
	User string `json:"user,omitempty"`

	// FieldManagers that it has written with. gitmirror knows its writes by them if no audit event names the account, as
	// after a restart.
	// +listType=atomic
	// +optional
	FieldManagers []string `json:"fieldManagers,omitempty"`
}

// DeletionPolicy says what happens to the document of an object that a user deletes.
// +kubebuilder:validation:Enum=Mirror;Keep
type DeletionPolicy string

const (
	// DeletionMirror: the document is removed from Git.
	DeletionMirror DeletionPolicy = "Mirror"

	// DeletionKeep: the document stays, and the next apply creates the object again.
	DeletionKeep DeletionPolicy = "Keep"
)

// RefusalPolicy says what happens to a live edit that cannot be written to Git.
// +kubebuilder:validation:Enum=Report;Reapply
type RefusalPolicy string

const (
	// RefusalReport: the status and an Event name the edit.
	RefusalReport RefusalPolicy = "Report"

	// RefusalReapply: the status and an Event name the edit, and an apply undoes it.
	RefusalReapply RefusalPolicy = "Reapply"
)

// GitTargetCommit says when gitmirror commits the edits of an author, and with which message.
type GitTargetCommit struct {
	// IdleTimeout is how long the author must make no further edit before gitmirror commits. Default: 5s. With 0s, each
	// edit is committed at once.
	// +kubebuilder:default="5s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="idleTimeout must be between 0s and 1h"
	// +optional
	IdleTimeout *metav1.Duration `json:"idleTimeout,omitempty"`

	// MaxDuration is how long after the first edit gitmirror commits at the latest. Default: 30s.
	// +kubebuilder:default="30s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="maxDuration must be between 0s and 1h"
	// +optional
	MaxDuration *metav1.Duration `json:"maxDuration,omitempty"`

	// Message says what the commits say.
	// +optional
	Message CommitMessage `json:"message,omitzero"`
}

// CommitMessage says what commits say. Holdfast adds lines at the end that name the user and the write.
type CommitMessage struct {
	// RequestTemplate is the message of a commit that holdfast save or another CommitRequest asks for. It must contain
	// {message}, which is the user's text. It may also have the placeholders of liveTemplate.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.contains('{message}') && self.matches('^([^{}]|[{](message|subject|objects|author|email)[}])*$')",message="requestTemplate must have {message} in it, and may have {subject}, {objects}, {author} and {email}"
	// +optional
	RequestTemplate string `json:"requestTemplate,omitempty"`

	// LiveTemplate is the message for live edits. {subject} is a line such as "update Deployment team-a/web", {objects} has
	// such a line for each object if there are several, and {author} and {email} are those of the commit. Default: the subject, and the objects
	// if there are several.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^\S`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([^{}]|[{](subject|objects|author|email)[}])*$')",message="liveTemplate may have {subject}, {objects}, {author} and {email} in it, and no other braces"
	// +optional
	LiveTemplate string `json:"liveTemplate,omitempty"`
}

// ApplyTriggerReference names a trigger.
type ApplyTriggerReference struct {
	// Kind of the trigger.
	// +kubebuilder:validation:Enum=FluxTrigger;ArgoCDTrigger
	Kind string `json:"kind"`

	// Name of the trigger.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// GitTargetStatus is what gitmirror reports about this GitTarget.
type GitTargetStatus struct {
	// ObservedGeneration is the generation of the spec that the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Announced are the problems that gitmirror has announced, and that are not over. After a restart, it sends the chat
	// their end, and not their beginning again.
	// +optional
	// +listType=atomic
	Announced []AnnouncedProblem `json:"announced,omitempty"`

	// Commit is the newest commit that gitmirror pushed for this GitTarget, as a full hash.
	// +optional
	Commit string `json:"commit,omitempty"`

	// Protection says whether new edits are committed, and whether refused ones can stay. Absent in the mode Watch.
	// +optional
	Protection *Protection `json:"protection,omitempty"`

	// RefusedCount is how many live objects have an edit that is not in Git because it cannot be written there.
	// +optional
	RefusedCount int32 `json:"refusedCount,omitempty"`

	// Refused are the newest 1000 of these objects, newest first. In a long list, the older entries lack their reasons.
	// +listType=atomic
	// +optional
	Refused []RefusedEdit `json:"refused,omitempty"`

	// TemporaryCount is how many temporary edits are live.
	// +optional
	TemporaryCount int32 `json:"temporaryCount,omitempty"`

	// Temporary lists up to 100 temporary edits: first those that are live, and then those that an apply has ended in the last
	// 15 minutes.
	// +listType=atomic
	// +optional
	Temporary []TemporaryEdit `json:"temporary,omitempty"`

	// Uneditable lists the releases, objects and parts of the folder whose edits would not reach Git. Absent if none is known.
	// +optional
	Uneditable Uneditable `json:"uneditable,omitzero"`

	EditTrail `json:",inline"`

	// PullRequest is the oldest open request with edits that are in review. Absent if there is none.
	// +optional
	PullRequest *PullRequest `json:"pullRequest,omitempty"`

	// OtherPullRequests are the other open requests, oldest first. Each lists its first 50 objects.
	// +listType=atomic
	// +optional
	OtherPullRequests []PullRequest `json:"otherPullRequests,omitempty"`

	// LastReviewNumber is the highest number that a review branch has had.
	// +optional
	LastReviewNumber int32 `json:"lastReviewNumber,omitempty"`

	// LastPullRequest is the newest request that has ended.
	// +optional
	LastPullRequest *PullRequest `json:"lastPullRequest,omitempty"`

	// Withheld are the live objects that get no file, because they had a value that may come from a Secret or an encrypted file.
	// +listType=atomic
	// +optional
	Withheld []string `json:"withheld,omitempty"`

	// LeftOut are the first 100 service accounts and users that have written mirrored objects and are no editors.
	// +listType=atomic
	// +optional
	LeftOut []LeftOutAccount `json:"leftOut,omitempty"`

	// Conditions: Ready, Reconciling, Stalled, Validated, StreamsRunning, Pushed, EditsAccepted, ApplyTriggerReady, EditsApplied,
	// SecretsMirrored.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Protection says what a GitTarget cannot do for edits at present. Its fields are empty if nothing is in the way.
type Protection struct {
	// NoCommits is why edits get no commit, such as PushFailed or NoAuthors. Empty if they are committed.
	// +optional
	NoCommits Reason `json:"noCommits"` // it has no omitempty, because server-side apply turns an object into null when it loses its last field

	// NoStays says why no refused edit stays live. Empty if an edit can stay.
	// +optional
	NoStays string `json:"noStays"`

	// Overrides are the fields of the Kustomization or Application, such as spec.images, that a user has changed in the cluster.
	// Git does not get such a change, and it can hide pushes.
	// +listType=atomic
	// +optional
	Overrides []string `json:"overrides,omitempty"`
}

// RefusedEdit is a live object with an edit that could not be written to Git.
type RefusedEdit struct {
	// Object with the edit, such as apps/Deployment team-a/web.
	Object string `json:"object"`

	// Reason says why the edit is not in Git, and what to do.
	Reason string `json:"reason"`

	// Code is the cause, for programs. holdfast why explains it.
	// +optional
	Code RefusalCode `json:"code,omitempty"`

	// File is where to look, as a path from the root of the repository. Absent if no file is at fault.
	// +optional
	File string `json:"file,omitempty"`

	// At is when the edit was refused, UTC.
	At metav1.Time `json:"at"`

	// Author is the username of the editor. Absent if it is not known.
	// +optional
	Author string `json:"author,omitempty"`

	// StaysUntil is when applies stop keeping the edit, UTC. Absent if they do not keep it. If the object has several edits that stay,
	// it is the first end, and status.undeployed has each of them.
	// +optional
	StaysUntil *metav1.Time `json:"staysUntil,omitempty"`

	// HeldBack are the fields that holdfast save --force can commit, at most 50. Absent if Git has no place for the edit.
	// +listType=atomic
	// +optional
	HeldBack []HeldBackField `json:"heldBack,omitempty"`

	// Dismissed is true if the author has said with holdfast save --dismiss that Git does not need the edit.
	// +optional
	Dismissed bool `json:"dismissed,omitempty"`

	// Checksum tells a gitmirror that starts whether the object has changed since. It is made of versions, not of values.
	// +optional
	Checksum string `json:"checksum,omitempty"`
}

// GitTarget mirrors objects of its own namespace into one folder on one branch.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=holdfast
// +kubebuilder:printcolumn:name="Branch",type=string,JSONPath=`.spec.branch`
// +kubebuilder:printcolumn:name="Path",type=string,JSONPath=`.spec.path`
// +kubebuilder:printcolumn:name="Pushed",type=string,JSONPath=`.status.commit`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Trigger-Kind",type=string,priority=1,JSONPath=`.spec.applyTriggerRef.kind`
// +kubebuilder:printcolumn:name="Trigger",type=string,priority=1,JSONPath=`.spec.applyTriggerRef.name`
// +kubebuilder:printcolumn:name="Waiting",type=integer,priority=1,JSONPath=`.status.waitingCount`
// +kubebuilder:printcolumn:name="Refused",type=integer,priority=1,JSONPath=`.status.refusedCount`
// +kubebuilder:printcolumn:name="Temporary",type=integer,priority=1,JSONPath=`.status.temporaryCount`
// +kubebuilder:printcolumn:name="Uneditable",type=integer,priority=1,JSONPath=`.status.uneditable.count`
// +kubebuilder:printcolumn:name="Unchecked",type=integer,priority=1,JSONPath=`.status.uneditable.unchecked`
// +kubebuilder:printcolumn:name="Non-Editor",type=string,priority=1,JSONPath=`.status.missed[?(@.cause=="NotAnEditor")].author`
// +kubebuilder:printcolumn:name="Debugging",type=string,priority=1,JSONPath=`.status.debugging[0].user`
// +kubebuilder:printcolumn:name="Mode",type=string,priority=1,JSONPath=`.spec.mode`
// +kubebuilder:printcolumn:name="Cluster",type=string,priority=1,JSONPath=`.spec.kubeProviderRef.name`
// +kubebuilder:printcolumn:name="No-Commits",type=string,priority=1,JSONPath=`.status.protection.noCommits`
// +kubebuilder:printcolumn:name="No-Stays",type=string,priority=1,JSONPath=`.status.protection.noStays`
// +kubebuilder:printcolumn:name="Overrides",type=string,priority=1,JSONPath=`.status.protection.overrides`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type GitTarget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   GitTargetSpec   `json:"spec"`
	Status GitTargetStatus `json:"status,omitempty"`
}

// GitTargetList is a list of GitTargets.
//
// +kubebuilder:object:root=true
type GitTargetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []GitTarget `json:"items"`
}
