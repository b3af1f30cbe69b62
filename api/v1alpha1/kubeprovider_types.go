package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// KubeProviderSpec says which cluster to use, and what its users may reach.
type KubeProviderSpec struct {
	// InCluster selects the cluster that Holdfast runs in. It is the only choice so far.
	// +kubebuilder:validation:XValidation:rule="self",message="inCluster must be true"
	InCluster bool `json:"inCluster"`

	// AccessFrom says which namespaces may use this cluster in GitTargets and triggers. Without it, every namespace
	// may.
	// +optional
	AccessFrom *AccessFrom `json:"accessFrom,omitempty"`

	// AllowCrossNamespace lets every namespace reach objects of other namespaces. By default, no namespace may.
	// +optional
	AllowCrossNamespace CrossNamespaceGrants `json:"allowCrossNamespace,omitzero"`
}

// AccessFrom admits namespaces by their labels. It has the shape of Flux's acl.AccessFrom.
type AccessFrom struct {
	// NamespaceSelectors admit a namespace if at least one of them matches its labels. An empty list admits no
	// namespace.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	NamespaceSelectors []NamespaceSelector `json:"namespaceSelectors"`
}

// NamespaceSelector selects namespaces by their labels.
type NamespaceSelector struct {
	// MatchLabels are the labels that a namespace must have. If it is empty, the selector matches every namespace. The
	// label kubernetes.io/metadata.name selects a namespace by its name.
	// +kubebuilder:validation:MaxProperties=16
	// +kubebuilder:validation:XValidation:rule="self.all(k, size(k) <= 317 && size(self[k]) <= 63)",message="a label's key has at most 317 characters and its value at most 63"
	// +optional
	MatchLabels map[string]string `json:"matchLabels,omitempty"`
}

// CrossNamespaceGrants are rights that an administrator gives to every namespace. The owner of the other namespace is
// not asked.
type CrossNamespaceGrants struct {
	// Appliers lets a trigger hold a Kustomization in another namespace, such as flux-system.
	// +kubebuilder:default=false
	// +optional
	Appliers bool `json:"appliers,omitempty"`

	// Sources lets a WatchRule mirror objects of other namespaces. So each team can read them in its repository.
	// +kubebuilder:default=false
	// +optional
	Sources bool `json:"sources,omitempty"`
}

// KubeProviderStatus is what gitmirror reports about the cluster.
type KubeProviderStatus struct {
	// ObservedGeneration is the generation of the spec that the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions: Ready, AuditFactsReceived.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// KubeProvider is a cluster whose objects are mirrored and whose appliers are held.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=holdfast
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Audit",type=string,JSONPath=`.status.conditions[?(@.type=="AuditFactsReceived")].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Admission",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="AdmissionCallsReceived")].status`
type KubeProvider struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   KubeProviderSpec   `json:"spec"`
	Status KubeProviderStatus `json:"status,omitempty"`
}

// KubeProviderList is a list of KubeProviders.
//
// +kubebuilder:object:root=true
type KubeProviderList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []KubeProvider `json:"items"`
}
