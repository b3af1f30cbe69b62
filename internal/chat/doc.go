// Package chat sends the messages of gitmirror and the holders to a team's chat. A message about a Kustomization goes to Flux's
// notification-controller, and any other message goes to one webhook.
//
// The package joins the messages of a burst, and keeps their text from mentioning a channel or adding a link. It never makes a
// caller wait for a receiver, and it does not decide which Events are worth a message.
package chat
