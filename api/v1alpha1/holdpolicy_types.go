package v1alpha1

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// PolicyLabel names the HoldPolicy that keeps an object. A policy changes no object without this label.
	PolicyLabel = "holdfast.dev/policy"

	// PlannedAnnotation on a GitTarget or a WatchRule lists what its HoldPolicy has set there. The policy removes only that.
	PlannedAnnotation = "holdfast.dev/planned"

	// UncoveredAnnotation on a GitTarget names the kinds of its app that its HoldPolicy does not mirror. The app's editors may read
	// the GitTarget, unlike the policy.
	UncoveredAnnotation = "holdfast.dev/uncovered"

	// WithdrawnAnnotation on a GitTarget says why its HoldPolicy no longer allows it. Such a GitTarget mirrors nothing, and delays no push.
	WithdrawnAnnotation = "holdfast.dev/withdrawn"
)

// ConditionAppliersCovered on a HoldPolicy is False while an applier waits for a change of the policy or of the install.
const ConditionAppliersCovered ConditionType = "AppliersCovered"

// Reasons why a HoldPolicy leaves an applier out, or leaves its objects as they are.
const (
	// ReasonCannotBeHeld means that the applier itself prevents a hold, for example because it follows a tag.
	ReasonCannotBeHeld Reason = "CannotBeHeld"

	// ReasonNothingToMirror means that the applier has only kinds that the policy does not mirror, such as CRDs. It needs no hold.
	ReasonNothingToMirror Reason = "NothingToMirror"

	// ReasonNotOwned means that the applier has a trigger or a GitTarget that the policy did not create and was not given.
	ReasonNotOwned Reason = "NotOwned"

	// ReasonPolicyConflict means that another HoldPolicy selects the applier too.
	ReasonPolicyConflict Reason = "PolicyConflict"

	// ReasonUnknownRepository means that spec.repositories lacks the repository of the applier.
	ReasonUnknownRepository Reason = "UnknownRepository"

	// ReasonProjectNotAllowed means that the AppProject of an Application may not use its folder or one of its namespaces.
	ReasonProjectNotAllowed Reason = "ProjectNotAllowed"

	// ReasonFolderNotAllowed means that the policy does not list the folder of a Kustomization for its namespace.
	ReasonFolderNotAllowed Reason = "FolderNotAllowed"

	// ReasonNamespaceNotListed means that the applier is in a namespace whose appliers the policy does not take.
	ReasonNamespaceNotListed Reason = "NamespaceNotListed"

	// ReasonSharedFolder means that another applier would apply the edits too. spec.accept.sharedFolder allows that.
	ReasonSharedFolder Reason = "SharedFolder"

	// ReasonHoldKept means that the policy would hand the applier back, but its trigger has a gate or a pause.
	ReasonHoldKept Reason = "HoldKept"
)

// HoldPolicyMode says whether a HoldPolicy holds its appliers.
// +kubebuilder:validation:Enum=Hold;Watch
type HoldPolicyMode string

// Values of HoldPolicyMode.
const (
	HoldPolicyHold  HoldPolicyMode = "Hold"
	HoldPolicyWatch HoldPolicyMode = "Watch"
)

// HoldPolicySpec selects apps, and says where their edits may go. An app is a Kustomization or an Application.
type HoldPolicySpec struct {
	// Selector selects apps by their labels, in this namespace and in the others that the policy takes. Default: all. If no policy
	// selects an app any more, Flux or Argo CD applies it on its own again, unless it has a gate or a pause.
	// +optional
	Selector metav1.LabelSelector `json:"selector,omitzero"`

	// Apps limits the policy to the apps with these names. An app of another namespace is named as shop/web. Default: all. A policy
	// that lists an app wins over one that only selects it. holdfast adopt writes this list for the apps that you name.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:items:MinLength=1
	// +listType=atomic
	// +optional
	Apps []string `json:"apps,omitempty"`

	// Mode is Hold (default) or Watch. With Watch, nothing is held or pushed, and holdfast status shows what would become of each edit.
	// +kubebuilder:default=Hold
	// +optional
	Mode HoldPolicyMode `json:"mode,omitempty"`

	// Hold sets spec.hold of the triggers: Stored or Local. A change switches them without an apply. Without this field, a new trigger
	// gets a local hold, and an existing one keeps its value.
	// +optional
	Hold HoldType `json:"hold,omitempty"`

	// OnPush sets spec.onPush of the triggers of Kustomizations. With Run, each push is applied, which suits a pipeline that waits for its
	// revision. With RunIfTouched, a push is skipped if it changes no file of the Kustomization. Without this field, a trigger
	// follows Flux's Alerts, as spec.onPush of a FluxTrigger says, unless it has Run or a user has set its value.
	// +optional
	OnPush OnPush `json:"onPush,omitempty"`

	// DriftCorrection sets spec.driftCorrection of the triggers. With Always, a Kustomization is applied at each interval, also if
	// nothing has changed. Without this field, a new trigger gets Enabled, and an existing one keeps its value.
	// +optional
	DriftCorrection DriftCorrection `json:"driftCorrection,omitempty"`

	// FirstPush has no effect.
	// +kubebuilder:validation:Enum=Delayed;Immediate
	// +optional
	FirstPush string `json:"firstPush,omitempty"`

	// Repositories lists the Git repositories whose apps the policy holds. Each credential is sent only to the URL of its own
	// entry.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	Repositories []PolicyRepository `json:"repositories"`

	// ChartRepositories name the Secrets for private charts: in Helm repositories, in registries, and in other Git repositories than
	// their values. The GitTarget of each Application gets them in spec.helm.pull.repositories. gitmirror never writes there.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	ChartRepositories []ChartRepository `json:"chartRepositories,omitempty"`

	// Clusters are the other clusters whose apps the policy holds. Flux or Argo CD deploys to any further cluster on its own.
	// +listType=atomic
	// +optional
	Clusters []PolicyCluster `json:"clusters,omitempty"`

	// ApplicationsInAnyNamespace also takes the Applications that the Argo CD of this namespace syncs from other namespaces. The
	// AppProject of each must have that namespace in spec.sourceNamespaces, and decides which folders it may write. The triggers, the
	// GitTargets and the credential stay in this namespace, which spec.allowAppliersFor of the KubeProvider must list.
	// +optional
	ApplicationsInAnyNamespace bool `json:"applicationsInAnyNamespace,omitempty"`

	// CrossNamespace lets what a team can write have the objects of other namespaces mirrored. Without an entry, a HelmRelease
	// or a Kustomization outside this namespace counts only for the objects in its own.
	// +listType=atomic
	// +optional
	CrossNamespace []PolicyCrossNamespace `json:"crossNamespace,omitempty"`

	// PullRequest makes edits become pull requests. An empty value, {}, turns this on.
	// +optional
	PullRequest *GitTargetPullRequest `json:"pullRequest,omitempty"`

	// TemporaryEdits sets that field in each GitTarget. A stop, such as a scale to 0 or a suspension, and the deletion
	// of an object that Git has are then committed only by holdfast save --keep. Default: true.
	// +optional
	TemporaryEdits *bool `json:"temporaryEdits,omitempty"`

	// RefusedEditsStay sets that field in each GitTarget. An edit that Git has no place for then stays live for this long, or
	// until Git has another value for its field. With 0s, the next apply undoes such an edit. Default: 72h. Maximum: 720h.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('720h')",message="refusedEditsStay must be between 0s and 720h"
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Type=string
	// +optional
	RefusedEditsStay *metav1.Duration `json:"refusedEditsStay,omitempty"`

	// LiveOnly selects edits that never get a commit, not even by holdfast save --force. They stay live for refusedEditsStay.
	// Each GitTarget gets the rules for its app. The condition LiveOnlyValid names each rule that is ignored.
	// +kubebuilder:validation:MaxItems=100
	// +listType=atomic
	// +optional
	LiveOnly []LiveOnlyRule `json:"liveOnly,omitempty"`

	// Editors says whose writes are edits. By default, those of people and of Argo CD's UI are.
	// +optional
	Editors Editors `json:"editors,omitzero"`

	// Resources changes which resources are mirrored. By default, those are the kinds that the app applies, and common ones
	// such as Services.
	// +optional
	Resources PolicyResources `json:"resources,omitzero"`

	// Secrets makes gitmirror write changed values of Secrets to their SOPS files. Without it, no Secret is mirrored.
	// +optional
	Secrets *PolicySecrets `json:"secrets,omitempty"`

	// Gate gives each trigger a GitOpsSource, which lets a commit only create and update objects. You may change that object.
	// Turning this off removes no gate.
	// +optional
	Gate bool `json:"gate,omitempty"`

	// ExistingChanges says what happens to the fields that users changed live before the hold: Commit, Discard or Leave
	// (default). If an app is newer than the last change of this spec, the edits of its first ten minutes are always committed.
	// +optional
	ExistingChanges ExistingChanges `json:"existingChanges,omitempty"`

	// Accept names apps to hold despite a risk about which holdfast adopt would ask first.
	// +optional
	Accept PolicyAccept `json:"accept,omitzero"`
}

// PolicyRepository is a repository with its credential.
type PolicyRepository struct {
	// URL to push to, as https://host/path, ssh://user@host/path or user@host:path, without a password. Flux or Argo CD may
	// read the same repository by another protocol.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^(https?://|ssh://([^/:@ ]+@)?)[^/@ ]+/[^ ?#]*$|^[A-Za-z0-9_.-]+@[A-Za-z0-9_.-]+:[^ ?#@]+$`
	URL string `json:"url"`

	// SecretRef names a Secret in this namespace with the keys username and password. Over SSH, it needs identity and
	// known_hosts. Without it, gitmirror uses the repository anonymously.
	// +optional
	SecretRef *LocalReference `json:"secretRef,omitempty"`

	// Branches are the branches to which edits may go. HEAD stands for the default branch, also after a rename. If a GitRepository in
	// this namespace changes from a listed branch to another one, its Kustomizations follow. Default: all branches.
	// +listType=atomic
	// +optional
	Branches []string `json:"branches,omitempty"`

	// Namespaces are the other namespaces whose Kustomizations the policy takes, each with the folders that they may write. Their
	// triggers, their GitTargets and the credential stay in this namespace, which spec.allowAppliersFor of the KubeProvider must list.
	// +listType=map
	// +listMapKey=name
	// +optional
	Namespaces []PolicyNamespace `json:"namespaces,omitempty"`

	// Projects are the AppProjects whose Applications may write to this repository. Other Applications are left out.
	// Kustomizations need no entry.
	// +listType=map
	// +listMapKey=name
	// +optional
	Projects []PolicyProject `json:"projects,omitempty"`

	// NoticeSecretRef names a Secret in this namespace whose key token is the secret of the host's push webhook.
	// +optional
	NoticeSecretRef *LocalReference `json:"noticeSecretRef,omitempty"`

	// API says how gitmirror opens pull requests. Most hosts need no setting.
	// +optional
	API HostAPI `json:"api,omitzero"`

	// Commit sets the committer, the addresses of authors and the signing key.
	// +optional
	Commit GitProviderCommit `json:"commit,omitzero"`
}

// PolicyProject says where the Applications of an AppProject may write.
type PolicyProject struct {
	// Name of the AppProject.
	Name string `json:"name"`

	// Folders that its Applications may write, each with the folders below it, such as teams/shop. "." is the whole repository.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:items:MinLength=1
	// +listType=atomic
	Folders []string `json:"folders"`
}

// PolicyNamespace says where the Kustomizations of a namespace may write.
type PolicyNamespace struct {
	// Name of the namespace, or "*" for each.
	Name string `json:"name"`

	// Folders that its Kustomizations may write, each with the folders below it. {namespace} stands for the namespace of the
	// Kustomization, as in apps/{namespace}.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:items:MinLength=1
	// +listType=atomic
	Folders []string `json:"folders"`
}

// PolicyCrossNamespace trusts one namespace with the objects of others.
type PolicyCrossNamespace struct {
	// From is the trusted namespace.
	From string `json:"from"`

	// To are the namespaces whose objects it may have committed. "*" stands for all, and for cluster-scoped objects.
	// +listType=atomic
	To []string `json:"to"`
}

// PolicyResources changes which resources are mirrored. Secrets need spec.secrets instead.
type PolicyResources struct {
	// Include names further resources, such as certificates.cert-manager.io.
	// +listType=atomic
	// +optional
	Include []string `json:"include,omitempty"`

	// Except names resources not to mirror, such as jobs.batch.
	// +listType=atomic
	// +optional
	Except []string `json:"except,omitempty"`

	// RBAC also mirrors roles and their bindings.
	// +optional
	RBAC bool `json:"rbac,omitempty"`

	// ClusterScoped also mirrors the cluster-scoped kinds that an app applies, with all objects of those kinds.
	// +optional
	ClusterScoped bool `json:"clusterScoped,omitempty"`
}

// PolicyAccept has a list for each risk. An entry is the name of a Kustomization or Application, or "*" for all. An app of
// another namespace is named as shop/web.
type PolicyAccept struct {
	// SharedFolder names apps whose folder another app reads too, perhaps in another cluster. An edit then reaches both.
	// +listType=atomic
	// +optional
	SharedFolder []string `json:"sharedFolder,omitempty"`

	// NewFiles has no effect. A live object that Git lacks stops no hold, and gets a file only by holdfast save --force.
	// +listType=atomic
	// +optional
	NewFiles []string `json:"newFiles,omitempty"`

	// SelfManaged names apps that manage Flux, Argo CD or Holdfast. If a commit breaks one of those, the commit that repairs
	// it is not applied until you run holdfast release.
	// +listType=atomic
	// +optional
	SelfManaged []string `json:"selfManaged,omitempty"`
}

// PolicyApplierState says what a HoldPolicy has done with an applier.
type PolicyApplierState string

// Values of PolicyApplierState.
const (
	PolicyApplierHeld    PolicyApplierState = "Held"
	PolicyApplierWatched PolicyApplierState = "Watched"
	PolicyApplierPending PolicyApplierState = "Pending"
	PolicyApplierLeftOut PolicyApplierState = "LeftOut"
)

// PolicyApplier is a Kustomization or an Application that a HoldPolicy selects.
type PolicyApplier struct {
	// Kind is Kustomization or Application.
	Kind string `json:"kind"`

	// Namespace of the applier. Absent if that is the namespace of the policy.
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Name of the applier.
	Name string `json:"name"`

	// State is Held, Watched, Pending or LeftOut.
	State PolicyApplierState `json:"state"`

	// Reason says why the applier is pending or left out. If it is held or watched, a reason means that the policy does not follow it.
	// +optional
	Reason Reason `json:"reason,omitempty"`

	// Message has the cause and the remedy, or else warnings.
	// +optional
	Message string `json:"message,omitempty"`
}

// ApplierOf returns the applier of an entry in status.appliers.
func (p *HoldPolicy) ApplierOf(entry PolicyApplier) ApplierReference {
	name := NamespacedReference{Namespace: cmp.Or(entry.Namespace, p.Namespace), Name: entry.Name}
	return ApplierReference{Kind: entry.Kind, NamespacedReference: name}
}

// Lists reports whether spec.apps names an applier.
func (p *HoldPolicy) Lists(applier ApplierReference) bool {
	return slices.Contains(p.Spec.Apps, p.NameOf(applier))
}

// NameOf returns the entry for an applier in spec.apps: web, or shop/web for an app of another namespace.
func (p *HoldPolicy) NameOf(applier ApplierReference) string {
	if applier.Namespace == p.Namespace {
		return applier.Name
	}
	return applier.Namespace + "/" + applier.Name
}

// HoldPolicyStatus is what gitmirror reports about a HoldPolicy.
type HoldPolicyStatus struct {
	// ObservedGeneration is the generation of the spec that the status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Summary counts the appliers by their state, such as "12 held, 1 left out".
	// +optional
	Summary string `json:"summary,omitempty"`

	// Appliers are the first 1000 that the policy selects or still holds, those with a reason first. They include the apps of other
	// namespaces that use a GitRepository or the Argo CD of this namespace, and that nothing holds.
	// +listType=atomic
	// +optional
	Appliers []PolicyApplier `json:"appliers,omitempty"`

	// Conditions: Ready, AppliersCovered.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// HoldPolicy holds the Kustomizations and Applications of its namespace, and follows them as they come, move and go.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=holdfast
// +kubebuilder:printcolumn:name="Mode",type=string,JSONPath=`.spec.mode`
// +kubebuilder:printcolumn:name="Appliers",type=string,JSONPath=`.status.summary`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="AppliersCovered")].reason`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="AppliersCovered")].message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type HoldPolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   HoldPolicySpec   `json:"spec"`
	Status HoldPolicyStatus `json:"status,omitempty"`
}

// HoldPolicyList is a list of HoldPolicies.
//
// +kubebuilder:object:root=true
type HoldPolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []HoldPolicy `json:"items"`
}
