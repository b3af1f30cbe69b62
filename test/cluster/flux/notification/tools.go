//go:build tools

// Package notification pins Flux's notification-controller. It brings the libraries of many chat and cloud services, so it has
// a module of its own: only the story that starts it downloads and builds them.
package notification

import (
	_ "github.com/fluxcd/notification-controller"
)
