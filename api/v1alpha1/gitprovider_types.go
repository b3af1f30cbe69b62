package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Reasons of a GitProvider whose server gitmirror does not contact.
const (
	// ReasonAmbiguousURL: spec.url could name two repositories.
	ReasonAmbiguousURL Reason = "AmbiguousURL"

	// ReasonHostNotAllowed: spec.url or the Secret names a host that the administrator's list of hosts lacks.
	ReasonHostNotAllowed Reason = "HostNotAllowed"
)

// GitProviderSpec says where a repository is and how to write to it.
type GitProviderSpec struct {
	// URL of the repository, https, http or ssh, without a password in it.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule="self.matches('^(https?://|ssh://([^/:@ ]+@)?)[^/@ ]+/[^ ?#]*$|^[A-Za-z0-9_.-]+@[A-Za-z0-9_.-]+:[^ ?#@]+$')",message="url must be https://host/path, ssh://user@host/path or user@host:path without password, query or fragment; put credentials into secretRef"
	// +kubebuilder:validation:XValidation:rule="!self.matches('(?i)%3f|%23|^https?://[^/]*/.*%25|(/|:|%2f)([.]|%2e){2}(/|%2f|$)') || oldSelf.hasValue() && oldSelf.value() == self",optionalOldSelf=true,message="the path of url must not have .., %3F or %23, and over HTTP no %25"
	URL string `json:"url"`

	// SecretRef names a Secret in this namespace with the credentials: keys username and password, or bearerToken. Over SSH:
	// identity and known_hosts, and password if identity is encrypted. The keys of a GitHub App work as in Flux and
	// Argo CD. Without it, gitmirror uses the repository anonymously.
	// +optional
	SecretRef *LocalReference `json:"secretRef,omitempty"`

	// ReadOnly says that the credentials are only for reading. gitmirror then does not ask the server whether it may push,
	// and only GitTargets in the mode Watch can use this GitProvider.
	// +optional
	ReadOnly bool `json:"readOnly,omitempty"`

	// NoticeSecretRef names a Secret in this namespace whose key token is the secret of the host's push webhook. Without it,
	// gitmirror takes no such webhook for this repository.
	// +optional
	NoticeSecretRef *LocalReference `json:"noticeSecretRef,omitempty"`

	// API says how gitmirror opens pull requests, for GitTargets with spec.pullRequest. Most hosts need no setting. The token
	// is that of secretRef; over SSH, add the key bearerToken there.
	// +optional
	API HostAPI `json:"api,omitzero"`

	// AllowedBranches are the branches that GitTargets may write: names, or globs such as release/*. A * does not match
	// a slash. Default: main.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:default={"main"}
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	AllowedBranches []string `json:"allowedBranches,omitempty"`

	// Commit says how commits to this repository are made.
	// +kubebuilder:default={}
	// +optional
	Commit GitProviderCommit `json:"commit,omitzero"`
}

// GitProviderCommit says how commits are made.
type GitProviderCommit struct {
	// Committer of every commit. The author of a commit is the user who made the edit.
	// +kubebuilder:default={name: "Holdfast", email: "holdfast@holdfast.invalid"}
	// +optional
	Committer Signature `json:"committer,omitzero"`

	// Authors gives users another name and address in Git, for hosts that refuse addresses they do not know. The first
	// entry that matches a user counts. The commit names the user as the API server knows them too.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=atomic
	// +optional
	Authors []CommitAuthor `json:"authors,omitempty"`

	// SigningKey signs every commit. Without it, commits are not signed.
	// +optional
	SigningKey *SigningKey `json:"signingKey,omitempty"`
}

// SigningKey is an SSH key that signs commits.
type SigningKey struct {
	// SecretRef names a Secret in this namespace with the private key in identity, and its passphrase in password if it is
	// encrypted.
	SecretRef LocalReference `json:"secretRef"`
}

// CommitAuthor gives users a name and an address in Git. In both, {user} is the username, or what the * of user stands for.
type CommitAuthor struct {
	// User as the API server knows them, such as alice. One * stands for any text, such as in oidc:*. Without a user, the
	// entry is for edits whose user is not known.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[^*]*[*]?[^*]*$`
	// +optional
	User string `json:"user,omitempty"`

	// Name as Git shows it. Default: the username.
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[^<>\n\r\x00]*$`
	// +optional
	Name string `json:"name,omitempty"`

	// Email as Git shows it, such as {user}@example.org.
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=254
	// +kubebuilder:validation:Pattern=`^([^<>{}\s\x00]|[{]user[}])+@([^<>{}\s\x00]|[{]user[}])+$`
	Email string `json:"email"`
}

// Signature is a name and an e-mail address as Git writes them.
type Signature struct {
	// Name as Git shows it.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[^<>\n\r\x00]+$`
	Name string `json:"name"`

	// Email as Git shows it.
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=254
	// +kubebuilder:validation:Pattern=`^[^<>\s\x00]+@[^<>\s\x00]+$`
	Email string `json:"email"`
}

// GitProviderStatus is what gitmirror found when it connected to the server, and which commits the apps may skip.
type GitProviderStatus struct {
	// ObservedGeneration is the generation of the spec that the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Announced are the problems that gitmirror has announced, and that are not over. After a restart, it sends the chat
	// their end, and not their beginning again.
	// +optional
	// +listType=atomic
	Announced []AnnouncedProblem `json:"announced,omitempty"`

	// AcceptedURL is the spec.url whose server has accepted the credentials for reading and for pushing. Until then, no
	// trigger holds a Kustomization for a GitTarget of this GitProvider. It stays when the credentials expire later.
	// +optional
	AcceptedURL string `json:"acceptedURL,omitempty"`

	// DefaultBranch is the branch that HEAD names in the repository at acceptedURL. gitmirror checks it once a minute. An
	// Application whose targetRevision is HEAD or empty follows this branch.
	// +optional
	DefaultBranch string `json:"defaultBranch,omitempty"`

	// Failure is why the last connection to the server has failed. The message of the condition Ready adds the remedy.
	// +optional
	Failure string `json:"failure,omitempty"`

	// Skips are the newest commits that have left apps of this repository untouched. The triggers of those apps get no request for
	// them, so their status.request names an older commit. A trigger that is missing here gets a request.
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	// +optional
	Skips []Skip `json:"skips,omitempty"`

	// Conditions: Ready, Reconciling, Stalled.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// GitProvider is a Git repository, with the credentials to write to it.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=holdfast
// +kubebuilder:printcolumn:name="URL",type=string,JSONPath=`.spec.url`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type GitProvider struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   GitProviderSpec   `json:"spec"`
	Status GitProviderStatus `json:"status,omitempty"`
}

// GitProviderList is a list of GitProviders.
//
// +kubebuilder:object:root=true
type GitProviderList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []GitProvider `json:"items"`
}
