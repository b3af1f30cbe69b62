//go:build tools

// Package flux pins Flux's source-, kustomize- and helm-controller, and source-watcher; their mains are built by path from this module.
package flux

import (
	_ "github.com/fluxcd/helm-controller"
	_ "github.com/fluxcd/kustomize-controller"
	_ "github.com/fluxcd/source-controller"
	_ "github.com/fluxcd/source-watcher/v2/cmd"
)
