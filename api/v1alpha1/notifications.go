package v1alpha1

// Reasons of the Events that report the end of a problem.
const (
	// ReasonEditsAccepted means that a refused edit has ended: it was reset, or Git has it now.
	ReasonEditsAccepted Reason = "EditsAccepted"
	// ReasonEditsApplied means that the edits which were overridden, or whose upgrade had failed, need no action any more.
	ReasonEditsApplied Reason = "EditsApplied"
	// ReasonAccessRestored means that the Git server accepts the credential of a GitProvider again.
	ReasonAccessRestored Reason = "AccessRestored"
	// ReasonGitmirrorRunning means that a gitmirror renews its Lease again.
	ReasonGitmirrorRunning Reason = "GitmirrorRunning"
)

// WebhookAddressKey is the key with the address in the Secret of the chat's webhook.
const WebhookAddressKey = "address"
