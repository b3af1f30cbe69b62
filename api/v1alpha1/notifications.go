package v1alpha1

// Reasons of the Events that report the end of a problem.
const (
	// ReasonEditsAccepted means that a refused edit has ended, because Git or a later edit has set its fields.
	//
	// Event of gitmirror: Normal.
	ReasonEditsAccepted Reason = "EditsAccepted"
	// ReasonEditReset means that the cluster has lost a refused or a temporary edit, as by an apply or by holdfast undo.
	//
	// Event of gitmirror: Normal.
	ReasonEditReset Reason = "EditReset"
	// ReasonEditsApplied means that the edits which were overridden, or whose upgrade had failed, need no action any more.
	//
	// Event of gitmirror: Normal.
	ReasonEditsApplied Reason = "EditsApplied"
	// ReasonAccessRestored means that the credential of a GitProvider or a KubeProvider works again.
	//
	// Event of gitmirror: Normal.
	ReasonAccessRestored Reason = "AccessRestored"
	// ReasonGitmirrorRunning means that a gitmirror renews its Lease again.
	//
	// Event of the holder: Normal.
	ReasonGitmirrorRunning Reason = "GitmirrorRunning"
)

// ReasonOverrideNotCommitted means that a user has changed the parameters, the inline values, the images, the replicas or the chart's
// version of a held Application. The Event is on the Application. If no HoldPolicy
// holds the Application, and for the images and the variables of a Kustomization, it is on the GitTarget. See docs/guides/staying.md.
//
// Event of gitmirror: Warning.
const ReasonOverrideNotCommitted Reason = "OverrideNotCommitted"

// Reasons of the Events about the chat itself. They are in the namespace of Holdfast.
const (
	// ReasonMessageFailed means that notification-controller or the webhook has not taken a message for the chat. The Event is in
	// Holdfast's namespace. See docs/guides/notifications.md.
	//
	// Event of gitmirror: Warning.
	// Event of the holder: Warning.
	ReasonMessageFailed Reason = "MessageFailed"
	// ReasonMessageDelivered means that a receiver has taken the first message for the chat after a failure or a start.
	// The Event is in Holdfast's namespace.
	//
	// Event of gitmirror: Normal.
	// Event of the holder: Normal.
	ReasonMessageDelivered Reason = "MessageDelivered"
)

// MessagePrefix begins each message for notification-controller, so that an Alert's exclusionList can leave all of them out.
const MessagePrefix = "Holdfast: "

// The keys in the Secret of the chat's webhook.
const (
	// WebhookAddressKey has the address of the webhook.
	WebhookAddressKey = "address"
	// WebhookFormatKey has slack or teams. Default: slack.
	WebhookFormatKey = "format"
	// WebhookProxyKey has the address of an HTTP proxy. Optional.
	WebhookProxyKey = "proxy"
	// WebhookAuthorityKey has further certificate authorities, as PEM. Optional.
	WebhookAuthorityKey = "ca.crt"
)

// AnnouncedProblem is a problem whose beginning gitmirror has announced, and whose end it has not.
type AnnouncedProblem struct {
	// Reason is the reason of the problem's Event.
	// +optional
	Reason Reason `json:"reason,omitempty"`

	// Edit names the object and the field of an overridden edit.
	// +optional
	Edit string `json:"edit,omitempty"`
}
