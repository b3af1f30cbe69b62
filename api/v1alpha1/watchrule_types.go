package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// WatchRuleSpec says which resources gitmirror mirrors to a GitTarget.
type WatchRuleSpec struct {
	// GitTargetRef names the GitTarget in this namespace.
	GitTargetRef LocalReference `json:"gitTargetRef"`

	// SourceNamespace is the namespace of the objects, or "*" for all namespaces and cluster-scoped objects. Default: this namespace. Another one needs
	// spec.allowCrossNamespace.sources of the KubeProvider, or an entry in its spec.allowedGitTargets.
	// +kubebuilder:validation:Pattern=`^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$`
	// +kubebuilder:validation:MaxLength=63
	// +optional
	SourceNamespace string `json:"sourceNamespace,omitempty"`

	// Rules name the resources. An object is mirrored if at least one rule names its resource.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	Rules []ResourceRule `json:"rules"`
}

// ResourceRule names resources as RBAC does, without wildcards.
//
// +kubebuilder:validation:XValidation:rule="!self.apiGroups.exists(g, size(g) == 0) || !self.resources.exists(r, r == 'secrets')",message="a WatchRule cannot mirror secrets; to write them to their SOPS files, set spec.secrets of the GitTarget"
type ResourceRule struct {
	// APIGroups of the resources. "" is the core group.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	APIGroups []string `json:"apiGroups"`

	// Resources by their plural, lower-case names, without subresources, such as deployments.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:Pattern=`^[a-z][a-z0-9-]*$`
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	Resources []string `json:"resources"`
}

// WatchRuleStatus says whether gitmirror can watch the resources.
type WatchRuleStatus struct {
	// ObservedGeneration is the generation of the spec that the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions: Ready, Reconciling, Stalled.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// WatchRule mirrors resources of one or all namespaces to a GitTarget.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=holdfast
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.gitTargetRef.name`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type WatchRule struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   WatchRuleSpec   `json:"spec"`
	Status WatchRuleStatus `json:"status,omitempty"`
}

// WatchRuleList is a list of WatchRules.
//
// +kubebuilder:object:root=true
type WatchRuleList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WatchRule `json:"items"`
}
