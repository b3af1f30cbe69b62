package v1alpha1

// ParentSync says what the parent of an Application has given to it.
type ParentSync struct {
	// Commit is the newest commit whose manifest of the Application the parent is known to have applied.
	Commit string `json:"commit"`

	// Sync identifies the parent's last successful sync of the Application.
	// +optional
	Sync string `json:"sync,omitempty"`

	// ValuesDigest identifies the inline values that the Application had then. Other values count as a changed spec.
	// +optional
	ValuesDigest string `json:"valuesDigest,omitempty"`
}

// ReasonWaitingForParent means that the parent of an Application has not applied its newest manifest, or is not held yet.
const ReasonWaitingForParent Reason = "WaitingForParent"
