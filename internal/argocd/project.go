package argocd

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// AppProject has the rules for a group of Applications. It is in the namespace of Argo CD.
//
// +kubebuilder:object:root=true
type AppProject struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ProjectSpec `json:"spec"`
}

// ProjectSpec says what the Applications of a project may sync, where and when.
type ProjectSpec struct {
	Destinations []Destination `json:"destinations,omitempty"` // each field is a pattern
	SyncWindows  []SyncWindow  `json:"syncWindows,omitempty"`

	SourceNamespaces   []string             `json:"sourceNamespaces,omitempty"`
	OnlyScopedClusters bool                 `json:"permitOnlyProjectScopedClusters,omitempty"`
	Accounts           []DestinationAccount `json:"destinationServiceAccounts,omitempty"`

	ClusterAllowed    []ResourcePattern `json:"clusterResourceWhitelist,omitempty"`
	ClusterDenied     []ResourcePattern `json:"clusterResourceBlacklist,omitempty"`
	NamespacedAllowed []ResourcePattern `json:"namespaceResourceWhitelist,omitzero"` // nil: all; empty: none
	NamespacedDenied  []ResourcePattern `json:"namespaceResourceBlacklist,omitempty"`

	SignatureKeys   []SignatureKey   `json:"signatureKeys,omitempty"`
	SourceIntegrity *SourceIntegrity `json:"sourceIntegrity,omitempty"`
}

// DestinationAccount is the service account that Argo CD impersonates for the destinations that match two globs.
type DestinationAccount struct {
	Server    string `json:"server"`
	Namespace string `json:"namespace"`
	Account   string `json:"defaultServiceAccount"` // NAME or NAMESPACE:NAME
}

// ResourcePattern selects objects by globs.
type ResourcePattern struct {
	Group string `json:"group"`
	Kind  string `json:"kind"`
	Name  string `json:"name,omitempty"`
}

// SyncWindow is a recurring time in which syncs are allowed or denied.
type SyncWindow struct {
	Kind     WindowKind `json:"kind,omitempty"`
	Schedule string     `json:"schedule,omitempty"` // when it begins, as in a crontab
	Duration string     `json:"duration,omitempty"`
	TimeZone string     `json:"timeZone,omitempty"` // empty: UTC

	// These patterns select Applications. One list must match, or with AndOperator each list that is not empty.
	Applications []string `json:"applications,omitempty"`
	Namespaces   []string `json:"namespaces,omitempty"`
	Clusters     []string `json:"clusters,omitempty"`
	AndOperator  bool     `json:"andOperator,omitempty"`
}

// WindowKind says what a sync window does.
type WindowKind string

// Kinds of sync windows.
const (
	Allow WindowKind = "allow"
	Deny  WindowKind = "deny"
)
